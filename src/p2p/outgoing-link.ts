import type { TrafficClass } from '../protocol/ports.ts'
import type { TransportCounters } from './counters.ts'
import { type PerClass, perClass, TRAFFIC_CLASSES, type TransportLimits, TURN_BYTES_MAX } from './limits.ts'
import { Outbox } from './outbox.ts'
import type { SendEnd } from './stream-ends.ts'

/**
 * The sending side of a connection to one peer: an outbox per traffic class, and the streams that they are written to
 * while the peer is connected.
 *
 * Frames are written once per turn of the event loop, after all pending events, so that the output of one turn leaves
 * in few writes. Consensus goes first. Batch and transfer alternate, so that neither starves.
 *
 * Invariant: the outboxes are empty while the link is closed, so a new connection never starts in the middle of a
 * frame.
 */
export class OutgoingLink {
  readonly #counters: TransportCounters
  readonly #soon: (callback: () => void) => void
  readonly #outboxes: PerClass<Outbox>
  #ends: PerClass<SendEnd> | undefined
  #scheduled = false
  #batchFirst = true

  constructor(limits: TransportLimits, counters: TransportCounters, soon: (callback: () => void) => void) {
    this.#counters = counters
    this.#soon = soon
    this.#outboxes = perClass(
      (traffic) =>
        new Outbox(
          {
            traffic,
            frameBytesMax: limits.frameBytesMax[traffic],
            outboxBytesMax: limits.outboxBytesMax[traffic],
          },
          counters,
        ),
    )
  }

  get isOpen(): boolean {
    return this.#ends !== undefined
  }

  /** Starts accepting frames. */
  open(ends: PerClass<SendEnd>): void {
    this.#ends = ends
    for (const traffic of TRAFFIC_CLASSES) ends[traffic].onDrain(() => this.#schedule())
  }

  /** Closes the link. Queued frames are discarded and counted, and further ones are refused. */
  close(): void {
    this.#ends = undefined
    for (const traffic of TRAFFIC_CLASSES) this.#outboxes[traffic].discard()
  }

  /** Queues a frame. If the frame is refused, increments a `sendRefused` counter and returns `false`. */
  send(traffic: TrafficClass, frame: Uint8Array): boolean {
    if (this.#ends === undefined) {
      this.#counters.add(`sendRefused.disconnected.${traffic}`)
      return false
    }
    if (!this.#outboxes[traffic].offer(frame)) return false
    this.#schedule()
    return true
  }

  #schedule(): void {
    if (this.#scheduled) return
    this.#scheduled = true
    this.#soon(() => this.#flush())
  }

  #flush(): void {
    this.#scheduled = false
    this.#batchFirst = !this.#batchFirst
    const bulk = this.#batchFirst ? (['batch', 'transfer'] as const) : (['transfer', 'batch'] as const)
    for (const traffic of ['consensus', ...bulk] as const) {
      // Look the stream up on every iteration, because a failed write can close this link.
      const end = this.#ends?.[traffic]
      if (end === undefined) return
      const outbox = this.#outboxes[traffic]
      outbox.flush(end, TURN_BYTES_MAX)
      if (!outbox.isEmpty && end.writable()) this.#schedule()
    }
  }
}
