import { EtalonError } from '../base/errors.js'
import { timeText } from '../base/time-text.js'
import type { EncodedTransaction } from './transaction.js'

/**
 * No replica reported the outcome of a transaction in time. It may have been executed, and may still be. Submitting the
 * same call again could execute it twice; resending the same bytes cannot.
 * @example
 * try {
 *   await client.submit('logbook', 'record', entry)
 * } catch (error) {
 *   if (!(error instanceof OutcomeUnknownError)) throw error
 *   const receipt = await client.outcome(error.transaction) // undefined: it was not executed, and never will be
 * }
 */
export class OutcomeUnknownError extends EtalonError {
  readonly transaction: EncodedTransaction
  /** The code with which a replica refused the transaction. It is not confirmed, because that replica may be faulty. */
  readonly reportedCode: string | undefined

  /** @param reason why there is no outcome, as a sentence without its period */
  constructor(transaction: EncodedTransaction, reason: string, cause?: unknown, reportedCode?: string) {
    const { id, validUntilMs } = transaction
    const text = `${reason}. Transaction ${id} may have been executed. Otherwise, it can still be executed until ${timeText(validUntilMs)}`
    super('transaction/outcome-unknown', text, { cause })
    this.transaction = transaction
    this.reportedCode = reportedCode
  }
}
