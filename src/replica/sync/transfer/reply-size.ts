import { KIB } from '../../../base/units.ts'
import { LIMITS } from '../../../protocol/types/index.ts'
import { BASE_MS_MAX, QUEUE_MS } from '../timing.ts'

/** Size of a reply before any measurement, in bytes. */
const FIRST_BYTES = 128 * KIB
/**
 * Lower bound on the target size of a reply. With smaller replies, requests and headers would use too much of the link.
 */
export const REPLY_BYTES_MIN = 32 * KIB
/** A measurement can raise the target size to at most this many times the size of the measured reply. */
export const GROWTH = 4

/**
 * Estimates how large a reply may be on one link, from the time that the previous replies took (rule T6).
 *
 * Invariant: the estimate stays between `REPLY_BYTES_MIN` and `LIMITS.fetchReplyBytesMax`, and shrinks only after a
 * reply misses its target time.
 */
export class ReplySize {
  #bytes = FIRST_BYTES
  #baseMs = 0

  get bytes(): number {
    return this.#bytes
  }

  /** The part of a reply's time that does not depend on its size, in ms. */
  get baseMs(): number {
    return this.#baseMs
  }

  /**
   * Target time for one request and its reply, in ms. Allowing two round trips keeps a high-latency link at least half
   * utilized.
   */
  get targetMs(): number {
    return 2 * this.#baseMs + QUEUE_MS
  }

  /**
   * Updates the estimate with the size and duration of a reply.
   * @param roundTripMs the shortest recent ping time, or 0 if there is none
   */
  measure(bytes: number, elapsedMs: number, roundTripMs: number): void {
    this.#baseMs = Math.min(roundTripMs, elapsedMs, BASE_MS_MAX)
    const scaled = bytes * Math.min(GROWTH, this.targetMs / Math.max(1, elapsedMs))
    // Never shrink the estimate after a timely reply, which may simply have been small.
    const next = elapsedMs <= this.targetMs ? Math.max(this.#bytes, scaled) : scaled
    this.#bytes = Math.floor(Math.min(Math.max(next, REPLY_BYTES_MIN), LIMITS.fetchReplyBytesMax))
  }
}
