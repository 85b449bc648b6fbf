import { evictOldest } from '../../../base/evict-oldest.ts'
import { FORWARDING_WAIT_MS_MAX, IN_TRANSIT_MS_MAX, RECEIVER_LAG_MS_MAX } from '../timing.ts'

/** Maximum number of unacknowledged batches tracked per peer. */
const IN_TRANSIT_MAX = 256

/** One transmission of a batch or a piece. Sequence numbers count the transmissions of this process. */
export interface Transmission {
  readonly sequence: number
  readonly sentMs: number
  /** Whether nothing else was in flight, so that it measures the base delay. */
  readonly isProbe: boolean
  /** Whether it travels in pieces, which take two hops (rule L11). */
  readonly isSpread: boolean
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
  /** Whether the peer's last acknowledgement said that it is short of CPU time. */
  isSaturated = false
  /**
   * `queuedMs` is the latest queueing delay (the one-way delay minus the base delay), and `measuredMs` is when it was
   * measured.
   */
  queuedMs = 0
  measuredMs = Number.NEGATIVE_INFINITY
  /** Whether the peer has received the last spread batch much later than a quorum. */
  isLagging = false
  /**
   * The base delay of each route: the lowest one-way delay since its last probe, in ms. It includes the offset between
   * this replica's clock and the peer's.
   */
  readonly #baseMs = { direct: Number.POSITIVE_INFINITY, spread: Number.POSITIVE_INFINITY }
  readonly #inTransit = new Map<string, Transmission>()

  /** Whether anything is still in transit to the peer. */
  get hasBacklog(): boolean {
    return this.#inTransit.size > 0
  }

  /** Records that a batch or a piece was sent to the peer. */
  sent(batch: string, transmission: Transmission): void {
    this.#inTransit.delete(batch)
    this.#inTransit.set(batch, transmission)
    evictOldest(this.#inTransit, IN_TRANSIT_MAX)
  }

  isInTransit(batch: string, nowMs: number): boolean {
    const transmission = this.#inTransit.get(batch)
    return transmission !== undefined && nowMs - transmission.sentMs < IN_TRANSIT_MS_MAX
  }

  /**
   * @param receivedMs the batch's arrival time, on the peer's monotonic clock
   * @param quorumQueuedMs the latest queueing delay to a quorum
   */
  acknowledge(sequence: number, receivedMs: number, nowMs: number, quorumQueuedMs = 0): void {
    this.acknowledged = sequence
    for (const [batch, transmission] of this.#inTransit) {
      if (transmission.sequence > sequence) return
      this.#inTransit.delete(batch)
      if (transmission.sequence < sequence) continue
      const delayMs = receivedMs - transmission.sentMs
      const route = transmission.isSpread ? 'spread' : 'direct'
      // A probe waits only until a quorum has everything, so it may meet a queue at this peer.
      this.#baseMs[route] = transmission.isProbe && !this.isLagging ? delayMs : Math.min(this.#baseMs[route], delayMs)
      this.queuedMs = delayMs - this.#baseMs[route]
      this.measuredMs = nowMs
      this.isLagging = transmission.isSpread && this.queuedMs > quorumQueuedMs + RECEIVER_LAG_MS_MAX
    }
  }

  /**
   * Handles a pong: batches sent before the ping are no longer in transit. A ping overtakes pieces, so a spread
   * batch gets more time.
   * @param pingMs when the answered ping was sent
   */
  pong(pingMs: number): void {
    for (const [batch, { sentMs, isSpread }] of this.#inTransit) {
      if (sentMs + (isSpread ? FORWARDING_WAIT_MS_MAX : 0) >= pingMs) return
      this.#inTransit.delete(batch)
    }
  }
}
