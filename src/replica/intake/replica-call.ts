import { assert } from '../../base/assert.ts'
import { utf8 } from '../../base/bytes.ts'
import { validityMs } from '../../protocol/codec/genesis.ts'
import { taggedHash } from '../../protocol/codec/statements.ts'
import {
  decodeTransaction,
  encodeTransaction,
  encodeTransactionBody,
  isRefused,
} from '../../protocol/codec/transaction.ts'
import { REPLICA_CLIENT, type TimeMs, type Transaction } from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'
import { OWN_CALL_VALIDITY_MS } from './timing.ts'

/**
 * Encodes a call that this replica submits and vouches for itself.
 * @param nowMs the network time
 */
export function replicaCall(
  { networkId, organization, sha256, genesis }: ReplicaContext,
  nowMs: TimeMs,
  contract: string,
  method: string,
  args: object,
): Uint8Array {
  const text = JSON.stringify(args)
  const body = encodeTransactionBody(networkId, {
    organization,
    authentication: { mode: 'vouched', client: REPLICA_CLIENT },
    contract,
    method,
    args: utf8(text),
    validUntilMs: nowMs + validityMs(genesis.parameters, OWN_CALL_VALIDITY_MS),
    nonce: taggedHash(sha256, 'etalon/announcement/1', utf8(`${text} ${nowMs}`)).subarray(0, 12),
  })
  return encodeTransaction(body, new Uint8Array(0))
}

/** Returns a transaction that expired in 1970. It can be ordered, but never executes. */
export function expiredCall(context: ReplicaContext): Transaction {
  const transaction = decodeTransaction(context, replicaCall(context, 0, 'governance', 'ready', {}))
  assert(!isRefused(transaction), "a replica's own call must be well-formed")
  return transaction
}
