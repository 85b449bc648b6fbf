import { unlessDamaged } from '../../base/damage.ts'
import { EtalonError } from '../../base/errors.ts'
import { badOption, type WaitOptions } from '../../client/calls/call-options.ts'
import { cancellableOutcome } from '../../client/calls/cancellable-call.ts'
import { isInvalid, OutcomeUnknownError } from '../../client/calls/outcome-unknown.ts'
import type { EncodedTransaction } from '../../client/calls/transaction.ts'
import { type VerifiedReceipt, verifiedReceipt } from '../../client/calls/verified-receipt.ts'
import { decodeTransaction, isRefused } from '../../protocol/codec/transaction.ts'
import { REPLICA_CLIENT } from '../../protocol/types/index.ts'
import type { Outcome, Refusal } from '../../replica/index.ts'
import { explainExpiry, findReceipt, provenReceipt, settleExpired } from '../api/index.ts'
import { type CallModules, refusalError } from './modules.ts'

export const receiptOf = (modules: CallModules, { block, index }: Exclude<Outcome, Refusal>): VerifiedReceipt =>
  verifiedReceipt(modules.context.networkId, provenReceipt(modules, block, index))

/**
 * Determines the outcome of a transaction that this replica refused, but that may have executed anyway.
 * @param isKeyed whether the refusal of the call's arguments, method or role replaces `transaction/expired`
 * @throws EtalonError with the refusal's code if the transaction is invalid, or `transaction/expired` if it provably
 * expired without executing
 * @throws OutcomeUnknownError if the outcome cannot be determined
 */
export async function settleRefused(
  modules: CallModules,
  transaction: EncodedTransaction,
  refusal: Refusal,
  isKeyed = false,
): Promise<VerifiedReceipt> {
  const { replica } = modules
  let outcome = storedReceipt(modules, transaction) ?? refusal
  if (outcome.kind === 'final') return receiptOf(modules, outcome)
  if (isInvalid(refusal)) throw refusalError(modules, refusal)
  if (replica.isRunning() && transaction.validUntilMs < replica.timeMs) {
    // An observer cannot order transactions, so it asks the voters to produce the block that proves the expiry.
    if (replica.isObserver()) replica.submit(transaction.bytes, { settles: true }, () => undefined)
    outcome = await settleExpired(modules, transaction)
    if (outcome.kind === 'final') return receiptOf(modules, outcome)
    if (outcome.code === 'transaction/expired')
      throw refusalError(modules, isKeyed ? explainExpiry(modules, transaction.bytes, outcome) : outcome)
  }
  throw new OutcomeUnknownError(transaction, outcome.detail, refusalError(modules, outcome), outcome.code)
}

/**
 * Looks up a transaction's receipt. Returns `undefined` if there is none, the node has stopped, or the block is
 * damaged. Reporting the damage is left to `settleExpired`.
 */
const storedReceipt = (modules: CallModules, { id }: EncodedTransaction): Outcome | undefined =>
  modules.tip.isClosed ? undefined : unlessDamaged(() => findReceipt(modules, id))

/** Implements `Node.outcome`. */
export async function outcomeOf(
  modules: CallModules,
  { bytes }: EncodedTransaction,
  options: WaitOptions,
): Promise<VerifiedReceipt | undefined> {
  if (!(bytes instanceof Uint8Array)) throw badOption('bytes', bytes, 'the `transaction` of an `OutcomeUnknownError`')
  const decoded = decodeTransaction(modules.context, bytes)
  if (isRefused(decoded)) throw new EtalonError(decoded.refused, decoded.detail)
  const { id, validUntilMs, authentication: caller } = decoded
  const transaction = { id, bytes, validUntilMs }
  const submitter = caller.mode === 'vouched' && caller.client !== REPLICA_CLIENT ? { client: caller.client } : {}
  const resend = (): Promise<Outcome> => new Promise((resolve) => modules.replica.submit(bytes, submitter, resolve))
  return await cancellableOutcome(options, transaction, async () => {
    const outcome = storedReceipt(modules, transaction) ?? (await resend())
    return outcome.kind === 'final' ? receiptOf(modules, outcome) : await settleRefused(modules, transaction, outcome)
  })
}
