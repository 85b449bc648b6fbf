import { EtalonError } from '../../base/errors.ts'
import type { VerifiedReceipt } from '../calls/verified-receipt.ts'

/**
 * Thrown by `invoke` if the command was ordered, but f + 1 voters did not give the same reply. Every service applies the
 * command, so submitting it again would apply it twice.
 * @example
 * try {
 *   await client.log(orders).invoke(command)
 * } catch (error) {
 *   if (!(error instanceof NoReplyError)) throw error
 *   console.log(`ordered in block ${error.receipt.height}`, error.reportedCodes)
 * }
 */
export class NoReplyError extends EtalonError {
  /** Proves that the command was ordered. */
  readonly receipt: VerifiedReceipt<null>
  /** Why replicas gave no reply, such as `reply/no-service`. These codes are unconfirmed. */
  readonly reportedCodes: readonly string[]

  /** @param reason why there is no reply, as a clause */
  constructor(receipt: VerifiedReceipt<null>, reason: string, reportedCodes: readonly string[], cause?: unknown) {
    super('client/no-reply', `the command was ordered in block ${receipt.height}, but ${reason}`, { cause })
    this.receipt = receipt
    this.reportedCodes = reportedCodes
  }
}
