import { EtalonError } from '../../base/errors.ts'
import { timeText } from '../../base/time-text.ts'
import type { EncodedTransaction } from './transaction.ts'

/**
 * Thrown when no replica reports a transaction's outcome in time. The transaction may have been executed, or may be
 * executed later. Submitting the call again could execute it twice, but resending the same bytes is safe.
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
  /**
   * The code that a replica gave when it refused the transaction. It is unconfirmed, because that replica may be
   * faulty.
   */
  readonly reportedCode: string | undefined

  /** @param reason why the outcome is unknown, as a sentence without a full stop */
  constructor(transaction: EncodedTransaction, reason: string, cause?: unknown, reportedCode?: string) {
    const { id, validUntilMs } = transaction
    const text = `${reason}. Transaction ${id} may have been executed. Otherwise, it can still be executed until ${timeText(validUntilMs)}`
    super('transaction/outcome-unknown', text, { cause })
    this.transaction = transaction
    this.reportedCode = reportedCode
  }
}

/**
 * Returns whether a refusal means that the transaction itself is invalid, in which case no earlier attempt can have
 * executed. `transaction/valid-too-long` is excluded, because a replica whose clock is behind also reports it for an
 * executed call.
 */
export const isInvalid = ({ code }: { readonly code: string }): boolean =>
  /^transaction\/(malformed|too-large|wrong-network)$/.test(code)
