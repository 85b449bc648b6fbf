import { setTimeout as sleep } from 'node:timers/promises'
import type { PayerProcess, Reply } from './payer-process.ts'

/** Long enough for a killed process to restart and retry. */
export const VALIDITY_MS = 30_000
const RETRY_MS = 500
/** The only error after which an application may choose a new deadline. */
const NOT_EXECUTED = 'transaction/expired'

/** What an application stores about an invoice before it pays. It outlives the payer's crashes. */
export class Invoice {
  readonly id: string
  readonly payer: PayerProcess
  /** How each attempt ended. */
  readonly attempts: string[] = []
  /** The id in its receipt, once it is paid. */
  transaction: string | undefined
  readonly #hasKey: boolean
  #validUntil = 0

  constructor(id: string, payer: PayerProcess, hasKey: boolean) {
    this.id = id
    this.payer = payer
    this.#hasKey = hasKey
  }

  /** Retries until there is a receipt, or the signal fires. */
  async pay(firstValidityMs: number, signal: AbortSignal): Promise<void> {
    while (this.transaction === undefined && !signal.aborted) {
      this.#validUntil = Date.now() + (this.attempts.length === 0 ? firstValidityMs : VALIDITY_MS)
      this.transaction = await this.settle(signal)
    }
  }

  /** Repeats the stored call until it has a verdict. Returns the id in its receipt, if it was executed. */
  async settle(signal: AbortSignal): Promise<string | undefined> {
    while (!signal.aborted) {
      if (this.payer.isRunning) {
        const reply = await this.#attempt()
        if ('transaction' in reply) return reply.transaction
        if (reply.code === NOT_EXECUTED) break
      }
      await sleep(RETRY_MS)
    }
    return undefined
  }

  async #attempt(): Promise<Reply> {
    const { id: invoice, attempts } = this
    // A restarted program may build the same arguments in another order.
    const args = attempts.length % 2 === 0 ? { invoice, cents: 500 } : { cents: 500, invoice }
    const options = { idempotencyKey: invoice, validUntil: this.#validUntil }
    const receipt = Date.now() > this.#validUntil ? 'late receipt' : 'receipt'
    const reply = await this.payer.pay(this.#hasKey ? { args, options } : { args })
    attempts.push('transaction' in reply ? receipt : reply.code)
    return reply
  }
}
