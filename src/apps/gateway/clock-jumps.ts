/** Clock steps up to this size do not count as jumps. */
const TOLERANCE_MS = 1_000

/** Detects jumps of the system clock. Two timestamps are comparable only if the clock did not jump between them. */
export class ClockJumpDetector {
  #sinceMs = performance.now()
  #offsetMs = Date.now() - performance.now()

  /**
   * Returns whether the clock has not jumped in the last `ms`. Returns false if the detector was created less than `ms`
   * ago.
   */
  hasRunSteadilyFor(ms: number): boolean {
    const nowMs = performance.now()
    const offsetMs = Date.now() - nowMs
    if (Math.abs(offsetMs - this.#offsetMs) > TOLERANCE_MS) this.#sinceMs = nowMs
    this.#offsetMs = offsetMs
    return nowMs - this.#sinceMs >= ms
  }
}
