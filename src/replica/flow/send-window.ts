import { assert } from '../../base/assert.js'
import { KIB, MIB } from '../../base/units.js'

/** Queueing delay that a lane may cause on the links to a quorum, ms. */
export const TARGET_DELAY_MS = 60
/** The window before the first measurement: 50 ms of a 10 Mbit/s line. */
const INITIAL_BYTES = 64 * KIB
export const WINDOW_BYTES_MIN = 8 * KIB
/** More than any lane can have in flight, so that the window never limits a fast network. */
const WINDOW_BYTES_MAX = 1_024 * MIB
/** Largest factor by which the window may exceed the load that a measurement has tested. */
const GROWTH_MAX = 4
/** How long a good measurement outweighs worse ones, ms. A queue persists, whereas a busy receiver only pauses. */
const MEMORY_MS = 400
/** The window halves each time that it has gone untested for this long, ms. */
const UNTESTED_MS = 10_000

/** How a batch reached a quorum. */
export interface Delivery {
  /** What was in flight once the batch was sent. */
  readonly bytes: number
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
  #testedMs = 0
  /** The windows that recent deliveries suggest, descending in both size and age. */
  #estimates: { readonly bytes: number; readonly atMs: number }[] = []

  /** The rate that the window allows. */
  get bytesPerMs(): number {
    return this.bytes / this.#roundTripMs
  }

  /** A batch takes about half of the target delay to send, so the link stays busy while one is acknowledged. */
  get batchBytes(): number {
    return Math.max((this.bytesPerMs * TARGET_DELAY_MS) / 2, this.bytes / 8)
  }

  update({ bytes, roundTripMs, queuedMs }: Delivery, nowMs: number): void {
    assert(queuedMs >= 0 && queuedMs <= roundTripMs, 'queueing is a part of the round trip')
    const isCongested = queuedMs > TARGET_DELAY_MS
    const idealMs = roundTripMs - queuedMs + TARGET_DELAY_MS
    const growth = this.#isSlowStart && !isCongested ? TARGET_DELAY_MS / queuedMs : idealMs / roundTripMs
    const estimate = bytes * Math.min(growth, GROWTH_MAX)
    this.#estimates = this.#estimates.filter((older) => older.bytes > estimate && nowMs - older.atMs < MEMORY_MS)
    this.#estimates.push({ bytes: estimate, atMs: nowMs })
    const best = this.#estimates[0]?.bytes ?? estimate
    // A light load proves little, so only congestion shrinks the window.
    const next = isCongested ? Math.min(this.bytes, best) : Math.max(this.bytes, estimate)
    if (next < this.bytes) this.#isSlowStart = false
    this.bytes = Math.min(WINDOW_BYTES_MAX, Math.max(WINDOW_BYTES_MIN, next))
    this.#roundTripMs += (idealMs - this.#roundTripMs) / 4
    if (2 * estimate >= this.bytes) this.#testedMs = nowMs
  }

  /** Forgets old measurements, because the line may have changed. Called periodically. */
  decay(nowMs: number): void {
    if (nowMs - this.#testedMs < UNTESTED_MS) return
    this.#testedMs = nowMs
    this.#isSlowStart = true
    this.bytes = Math.max(this.bytes / 2, Math.min(this.bytes, INITIAL_BYTES))
  }
}
