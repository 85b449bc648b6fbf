import { evictOldest } from '../../../base/evict-oldest.js'
import type { Digest } from '../../../protocol/types/index.js'
import { IN_TRANSIT_MS_MAX } from '../timing.js'

/** Maximum number of unacknowledged batches tracked per peer. */
const IN_TRANSIT_MAX = 256

/** One transmission of a batch. Sequence numbers count the transmissions of this process. */
export interface Transmission {
  readonly sequence: number
  readonly sentMs: number
}

/**
 * Tracks the batches in transit to one peer, and the link's queueing delay (rule L9). Connections deliver in order, so
 * an acknowledgement or a pong shows that everything sent earlier has either arrived or been lost.
 *
 * Invariant: `#inTransit` is in send order, and holds at most `IN_TRANSIT_MAX` batches.
 */
export class PeerLink {
  /** The highest acknowledged sequence number. */
  acknowledged = 0
  /**
   * `queuedMs` is the latest queueing delay (the one-way delay minus the base delay), and `measuredMs` is when it was
   * measured.
   */
  queuedMs = 0
  measuredMs = Number.NEGATIVE_INFINITY
  /**
   * The base delay: the lowest one-way delay since the last probe, in ms. It includes the offset between this replica's
   * clock and the peer's.
   */
  #baseMs = Number.POSITIVE_INFINITY
  readonly #inTransit = new Map<Digest, Transmission & { readonly isProbe: boolean }>()

  /**
   * Records that a batch was sent to the peer.
   * @param isProbe whether the lane had nothing else in flight, so that this batch measures the base delay
   */
  sent(batch: Digest, { sequence, sentMs }: Transmission, isProbe = false): void {
    this.#inTransit.delete(batch)
    this.#inTransit.set(batch, { sequence, sentMs, isProbe })
    evictOldest(this.#inTransit, IN_TRANSIT_MAX)
  }

  isInTransit(batch: Digest, nowMs: number): boolean {
    const transmission = this.#inTransit.get(batch)
    return transmission !== undefined && nowMs - transmission.sentMs < IN_TRANSIT_MS_MAX
  }

  /** @param receivedMs the batch's arrival time, on the peer's monotonic clock */
  acknowledge(sequence: number, receivedMs: number, nowMs: number): void {
    this.acknowledged = sequence
    for (const [batch, transmission] of this.#inTransit) {
      if (transmission.sequence > sequence) return
      this.#inTransit.delete(batch)
      if (transmission.sequence < sequence) continue
      const delayMs = receivedMs - transmission.sentMs
      this.#baseMs = transmission.isProbe ? delayMs : Math.min(this.#baseMs, delayMs)
      this.queuedMs = delayMs - this.#baseMs
      this.measuredMs = nowMs
    }
  }

  /**
   * Handles a pong: batches sent before the ping are no longer in transit.
   * @param pingMs when the answered ping was sent
   */
  pong(pingMs: number): void {
    for (const [batch, { sentMs }] of this.#inTransit) {
      if (sentMs >= pingMs) return
      this.#inTransit.delete(batch)
    }
  }
}
