import { EtalonError } from '../../../base/errors.ts'
import { OutcomeUnknownError } from '../../../client/index.ts'
import type { Health } from '../health.ts'

const OVER_BUDGET = 'identity/over-budget'

/**
 * Pauses anchoring while the organization's daily budget is exhausted. Meanwhile, the gateway stays healthy and keeps
 * its records.
 */
export class BudgetWait {
  readonly #health: Health
  readonly #retryMs: number
  #nextTryMs = 0
  /** The reason why anchoring is paused, or `undefined` if it is not. */
  reason: string | undefined

  /** @param retryMs delay before the next attempt. Keep it short, because a vote can raise the budget at any time */
  constructor(health: Health, retryMs: number) {
    this.#health = health
    this.#retryMs = retryMs
  }

  /**
   * Allows the next attempt immediately, because a vote may have raised the budget.
   * @returns a function that reports whether that attempt was refused too
   */
  retryNow(): () => boolean {
    this.#nextTryMs = 0
    return () => this.reason !== undefined && this.#nextTryMs > 0
  }

  /**
   * Runs an anchoring step, unless anchoring is paused.
   * @param anchor the step, which returns whether it found work
   * @returns whether any work was done
   */
  async attempt(anchor: () => Promise<boolean>): Promise<boolean> {
    if (performance.now() < this.#nextTryMs) return false
    try {
      const hasWorked = await anchor()
      if (hasWorked) this.end()
      return hasWorked
    } catch (error) {
      const refusal = error instanceof OutcomeUnknownError ? error.cause : error
      if (!(refusal instanceof EtalonError) || refusal.code !== OVER_BUDGET) throw error
      this.reason = `records are stored and waiting to be anchored: ${refusal.message}`
      this.#nextTryMs = performance.now() + this.#retryMs
      this.#health.warn('over-budget', this.reason)
      return false
    }
  }

  end(): void {
    this.reason = undefined
    this.#health.withdraw('over-budget')
  }
}
