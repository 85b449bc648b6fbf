import { assert } from '../../../base/assert.ts'
import { KIB, MIB } from '../../../base/units.ts'
import { BASE_DELAY_VALID_MS, GOOD_DELAY_VALID_MS, TARGET_DELAY_MS, UNFILLED_WINDOW_MS } from '../timing.ts'

/** The initial window, which is about 50 ms of data on a 10 Mbit/s link. */
const INITIAL_BYTES = 64 * KIB
/** The smallest window, which is also the size of a probe: a batch that is sent alone to measure the base delay. */
export const WINDOW_BYTES_MIN = 8 * KIB
/** Maximum window. It exceeds what any lane can have in flight, so it never limits a fast network. */
const WINDOW_BYTES_MAX = 1_024 * MIB
/** Maximum ratio of a window estimate to the bytes that were actually in flight during its measurement. */
const GROWTH_MAX = 4
/** Persistent congestion triggers an early probe once it has shrunk the window to this fraction of its former size. */
const YIELDED_SHARE = 0.7

/** The measurements taken when a batch reaches a quorum. */
export interface Delivery {
  /** Bytes in flight right after the batch was sent, including the batch itself. */
  readonly bytes: number
  /** Bytes newly confirmed by this delivery. */
  readonly arrivedBytes: number
  /**
   * Whether no other batch was in flight. If so, the batch's own transmission time may have been counted as part of the
   * base delay, and not as queueing.
   */
  readonly wasAlone: boolean
  readonly roundTripMs: number
  /** The part of the round trip that the batch spent in queues on its way out. */
  readonly queuedMs: number
}

/**
 * A lane's congestion window (rule L9). As in TCP Vegas, it is the measured delivery rate multiplied by the round-trip
 * time that the links would have at the target queueing delay. All sizes are totals over the copies sent to all peers.
 *
 * Invariants:
 * - `bytes` stays between `WINDOW_BYTES_MIN` and `WINDOW_BYTES_MAX`.
 * - A measurement shrinks the window only if it shows congestion.
 */
export class SendWindow {
  bytes = INITIAL_BYTES
  #roundTripMs = TARGET_DELAY_MS
  #isSlowStart = true
  #slowStartBytesMax = WINDOW_BYTES_MAX
  #lowestRoundTripMs = Number.POSITIVE_INFINITY
  #testedMs = 0
  #probedMs = Number.NEGATIVE_INFINITY
  /** When the current period of uninterrupted congestion began, and the window size at that time. */
  #congestion: { readonly sinceMs: number; readonly bytes: number } | undefined
  /** Recent window estimates, kept as a sliding-window maximum: the first is both the oldest and the largest. */
  #estimates: { readonly bytes: number; readonly atMs: number }[] = []

  /** The send rate that the window allows. */
  get bytesPerMs(): number {
    return this.bytes / this.#roundTripMs
  }

  /** Returns the part of the window that causes a shorter queueing delay than the target. */
  bytesFor(delayMs: number): number {
    return this.bytes - this.bytesPerMs * (TARGET_DELAY_MS - delayMs)
  }

  /**
   * The target batch size, in bytes: what can be sent in a third of the target delay, but at least an eighth of the
   * window. This keeps the link busy while acknowledgements are pending.
   */
  get batchBytes(): number {
    return Math.max((this.bytesPerMs * TARGET_DELAY_MS) / 3, this.bytes / 8)
  }

  update({ bytes, arrivedBytes, wasAlone, roundTripMs, queuedMs }: Delivery, nowMs: number): void {
    assert(queuedMs >= 0 && queuedMs <= roundTripMs, 'queueing is a part of the round trip')
    // After a probe, a full window is sent in one burst. The resulting queue does not mean that the window is too
    // large.
    const isRefill = !this.#isSlowStart && nowMs - roundTripMs - this.#probedMs < this.#roundTripMs
    const isCongested = queuedMs > TARGET_DELAY_MS && !isRefill
    this.#congestion = isCongested ? (this.#congestion ?? { sinceMs: nowMs, bytes: this.bytes }) : undefined
    const idealMs = roundTripMs - queuedMs + TARGET_DELAY_MS
    this.#lowestRoundTripMs = Math.min(this.#lowestRoundTripMs, roundTripMs)
    // Slow start: multiply the window while neither direction shows queueing. It would otherwise grow too slowly on
    // high-latency paths.
    const headroom = TARGET_DELAY_MS / Math.max(queuedMs, roundTripMs - this.#lowestRoundTripMs)
    const growth = Math.max(idealMs / roundTripMs, this.#isSlowStart && !wasAlone ? headroom : 0)
    const bytesMax = this.#isSlowStart ? this.#slowStartBytesMax : Number.POSITIVE_INFINITY
    const estimate = Math.min(bytes * Math.min(growth, GROWTH_MAX), bytesMax)
    this.#estimates = this.#estimates.filter(
      (older) => older.bytes > estimate && nowMs - older.atMs < GOOD_DELAY_VALID_MS,
    )
    this.#estimates.push({ bytes: estimate, atMs: nowMs })
    const best = this.#estimates[0]?.bytes ?? estimate
    // A low estimate may just reflect a light load, so shrink the window only on congestion, and by at most half per
    // round trip.
    const shrunk = Math.max(best, this.bytes - arrivedBytes / 2)
    const next = isCongested ? Math.min(this.bytes, shrunk) : Math.max(this.bytes, estimate)
    if (next < this.bytes || next >= bytesMax) this.#isSlowStart = false
    this.bytes = Math.min(WINDOW_BYTES_MAX, Math.max(WINDOW_BYTES_MIN, next))
    this.#roundTripMs += (idealMs - this.#roundTripMs) / 4
    if (2 * estimate >= this.bytes) this.#testedMs = nowMs
  }

  /**
   * Returns whether the base delays should be measured again. If a queue persists while the window shrinks, other
   * traffic is causing it. That queue must then count as part of the base delay, or the lane would give up all its
   * bandwidth.
   */
  isProbeDue(nowMs: number): boolean {
    if (nowMs - this.#probedMs >= BASE_DELAY_VALID_MS) return true
    if (this.#congestion === undefined) return false
    return (
      nowMs - this.#congestion.sinceMs >= 2 * GOOD_DELAY_VALID_MS && this.bytes < YIELDED_SHARE * this.#congestion.bytes
    )
  }

  probed(nowMs: number): void {
    this.#probedMs = nowMs
    this.#congestion = undefined
  }

  /** Begins again with a probe. @param bytes a size that is known to fit. Without one, it grows back to its own */
  restart(bytes?: number): void {
    this.#slowStartBytesMax = this.bytes
    this.bytes = bytes ?? Math.min(this.bytes, INITIAL_BYTES)
    this.#isSlowStart = bytes === undefined
    this.#lowestRoundTripMs = Number.POSITIVE_INFINITY
    this.#probedMs = Number.NEGATIVE_INFINITY
    this.#estimates = []
  }

  /** Ages out old measurements, because the link may have changed. Called periodically. */
  decay(nowMs: number): void {
    if (nowMs - this.#testedMs < UNFILLED_WINDOW_MS) return
    this.#testedMs = nowMs
    this.#isSlowStart = true
    this.#slowStartBytesMax = WINDOW_BYTES_MAX
    this.#lowestRoundTripMs = Number.POSITIVE_INFINITY
    this.bytes = Math.max(this.bytes / 2, Math.min(this.bytes, INITIAL_BYTES))
  }
}
