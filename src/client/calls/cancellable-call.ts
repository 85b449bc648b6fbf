import { EtalonError } from '../../base/errors.ts'
import type { CallOptions, WaitOptions } from './call-options.ts'
import { OutcomeUnknownError } from './outcome-unknown.ts'
import { type Abandonment, cancellable, cancelled } from './time-limit.ts'
import type { EncodedTransaction } from './transaction.ts'

/**
 * Returns the error for a cancelled call. If the call has an idempotency key, its outcome is unknown even if nothing
 * was sent, because an earlier attempt may have executed.
 * @param transaction required if the call was sent, or if it has an idempotency key and is already signed
 */
export function abandonedCall(why: Abandonment, isKeyed: boolean, transaction?: EncodedTransaction): EtalonError {
  const reason = `the call was abandoned${isKeyed ? '' : ' after it was sent'}: ${why.text}`
  if (transaction !== undefined) return new OutcomeUnknownError(transaction, reason, why.cause)
  if (!isKeyed) return cancelled('call', why)
  return new EtalonError('transaction/outcome-unknown', `${reason}. An earlier attempt may have executed`, why)
}

/** Encodes and sends a call, unless it is cancelled first. */
export function cancellableCall<T>(
  options: CallOptions,
  encode: () => Promise<EncodedTransaction>,
  send: (transaction: EncodedTransaction, signal: AbortSignal) => Promise<T>,
): Promise<T> {
  let transaction: EncodedTransaction | undefined
  const work = async (signal: AbortSignal): Promise<T> => {
    transaction = await encode()
    return await send(transaction, signal)
  }
  return cancellable(options, work, (why) => abandonedCall(why, options.idempotencyKey !== undefined, transaction))
}

/**
 * Waits for the receipt of a transaction that was sent before. Returns `undefined` if `find` proves that the
 * transaction expired without executing.
 */
export function cancellableOutcome<T>(
  options: WaitOptions,
  transaction: EncodedTransaction,
  find: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  return cancellable(options, find, (why) => abandonedCall(why, false, transaction)).catch((error: EtalonError) => {
    if (error.code !== 'transaction/expired') throw error
    return undefined
  })
}
