import { EtalonError } from '../../../base/errors.js'
import { OutcomeUnknownError } from '../../../client/index.js'
import type { Health } from '../health.js'

const OVER_BUDGET = 'identity/over-budget'

/** Pauses anchoring while the organization has used up its daily budget. The gateway is healthy, and keeps its records. */
export class BudgetWait {
  readonly #health: Health
  readonly #retryMs: number
  #nextTryMs = 0
  /** Why anchoring waits, if it does. */
  reason: string | undefined

  /** @param retryMs short, because a vote can raise the budget at any time */
  constructor(health: Health, retryMs: number) {
    this.#health = health
    this.#retryMs = retryMs
  }

  /** Ends the pause, because a vote may have raised the budget. The result tells whether the next try was refused. */
  retryNow(): () => boolean {
    this.#nextTryMs = 0
    return () => this.reason !== undefined && this.#nextTryMs > 0
  }

  /** Runs a step unless it has to wait. @param anchor returns whether it found work, as does this method */
  async attempt(anchor: () => Promise<boolean>): Promise<boolean> {
    if (performance.now() < this.#nextTryMs) return false
    try {
      const hasWorked = await anchor()
      if (hasWorked) this.end()
      return hasWorked
    } catch (error) {
      const refusal = error instanceof OutcomeUnknownError ? error.cause : error
      if (!(refusal instanceof EtalonError) || refusal.code !== OVER_BUDGET) throw error
      this.reason = `records are kept, and wait to be anchored: ${refusal.message}`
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
