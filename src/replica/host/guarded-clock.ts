import type { Clock } from '../../protocol/ports.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import { CLOCK_DOUBT_MS_MAX, CLOCK_DOUBT_SHARE, CLOCK_STEP_MS_MAX, CLOCK_STEP_MS_MIN } from './timing.ts'

/** A jump of the wall clock that is not believed yet. */
export interface ClockJump {
  /** How far the wall clock is ahead of the time in use, in ms. */
  readonly aheadMs: number
  /** Time until the new time is believed, in ms. */
  readonly leftMs: number
}

/** An offset, or a change of it, and the monotonic time at which it was seen. */
interface Seen {
  readonly ms: number
  readonly atMs: number
}

/**
 * A clock that hides a sudden jump ahead (rule L7). Block time never decreases, so one block with such a time would
 * misdate later ones. Ages would also seem to have passed, which would expire transactions and prune blocks.
 *
 * It tracks the _offset_, which is the wall clock minus the monotonic clock, and so changes only if the wall clock is
 * set or the machine sleeps.
 *
 * Invariants:
 * - `nowMs` is the wall clock, except during a jump, when it continues the time from before the jump.
 * - `#steps` add up to at most `CLOCK_STEP_MS_MAX`, which bounds their number.
 */
export class GuardedClock implements Clock {
  readonly #clock: Clock
  readonly #blockTimeMs: () => TimeMs
  #believedOffsetMs: number
  /** The highest offset that was believed recently. A clock that went back may return to it. */
  #highest: Seen
  /** The recent steps ahead that were believed. They count towards a jump. */
  #steps: readonly Seen[] = []
  #sleptMs: number
  /** The offset at which `#sleptMs` was read. */
  #checkedOffsetMs: number
  #doubtedSinceMs: number | undefined
  #jump: ClockJump | undefined
  readonly busyMs?: () => number
  readonly idleMs?: () => number

  /** @param blockTimeMs returns the time of the newest block. Up to that time, a jump cannot misdate anything */
  constructor(clock: Clock, blockTimeMs: () => TimeMs) {
    this.#clock = clock
    this.#blockTimeMs = blockTimeMs
    const monotonicMs = clock.monotonicMs()
    this.#believedOffsetMs = clock.nowMs() - monotonicMs
    this.#highest = { ms: this.#believedOffsetMs, atMs: monotonicMs }
    this.#checkedOffsetMs = this.#believedOffsetMs
    this.#sleptMs = clock.sleptMs?.() ?? 0
    if (clock.busyMs !== undefined) this.busyMs = clock.busyMs.bind(clock)
    if (clock.idleMs !== undefined) this.idleMs = clock.idleMs.bind(clock)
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
    // The believed offset stays, so that smaller changes add up to a step.
    if (Math.abs(aheadMs) < CLOCK_STEP_MS_MIN) this.#doubtedSinceMs = undefined
    else this.#judgeStep(offsetMs, monotonicMs, aheadMs)
    return this.jump === undefined ? wallMs : wallMs - aheadMs
  }

  /** Believes the jump that the last call of `nowMs` hid. */
  believeJump(): void {
    if (this.#jump === undefined) return
    this.#believedOffsetMs += this.#jump.aheadMs
    this.#steps = []
    this.#doubtedSinceMs = undefined
    this.#jump = undefined
  }

  /** Believes an offset that differs from the believed one, or sets `#jump`. */
  #judgeStep(offsetMs: number, monotonicMs: number, aheadMs: number): void {
    // During a jump, nothing ages. Otherwise its size would shrink while it is doubted.
    const judgedMs = this.#doubtedSinceMs ?? monotonicMs
    const isRecent = ({ atMs }: Seen): boolean => judgedMs - atMs < CLOCK_DOUBT_MS_MAX
    if (!isRecent(this.#highest) || this.#highest.ms <= this.#believedOffsetMs)
      this.#highest = { ms: this.#believedOffsetMs, atMs: judgedMs }
    const stepMs = Math.round(offsetMs - this.#highest.ms)
    const steps = this.#steps.filter(isRecent)
    const sizeMs = steps.reduce((sum, { ms }) => sum + ms, stepMs)
    // A clock that went back is used as it is.
    if (sizeMs <= CLOCK_STEP_MS_MAX) {
      this.#steps = stepMs > 0 ? [...steps, { ms: stepMs, atMs: monotonicMs }] : steps
      this.#believedOffsetMs = offsetMs
      this.#doubtedSinceMs = undefined
      return
    }
    this.#doubtedSinceMs = judgedMs
    const leftMs = judgedMs + Math.min(sizeMs * CLOCK_DOUBT_SHARE, CLOCK_DOUBT_MS_MAX) - monotonicMs
    this.#jump = { aheadMs, leftMs }
    // If a block is close to the new time, and closer than to the old one, it was the old time that was wrong.
    const isReached = offsetMs + monotonicMs - this.#blockTimeMs() <= Math.min(CLOCK_STEP_MS_MAX, aheadMs / 2)
    if (leftMs <= 0 || isReached) this.believeJump()
  }

  /** Moves the believed offsets by the time that the machine has slept. Asking is slow, so it does so only after a step. */
  #allowForSleep(offsetMs: number): void {
    if (Math.abs(offsetMs - this.#checkedOffsetMs) < CLOCK_STEP_MS_MIN) return
    const sleptMs = this.#clock.sleptMs?.() ?? 0
    this.#believedOffsetMs += sleptMs - this.#sleptMs
    this.#highest = { ...this.#highest, ms: this.#highest.ms + sleptMs - this.#sleptMs }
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
