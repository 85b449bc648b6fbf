/** Smaller steps of the clock do not count, ms. */
const TOLERANCE_MS = 1_000

/** Notices when the clock of the machine is set. Two of its times can be compared only if it did not jump between them. */
export class ClockJumpDetector {
  #sinceMs = performance.now()
  #offsetMs = Date.now() - performance.now()

  /** Returns whether the clock has run without a jump for a time. Nothing is known of the time before the start. */
  hasRunSteadilyFor(ms: number): boolean {
    const nowMs = performance.now()
    const offsetMs = Date.now() - nowMs
    if (Math.abs(offsetMs - this.#offsetMs) > TOLERANCE_MS) this.#sinceMs = nowMs
    this.#offsetMs = offsetMs
    return nowMs - this.#sinceMs >= ms
  }
}
