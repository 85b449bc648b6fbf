import { KIB } from '../../base/units.js'
import { LIMITS } from '../../protocol/types/index.js'

/** Time that a reply should occupy the link, on top of one round trip, ms. Votes and batches may queue behind it. */
const QUEUE_MS = 80
/** Longest round trip that counts, so that a peer cannot obtain larger replies by delaying its pongs, ms. */
const BASE_MS_MAX = 300
/** Size of a reply before any measurement, bytes. */
const FIRST_BYTES = 128 * KIB
/** Below this size, requests and headers would use too much of the link, bytes. */
export const REPLY_BYTES_MIN = 32 * KIB
/** Factor by which a reply may exceed the previous one. */
export const GROWTH = 4
/**
 * Pause between two replies with blocks or snapshot chunks to one peer, which leaves room for votes and batches.
 * @limit ms: The next reply is sent.
 */
export const REST_MS_MAX = 10_000

/** Estimates how large a reply may be on one link, from the time that the previous replies took (rule T6). */
export class ReplySize {
  #bytes = FIRST_BYTES
  #baseMs = 0

  get bytes(): number {
    return this.#bytes
  }

  /** The part of a reply's time that does not depend on its size, ms. */
  get baseMs(): number {
    return this.#baseMs
  }

  /** Intended time for one exchange, ms. The second round trip keeps a long link at least half used. */
  get targetMs(): number {
    return 2 * this.#baseMs + QUEUE_MS
  }

  /** @param roundTripMs the shortest recent ping, or 0 if there is none */
  measure(bytes: number, elapsedMs: number, roundTripMs: number): void {
    this.#baseMs = Math.min(roundTripMs, elapsedMs, BASE_MS_MAX)
    const scaled = bytes * Math.min(GROWTH, this.targetMs / Math.max(1, elapsedMs))
    // A small reply that is on time says nothing against a larger one.
    const next = elapsedMs <= this.targetMs ? Math.max(this.#bytes, scaled) : scaled
    this.#bytes = Math.floor(Math.min(Math.max(next, REPLY_BYTES_MIN), LIMITS.fetchReplyBytesMax))
  }
}
