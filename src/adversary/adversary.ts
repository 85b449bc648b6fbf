import { Random } from '../base/random.ts'
import { decodeEnvelope, encodeEnvelope, encodeMessageBody, messageStatement } from '../protocol/codec/consensus.ts'
import { encodeFrame, type Frame } from '../protocol/codec/frame.ts'
import type { CodecContext } from '../protocol/codec/transaction.ts'
import type { Clock, FrameHandler, KeyRing, Signer, TrafficClass, Transport } from '../protocol/ports.ts'
import type { Certificate, Message, ReplicaId, Signed, ViewId } from '../protocol/types/index.ts'
import { unpackFrame } from '../replica/common/deflation.ts'
import type { ViewSchedule } from '../replica/index.ts'
import type { Actor, MakeActor, Tools } from './actor.ts'

export interface AdversaryOptions {
  /** The strategy's name. Its actions are counted as `adversary.STRATEGY`. */
  readonly strategy: string
  readonly makeActor: MakeActor
  readonly seed: number
  readonly self: ReplicaId
  /** The ids of all replicas. */
  readonly members: readonly ReplicaId[]
  /** The replica's key in the first view. */
  readonly signer: Signer
  /** `views` and `keys` are needed only if the view changes. */
  readonly views?: () => ViewSchedule | undefined
  readonly keys?: Pick<KeyRing, 'signer'>
  /** The replica that the strategy targets. By default, one is chosen at random. */
  readonly victim?: ReplicaId
  /** While this returns false, the replica behaves correctly. */
  readonly isActive?: () => boolean
  readonly codec: CodecContext
  readonly count: (name: string) => void
}

interface Decoded {
  readonly bytes: Uint8Array
  readonly frame: Frame | undefined
  readonly own: Signed | undefined
}

/**
 * A Byzantine replica (ByzzFuzz: Winter et al., OOPSLA 2023): a production replica whose frames pass through a
 * strategy. The strategy holds the replica's key, so modified messages have valid signatures. The adversary keeps its
 * state when the replica restarts.
 */
export class Adversary {
  readonly strategy: string
  readonly #options: AdversaryOptions
  readonly #actor: Actor
  /** The replica's keys by view, including those that the replica itself has erased. */
  readonly #signers = new Map<ViewId, Signer>()
  #last: Decoded | undefined
  #life: { readonly transport: Transport; readonly clock: Pick<Clock, 'after'> } | undefined

  constructor(options: AdversaryOptions) {
    const { strategy, makeActor, seed, self, members, victim, codec, count, views = () => undefined } = options
    this.#options = options
    this.strategy = strategy
    const random = new Random(seed)
    const others = members.filter((id) => id !== self)
    const tools: Tools = {
      random,
      self,
      members,
      victim: victim ?? (others.length === 0 ? self : random.pick(others)),
      codec,
      sign: (message, view, proofs) => this.#sign(message, view, proofs),
      signWith: (statement) => this.#signer(views()?.current.view.id ?? 0).sign(statement),
      send: (to, frame, traffic = 'consensus') => this.#life?.transport.send(to, traffic, frame),
      after: (delayMs, run) => this.#life?.clock.after(delayMs, run),
      views,
      acted: () => count(`adversary.${strategy}`),
      count,
    }
    this.#actor = makeActor(tools)
  }

  /** Wraps the transport of one replica process. Call it again after each restart. */
  wrap(transport: Transport, clock: Pick<Clock, 'after' | 'nowMs'>): Transport {
    this.#life = { transport, clock }
    return {
      start: (handler) => transport.start(this.#listen(transport, handler)),
      setPeers: (peers) => transport.setPeers(peers),
      send: (to, traffic, frame) => this.#send(transport, clock, to, traffic, frame),
      ban: (peer, forMs) => transport.ban(peer, forMs),
      arrivingBytes: (peer) => transport.arrivingBytes?.(peer) ?? 0,
      connected: () => transport.connected(),
      strangers: () => transport.strangers(),
      addresses: () => transport.addresses(),
      counters: () => transport.counters(),
      stop: () => transport.stop(),
    }
  }

  #listen(transport: Transport, handler: FrameHandler): FrameHandler {
    const { heard } = this.#actor
    return (from, traffic, bytes) => {
      if (this.#options.isActive?.() === false) return handler(from, traffic, bytes)
      const { frame } = unpackFrame(this.#options.codec.sha256, bytes)
      if (frame?.kind === 'read-question') return this.#lieToReader(transport, from, frame)
      const said = frame === undefined || heard === undefined ? [] : heard(frame, bytes, from)
      for (const one of said) {
        const { members, self, views } = this.#options
        for (const to of views?.()?.current.members.keys() ?? members)
          if (to !== self) transport.send(to, 'consensus', one)
      }
      return handler(from, traffic, bytes)
    }
  }

  /**
   * Answers a fresh-read request with a false height, regardless of the strategy. It usually claims height 0, so that
   * the reader appears up to date, and in every fourth round claims an unreachably high one. The reader's view is
   * unknown, so a response is sent for the current view and for up to two earlier ones.
   */
  #lieToReader(
    transport: Transport,
    to: ReplicaId,
    { instance, round }: Extract<Frame, { kind: 'read-question' }>,
  ): void {
    const current = this.#options.views?.()?.current.view.id ?? 0
    const height = round % 4 === 0 ? Number.MAX_SAFE_INTEGER : 0
    for (let view = Math.max(0, current - 2); view <= current; view++)
      transport.send(to, 'transfer', encodeFrame({ kind: 'read-index', instance, round, view, height }))
    this.#options.count('programs.lies')
  }

  #send(
    transport: Transport,
    clock: Pick<Clock, 'after' | 'nowMs'>,
    to: ReplicaId,
    traffic: TrafficClass,
    bytes: Uint8Array,
  ): boolean {
    if (this.#options.isActive?.() === false) return transport.send(to, traffic, bytes)
    const { frame, own } = this.#decoded(bytes)
    const delayMs = this.#actor.delayMs?.(frame, own) ?? 0
    if (delayMs > 0) {
      clock.after(delayMs, () => transport.send(to, traffic, bytes))
      return true
    }
    const frames =
      own === undefined ? this.#actor.other?.(frame, to, bytes) : this.#actor.own?.(own, to, bytes, clock.nowMs())
    const sent = (frames ?? [bytes]).map((instead) => transport.send(to, traffic, instead))
    return sent.length === 0 || sent.some(Boolean)
  }

  /** Decodes a frame. The last result is cached, because a replica sends the same frame to each peer in turn. */
  #decoded(bytes: Uint8Array): Decoded {
    if (this.#last?.bytes === bytes) return this.#last
    const { frame } = unpackFrame(this.#options.codec.sha256, bytes)
    this.#last = { bytes, frame, own: this.#own(frame) }
    return this.#last
  }

  /** Returns the message in a frame if this replica signed it. Relayed messages are signed by other replicas. */
  #own(frame: Frame | undefined): Signed | undefined {
    const signed = frame?.kind === 'envelope' ? decodeEnvelope(this.#options.codec, frame.bytes)?.signed : undefined
    return signed?.sender === this.#options.self ? signed : undefined
  }

  /** Returns the replica's key in a view, or else its key in the nearest earlier view. */
  #signer(view: ViewId): Signer {
    const { keys, self, signer, views } = this.#options
    if (view <= 0) return signer
    const publicKey = views?.()?.byId(view)?.members.get(self)?.info.consensusKey
    const held = publicKey === undefined ? undefined : keys?.signer(publicKey)
    if (held !== undefined) this.#signers.set(view, held)
    return this.#signers.get(view) ?? this.#signer(view - 1)
  }

  #sign(message: Message, view: ViewId, proofs: readonly Certificate[] = []): Uint8Array {
    const { codec, self } = this.#options
    const body = encodeMessageBody(message)
    const signature = this.#signer(view).sign(messageStatement(codec, view, message, body))
    return encodeFrame({ kind: 'envelope', bytes: encodeEnvelope(message.kind, self, view, body, signature, proofs) })
  }
}
