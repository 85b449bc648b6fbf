/**
 * A budget that refills at a fixed rate, up to a maximum (the burst), and may be overdrawn. Times are monotonic, in ms.
 */
export class TokenBucket {
  readonly #perSecond: number
  readonly #burst: number
  #left: number
  #atMs: number

  constructor(perSecond: number, burst: number, nowMs: number, left: number = burst) {
    this.#perSecond = perSecond
    this.#burst = burst
    this.#left = left
    this.#atMs = nowMs
  }

  /** Returns what is left, which is negative after an overdraft. */
  left(nowMs: number): number {
    return Math.min(this.#burst, this.#left + (Math.max(0, nowMs - this.#atMs) / 1_000) * this.#perSecond)
  }

  /** Returns the time until an overdraft is paid off, or 0 if there is none. */
  recoveryMs(nowMs: number): number {
    return (Math.max(0, -this.left(nowMs)) / this.#perSecond) * 1_000
  }

  /**
   * Spends tokens, or refunds them if `amount` is negative. Returns the new balance. After a refund, the returned value
   * may exceed the burst, whereas `left` caps it.
   */
  spend(amount: number, nowMs: number): number {
    this.#left = this.left(nowMs) - amount
    this.#atMs = nowMs
    return this.#left
  }
}
