import { EtalonError } from '../../base/errors.ts'
import { validityMs } from '../../protocol/codec/genesis.ts'
import { decodeTransaction, isRefused } from '../../protocol/codec/transaction.ts'
import type { ClientParts } from '../parts.ts'
import { type CallOptions, checkCallOptions } from './call-options.ts'
import { cancellableCall } from './cancellable-call.ts'
import { type Call, type EncodedTransaction, encodeCall } from './transaction.ts'
import type { VerifiedReceipt } from './verified-receipt.ts'

/** Applies a client's defaults and a call's options to that call. */

/**
 * Default validity of an SDK transaction, or three quarters of `dedupWindowMs` if that is less.
 * @limit ms. Beyond the limit: `transaction/expired`
 */
const VALIDITY_MS = 45_000

type UntimedCall = Omit<Call, 'validUntilMs'>

export async function encodeWith(
  { options: defaults, light, suite, requests }: ClientParts,
  call: UntimedCall,
  options: CallOptions,
  validForMs = validityMs(defaults.genesis.parameters, VALIDITY_MS),
  encode = encodeCall,
): Promise<EncodedTransaction> {
  const own = defaults.identity
  const { client, key, idempotencyKey, validUntil } = options
  const identity = key ?? (client === undefined ? own : own && { organization: own.organization, client })
  if (identity === undefined) throw new EtalonError('client/no-identity', 'this client has no key or name')
  const network = { networkId: light.networkId, sha256: suite.sha256 }
  const validUntilMs = validUntil ?? (await requests.networkClock.nowMs()) + validForMs
  const publishPersonalData = options.publishPersonalData ?? defaults.publishPersonalData
  return encode(network, identity, { ...call, validUntilMs, idempotencyKey, publishPersonalData })
}

export async function submitWith(
  parts: ClientParts,
  call: UntimedCall,
  options: CallOptions,
  encode?: typeof encodeCall,
): Promise<VerifiedReceipt> {
  checkCallOptions(options)
  const send = (transaction: EncodedTransaction, signal: AbortSignal): Promise<VerifiedReceipt> =>
    options.idempotencyKey === undefined
      ? parts.submissions.submit(transaction, false, signal)
      : parts.submissions.submitKeyed(transaction, signal)
  return parts.ownReceipts.add(
    await cancellableCall(options, () => encodeWith(parts, call, options, undefined, encode), send),
  )
}

/**
 * Reads the expiry from an encoded transaction. Returns 0 if the bytes are invalid, and leaves it to the replica to
 * report why.
 */
export function validUntilMsOf({ light, suite }: ClientParts, bytes: Uint8Array): number {
  const read = decodeTransaction({ networkId: light.networkId, sha256: suite.sha256 }, bytes)
  return isRefused(read) ? 0 : read.validUntilMs
}
