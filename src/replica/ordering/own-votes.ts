import { memoize } from '../../base/memoize.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import type { Input } from '../../consensus/index.ts'
import { encodeEnvelope, encodeMessageBody } from '../../protocol/codec/consensus.ts'
import type { Frame } from '../../protocol/codec/frame.ts'
import type { Accept, ReplicaId, ViewId } from '../../protocol/types/index.ts'
import { trySendFrame } from '../common/send-frame.ts'
import type { Dependencies } from './dependencies.ts'
import { NewestVotes } from './newest-votes.ts'

/** Maximum number of responses that each peer is sent per second. */
const ANSWERS_PER_SECOND_MAX = 10
/** Maximum number of recent blocks whose certificates are searched for a peer's signature. */
const SEARCHED_HEIGHTS_MAX = 64

export type OwnVotesModules = Pick<Dependencies, 'clock' | 'context' | 'counters' | 'ledger' | 'peering' | 'transport'>

/**
 * Asks the other members for this replica's earlier votes, and answers their requests for theirs (rule T1).
 *
 * Invariants:
 * - A response is accepted only if it was requested, and contains only messages that this replica signed in the current
 *   view.
 * - Responses to each peer are rate-limited.
 */
export class OwnVotes {
  readonly newest = new NewestVotes()
  readonly #modules: OwnVotesModules
  /** Peers with an outstanding request. Only one response is accepted per request. */
  readonly #asked = new Set<ReplicaId>()
  readonly #answersLeft = memoize((_: ReplicaId) => new TokenBucket(ANSWERS_PER_SECOND_MAX, ANSWERS_PER_SECOND_MAX, 0))

  constructor(modules: OwnVotesModules) {
    this.#modules = modules
  }

  ask(to: readonly ReplicaId[]): void {
    const frame: Frame = { kind: 'ask', view: this.#modules.context.views.current.view.id }
    for (const peer of to) if (this.#send(peer, frame)) this.#asked.add(peer)
  }

  /**
   * Sends a peer the newest votes that the peer itself signed, even if this replica is still waiting to learn its own
   * earlier votes. Votes in memory take precedence, because they are newer than those in the ledger.
   */
  answer(peer: ReplicaId, view: ViewId): void {
    const nowMs = this.#modules.clock.monotonicMs()
    if (this.#answersLeft(peer).left(nowMs) < 1) return
    const { accept, stopData } = this.newest.of(peer, view)
    const envelopes = [accept?.bytes ?? this.#acceptInLedger(peer, view), stopData?.bytes]
    const frame: Frame = { kind: 'told', view, envelopes: envelopes.filter((bytes) => bytes !== undefined) }
    if (this.#send(peer, frame)) this.#answersLeft(peer).spend(1, nowMs)
  }

  /**
   * Decodes and validates a peer's response. Rejects it if it was not requested, is for another view, or contains a
   * message that this replica did not sign.
   */
  open(
    from: ReplicaId,
    { view, envelopes }: Extract<Frame, { kind: 'told' }>,
  ): Extract<Input, { kind: 'told' }> | undefined {
    const { peering } = this.#modules
    const wasAsked = this.#asked.delete(from)
    if (!wasAsked) return peering.ingress.reject('unwanted-reply')
    if (view !== this.#modules.context.views.current.view.id) return peering.ingress.reject('wrong-view')
    const messages = peering.ingress.signedHere(envelopes)
    return messages && { kind: 'told', from, messages }
  }

  #send(to: ReplicaId, frame: Frame): boolean {
    return trySendFrame(this.#modules, to, 'consensus', frame) > 0
  }

  /**
   * Reconstructs a peer's ACCEPT from the newest certificate of this view that has its signature, searching at most
   * `SEARCHED_HEIGHTS_MAX` blocks. Used if no ACCEPT from the peer is in memory.
   */
  #acceptInLedger(peer: ReplicaId, view: ViewId): Uint8Array | undefined {
    const { ledger } = this.#modules
    const { height: tip } = ledger.tip().header
    for (let height = tip; height > Math.max(0, tip - SEARCHED_HEIGHTS_MAX); height--) {
      const certificate = ledger.certificate(height)
      if (certificate === undefined) continue
      if (certificate.view !== view) return undefined
      const signature = certificate.signatures.find(({ replica }) => replica === peer)?.signature
      if (signature === undefined) continue
      const { regency, digest, header } = certificate
      const accept: Accept = { kind: 'accept', height, regency, digest, header }
      return encodeEnvelope('accept', peer, view, encodeMessageBody(accept), signature)
    }
    return undefined
  }
}
