import { memoize } from '../../base/memoize.ts'
import { slabAllocator } from '../../base/slab.ts'
import type { Input } from '../../consensus/index.ts'
import type { CarriedMessage } from '../../protocol/codec/consensus.ts'
import type { Frame } from '../../protocol/codec/frame.ts'
import type { Height, ReplicaId, Signed } from '../../protocol/types/index.ts'
import { HighWaterMark } from '../peering/index.ts'
import type { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import type { OwnVotes } from './own-votes.ts'

/** Maximum number of early envelopes kept per peer (rules V3 and L9). Further ones are dropped. */
const EARLY_ENVELOPES_MAX = 256
/** Maximum bytes of early envelopes kept per peer. */
const EARLY_BYTES_MAX = 256 * 1024

export interface PeerEnvelopesModules extends Pick<Dependencies, 'context' | 'execution' | 'peering' | 'report'> {
  readonly cores: CurrentCore
  readonly ownVotes: OwnVotes
}

const heightMarks = (_: ReplicaId): Record<'propose' | 'write' | 'accept', HighWaterMark> => ({
  propose: new HighWaterMark(),
  write: new HighWaterMark(),
  accept: new HighWaterMark(),
})

/**
 * Verifies peers' signed consensus messages, and passes them to the core.
 *
 * Invariant: messages that arrive for the next view, while the core is being replaced, or ahead of a rejoining core are
 * buffered up to a per-peer limit, and verified only when they are replayed.
 */
export class PeerEnvelopes {
  readonly #modules: PeerEnvelopesModules
  readonly #votedHeights = memoize(heightMarks)
  readonly #relayedHeights = memoize(heightMarks)
  readonly #early = new Map<ReplicaId, { readonly envelopes: Uint8Array[]; bytes: number }>()
  /** The final height at which the core deferred a buffered message. */
  #deferredAt: Height | undefined

  constructor(modules: PeerEnvelopesModules) {
    this.#modules = modules
  }

  /**
   * Decodes a copy of an envelope. Votes live on in certificates, and would otherwise keep the whole receive buffer
   * alive.
   */
  open(bytes: Uint8Array): CarriedMessage | undefined {
    return this.#modules.peering.ingress.open(copy(bytes))
  }

  /**
   * Records a PROPOSE, WRITE or ACCEPT, and returns whether it is near the final height and higher than the peer's
   * earlier messages of its kind. Such a message is not charged to the peer's CPU budget (rule P3). Messages that the
   * peer relays at this replica's request are tracked separately from its own.
   */
  noteVote(from: ReplicaId, carried: CarriedMessage | undefined): boolean {
    const { message, sender } = carried?.signed ?? {}
    if (message === undefined || sender === undefined || !('height' in message)) return false
    if (sender !== from && this.#modules.cores.core.relayOf(sender) !== from) return false
    const marks = sender === from ? this.#votedHeights(from) : this.#relayedHeights(from)
    const isNear =
      Math.abs(message.height - this.#modules.execution.chain.final) <=
      2 * this.#modules.context.genesis.parameters.window
    return isNear && marks[message.kind].advance(message.height)
  }

  /** Processes the buffered messages. Those that are still early are buffered again. */
  replayEarly(): void {
    this.#deferredAt = undefined
    const early = [...this.#early]
    this.#early.clear()
    for (const [from, { envelopes }] of early)
      for (const bytes of envelopes) this.take(from, this.#modules.peering.ingress.open(bytes))
  }

  /** Offers the core the messages that it deferred, if a block has become final since (rule L9). */
  replayDeferred(): void {
    if (this.#deferredAt !== undefined && this.#modules.execution.chain.final > this.#deferredAt) this.replayEarly()
  }

  take(from: ReplicaId, carried: CarriedMessage | undefined): void {
    const { cores, execution, ownVotes, peering } = this.#modules
    this.#noteAccept(from, carried)
    if (cores.changing !== undefined) {
      if (carried !== undefined) this.#keepEarly(from, carried.signed.bytes)
      return
    }
    if (carried !== undefined && cores.core.defers(carried.signed.message)) {
      this.#deferredAt ??= execution.chain.final
      this.#keepEarly(from, carried.signed.bytes)
      return
    }
    const message = peering.ingress.check(carried, {
      wants: (signed) => this.#wants(from, signed),
      forged: this.#forged(from),
    })
    if (message !== undefined) {
      ownVotes.newest.note(message)
      this.#feed({ kind: 'message', message, from })
    } else if (carried?.signed.view === this.#modules.context.views.current.view.id + 1)
      this.#keepEarly(from, carried.signed.bytes)
  }

  /**
   * Records a peer's ACCEPT height for the metrics. Most votes arrive after the quorum and are never verified, but the
   * authenticated connection is enough for this purpose. Heights beyond the window are ignored, so that a peer cannot
   * appear active by sending one vote far ahead.
   */
  #noteAccept(from: ReplicaId, carried: CarriedMessage | undefined): void {
    const { execution, peering } = this.#modules
    const { message, sender } = carried?.signed ?? {}
    if (message?.kind !== 'accept' || sender !== from) return
    if (message.height <= execution.chain.final + this.#modules.context.genesis.parameters.window)
      peering.peers.noteAccept(from, message.height)
  }

  /**
   * Returns a handler for forged messages. It bans a peer that sent an invalid signature under its own name. A peer
   * that only forwarded the forgery is not banned, but loses `forgeryChecks` from its signature budget.
   */
  #forged(from: ReplicaId): (author: ReplicaId) => void {
    return (author) => {
      if (author === from) this.#modules.peering.budgets.ban(from)
    }
  }

  /**
   * Returns whether a message is worth verifying. An unwanted vote that came directly from its signer is reported as
   * outdated, so that the core can answer it with a certificate.
   */
  #wants(from: ReplicaId, signed: Signed): boolean {
    const { cores, ownVotes } = this.#modules
    if (cores.core.wants(signed)) return true
    const { message, sender } = signed
    if (sender === from) ownVotes.newest.noteDirect(signed)
    const isVote = message.kind === 'write' || message.kind === 'accept'
    if (isVote && sender === from) this.#feed({ kind: 'outdated', from, height: message.height })
    return false
  }

  #keepEarly(from: ReplicaId, bytes: Uint8Array): void {
    const early = this.#early.get(from) ?? { envelopes: [], bytes: 0 }
    if (early.envelopes.length >= EARLY_ENVELOPES_MAX || early.bytes + bytes.length > EARLY_BYTES_MAX) return
    early.envelopes.push(bytes)
    early.bytes += bytes.length
    this.#early.set(from, early)
  }

  takeInstallation(from: ReplicaId, { stops }: Extract<Frame, { kind: 'installation' }>): void {
    this.#feed({
      kind: 'installation',
      stops: this.#modules.peering.ingress.stops(stops.map(copy), this.#forged(from)),
    })
  }

  takeEvidence({ first, second }: Extract<Frame, { kind: 'evidence' }>): void {
    const { peering } = this.#modules
    const messages = [first, second].flatMap((bytes) => peering.ingress.message(copy(bytes)) ?? [])
    const [one, other] = messages
    if (one !== undefined && other !== undefined) this.#feed({ kind: 'evidence', first: one, second: other })
  }

  #feed(input: Input): void {
    this.#modules.report({ kind: 'input', input })
  }
}

/** A separate allocator with small slabs, because a vote in a certificate keeps its whole slab alive. */
const envelopeBytes = slabAllocator(4 * 1024)

function copy(bytes: Uint8Array): Uint8Array {
  const copied = envelopeBytes(bytes.length)
  copied.set(bytes)
  return copied
}
