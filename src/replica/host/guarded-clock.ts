import type { Clock } from '../../protocol/ports.js'
import type { TimeMs } from '../../protocol/types/index.js'
import { CLOCK_DOUBT_MS_MAX, CLOCK_STEP_MS_MAX, SLEEP_MS_MIN } from './timing.js'

/** A jump of the wall clock that is not believed yet. */
export interface ClockJump {
  readonly aheadMs: number
  /** Time until the new time is believed, in ms. */
  readonly leftMs: number
}

/**
 * A clock that hides a sudden jump far ahead (rule L7). Block time never decreases, so one block with such a time would
 * misdate all later ones. Ages would also seem to have passed, which would expire transactions and prune blocks.
 *
 * It tracks the _offset_, which is the wall clock minus the monotonic clock, and so changes only if the wall clock is
 * set or the machine sleeps.
 *
 * Invariant: `nowMs` is the wall clock, except during a jump, when it continues the time from before the jump.
 */
export class GuardedClock implements Clock {
  readonly #clock: Clock
  readonly #blockTimeMs: () => TimeMs
  #believedOffsetMs: number
  #sleptMs: number
  /** The offset at which `#sleptMs` was read. */
  #checkedOffsetMs: number
  /** Monotonic time since which the offset has been far from the believed one, in either direction. */
  #strayedSinceMs: number | undefined
  #jump: ClockJump | undefined
  readonly busyMs?: () => number

  /** @param blockTimeMs returns the time of the newest block. Up to that time, a jump cannot misdate anything */
  constructor(clock: Clock, blockTimeMs: () => TimeMs) {
    this.#clock = clock
    this.#blockTimeMs = blockTimeMs
    this.#believedOffsetMs = clock.nowMs() - clock.monotonicMs()
    this.#checkedOffsetMs = this.#believedOffsetMs
    this.#sleptMs = clock.sleptMs?.() ?? 0
    if (clock.busyMs !== undefined) this.busyMs = clock.busyMs.bind(clock)
  }

  /** The jump that the last call of `nowMs` hid, if any. */
  get jump(): ClockJump | undefined {
    return this.#jump
  }

  nowMs(): TimeMs {
    // Read the wall clock first. A pause between the two readings then looks like a step back, never like a jump.
    const wallMs = this.#clock.nowMs()
    const monotonicMs = this.#clock.monotonicMs()
    const offsetMs = wallMs - monotonicMs
    this.#allowForSleep(offsetMs)
    const aheadMs = Math.round(offsetMs - this.#believedOffsetMs)
    this.#jump = undefined
    if (Math.abs(aheadMs) <= CLOCK_STEP_MS_MAX) return this.#believe(offsetMs, wallMs)
    this.#strayedSinceMs ??= monotonicMs
    const leftMs = this.#strayedSinceMs + CLOCK_DOUBT_MS_MAX - monotonicMs
    if (leftMs <= 0) return this.#believe(offsetMs, wallMs)
    // A clock that went back is used as it is. The old offset is kept for a while, so that its return is no jump.
    if (aheadMs < 0) return wallMs
    // The network has reached this time already, so it was the old time that was wrong.
    if (wallMs <= this.#blockTimeMs() + CLOCK_STEP_MS_MAX) return this.#believe(offsetMs, wallMs)
    this.#jump = { aheadMs, leftMs }
    return wallMs - aheadMs
  }

  #believe(offsetMs: number, wallMs: TimeMs): TimeMs {
    this.#believedOffsetMs = offsetMs
    this.#strayedSinceMs = undefined
    return wallMs
  }

  /** Moves the believed offset by the time that the machine has slept. Asking is slow, so it does so only after a step. */
  #allowForSleep(offsetMs: number): void {
    if (Math.abs(offsetMs - this.#checkedOffsetMs) < SLEEP_MS_MIN) return
    const sleptMs = this.#clock.sleptMs?.() ?? 0
    this.#believedOffsetMs += sleptMs - this.#sleptMs
    this.#sleptMs = sleptMs
    this.#checkedOffsetMs = offsetMs
  }

  monotonicMs(): number {
    return this.#clock.monotonicMs()
  }

  after(afterMs: number, callback: () => void): () => void {
    return this.#clock.after(afterMs, callback)
  }

  soon(callback: () => void): void {
    this.#clock.soon(callback)
  }
}
