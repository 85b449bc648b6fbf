import { EtalonError } from '../../../base/errors.ts'
import { clientSignature, isValidSignature } from '../../../protocol/chain/index.ts'
import { decodeTransaction, isRefused } from '../../../protocol/codec/transaction.ts'
import { isCallRefusal } from '../../../protocol/types/call-refusal.ts'
import type { Transaction } from '../../../protocol/types/index.ts'
import { beyondTokenLimits, type Outcome, type Refusal, type Submitter } from '../../../replica/index.ts'
import type { ApiModules } from '../modules.ts'
import { settleExpired } from './settlement.ts'

/**
 * Tells an invalid call from one that merely expired. A program answers `transaction/expired` with a new deadline, so
 * it would retry an invalid call forever.
 */

type Modules = Pick<ApiModules, 'context' | 'ledger' | 'replica' | 'runtime'>

/**
 * Replaces a proven expiry with the refusal of the call's arguments, method, role or limits, if there is one.
 * @param settled a refusal from `settleExpired`
 */
export function explainExpiry(
  modules: Modules,
  bytes: Uint8Array,
  settled: Refusal,
  submitter: Submitter = {},
): Refusal {
  if (settled.code !== 'transaction/expired') return settled
  const transaction = decodeTransaction(modules.context, bytes)
  return (isRefused(transaction) ? undefined : refusalOf(modules, transaction, submitter)) ?? settled
}

/**
 * Completes a submission with `settle=true` that the replica has refused. An invalid transaction is never ordered, so
 * this produces the block that proves its expiry, and then returns its refusal.
 */
export async function settleInvalid(
  modules: Modules,
  bytes: Uint8Array,
  submitter: Submitter,
  refusal: Refusal,
): Promise<Outcome> {
  if (refusal.code !== 'transaction/expired' && !isCallRefusal(refusal)) return refusal
  const transaction = decodeTransaction(modules.context, bytes)
  if (isRefused(transaction) || transaction.validUntilMs >= modules.replica.timeMs) return refusal
  // Strangers must not be able to produce blocks, or to learn a member's roles.
  if (refusalOf(modules, transaction, submitter) === undefined || !isAuthentic(modules, transaction, submitter))
    return refusal
  const settled = await settleExpired(modules, transaction)
  if (settled.kind === 'final') return settled
  const explained = explainExpiry(modules, bytes, settled, submitter)
  return isCallRefusal(explained) ? explained : refusal
}

/** Checks an enrolled caller's transaction against its token's limits and the ledger's newest state. */
function refusalOf({ ledger, runtime }: Modules, transaction: Transaction, submitter: Submitter): Refusal | undefined {
  const limit = transaction.authentication.mode === 'vouched' ? beyondTokenLimits(submitter, transaction) : undefined
  if (limit !== undefined) return { kind: 'refused', ...limit }
  try {
    const height = ledger.tip().header.height + 1
    const refusal = runtime.admit(transaction, ledger, height)
    if (refusal === undefined || !isCallRefusal(refusal)) return undefined
    if (runtime.callerOf?.(transaction, ledger, height) === undefined) return undefined
    return { kind: 'refused', code: refusal.code, detail: refusal.detail }
  } catch (error) {
    // A missing contract or damaged state says nothing about the call.
    if (error instanceof EtalonError) return undefined
    throw error
  }
}

function isAuthentic({ context }: Modules, transaction: Transaction, { client }: Submitter): boolean {
  const { authentication, organization } = transaction
  if (authentication.mode === 'vouched')
    return organization === context.organization && authentication.client === client
  const signature = clientSignature(transaction)
  return signature !== undefined && isValidSignature(context.suite, signature)
}
