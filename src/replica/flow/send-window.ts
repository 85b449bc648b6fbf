import { assert } from '../../base/assert.js'
import { KIB, MIB } from '../../base/units.js'

/** Queueing delay that a lane may cause on the links to a quorum, ms. */
const TARGET_DELAY_MS = 90
/** The window before the first measurement: 50 ms of a 10 Mbit/s line. */
const INITIAL_BYTES = 64 * KIB
/** The smallest window, and the size of a probe. */
export const WINDOW_BYTES_MIN = 8 * KIB
/** More than any lane can have in flight, so that the window never limits a fast network. */
const WINDOW_BYTES_MAX = 1_024 * MIB
/** Largest factor by which the window may exceed the load that a measurement has tested. */
const GROWTH_MAX = 4
/** How long a good measurement outweighs worse ones, ms. A queue persists, whereas a busy receiver only pauses. */
const MEMORY_MS = 400
/** The window halves each time that it has gone untested for this long, ms. */
const UNTESTED_MS = 10_000
/** Age at which the base delays are measured again, because clocks drift and routes change, ms. */
const PROBE_INTERVAL_MS = 10_000
/** Share of the window below which lasting congestion causes an early probe. */
const YIELDED_SHARE = 0.7

/** How a batch reached a quorum. */
export interface Delivery {
  /** What was in flight once the batch was sent. */
  readonly bytes: number
  /** The part of that whose arrival is now known. */
  readonly arrivedBytes: number
  /** Nothing else was in flight. The base delay may then hide the time that the batch took to send. */
  readonly wasAlone: boolean
  readonly roundTripMs: number
  /** The part of the round trip that the batch spent in queues on its way out. */
  readonly queuedMs: number
}

/**
 * The congestion window of a lane (rule L9). As in TCP Vegas, it is the measured delivery rate times the round trip that
 * the links would have at the target delay. All sizes count the copies for all peers together.
 */
export class SendWindow {
  bytes = INITIAL_BYTES
  #roundTripMs = TARGET_DELAY_MS
  #isSlowStart = true
  #lowestRoundTripMs = Number.POSITIVE_INFINITY
  #testedMs = 0
  #probedMs = Number.NEGATIVE_INFINITY
  /** Since when every delivery has been congested, and the window at that time. */
  #congestion: { readonly sinceMs: number; readonly bytes: number } | undefined
  /** The windows that recent deliveries suggest, descending in both size and age. */
  #estimates: { readonly bytes: number; readonly atMs: number }[] = []

  /** The rate that the window allows. */
  get bytesPerMs(): number {
    return this.bytes / this.#roundTripMs
  }

  /** A batch takes about a third of the target delay to send, so the link stays busy while one is acknowledged. */
  get batchBytes(): number {
    return Math.max((this.bytesPerMs * TARGET_DELAY_MS) / 3, this.bytes / 8)
  }

  update({ bytes, arrivedBytes, wasAlone, roundTripMs, queuedMs }: Delivery, nowMs: number): void {
    assert(queuedMs >= 0 && queuedMs <= roundTripMs, 'queueing is a part of the round trip')
    // After a probe, the whole window leaves at once, and queues although it is not too large.
    const isRefill = !this.#isSlowStart && nowMs - roundTripMs - this.#probedMs < this.#roundTripMs
    const isCongested = queuedMs > TARGET_DELAY_MS && !isRefill
    this.#congestion = isCongested ? (this.#congestion ?? { sinceMs: nowMs, bytes: this.bytes }) : undefined
    const idealMs = roundTripMs - queuedMs + TARGET_DELAY_MS
    this.#lowestRoundTripMs = Math.min(this.#lowestRoundTripMs, roundTripMs)
    // On a long path, the window would open too slowly. It multiplies while neither direction shows a queue.
    const headroom = TARGET_DELAY_MS / Math.max(queuedMs, roundTripMs - this.#lowestRoundTripMs)
    const growth = Math.max(idealMs / roundTripMs, this.#isSlowStart && !wasAlone ? headroom : 0)
    const estimate = bytes * Math.min(growth, GROWTH_MAX)
    this.#estimates = this.#estimates.filter((older) => older.bytes > estimate && nowMs - older.atMs < MEMORY_MS)
    this.#estimates.push({ bytes: estimate, atMs: nowMs })
    const best = this.#estimates[0]?.bytes ?? estimate
    // A light load proves little, so only congestion shrinks the window, and by at most half per round trip.
    const shrunk = Math.max(best, this.bytes - arrivedBytes / 2)
    const next = isCongested ? Math.min(this.bytes, shrunk) : Math.max(this.bytes, estimate)
    if (next < this.bytes) this.#isSlowStart = false
    this.bytes = Math.min(WINDOW_BYTES_MAX, Math.max(WINDOW_BYTES_MIN, next))
    this.#roundTripMs += (idealMs - this.#roundTripMs) / 4
    if (2 * estimate >= this.bytes) this.#testedMs = nowMs
  }

  /**
   * Returns whether the base delays should be measured again. A queue that outlasts a shrinking window comes from other
   * traffic. It must become part of the base, or the lane would yield the whole line.
   */
  isProbeDue(nowMs: number): boolean {
    if (nowMs - this.#probedMs >= PROBE_INTERVAL_MS) return true
    if (this.#congestion === undefined) return false
    return nowMs - this.#congestion.sinceMs >= 2 * MEMORY_MS && this.bytes < YIELDED_SHARE * this.#congestion.bytes
  }

  probed(nowMs: number): void {
    this.#probedMs = nowMs
    this.#congestion = undefined
  }

  /** Forgets old measurements, because the line may have changed. Called periodically. */
  decay(nowMs: number): void {
    if (nowMs - this.#testedMs < UNTESTED_MS) return
    this.#testedMs = nowMs
    this.#isSlowStart = true
    this.#lowestRoundTripMs = Number.POSITIVE_INFINITY
    this.bytes = Math.max(this.bytes / 2, Math.min(this.bytes, INITIAL_BYTES))
  }
}
