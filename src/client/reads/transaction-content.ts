import { fromBase64, fromUtf8 } from '../../base/bytes.ts'
import { parseExactJson } from '../../base/exact-json.ts'
import { isTooDeep } from '../../base/json-limits.ts'
import { type CodecContext, decodeTransaction, isRefused } from '../../protocol/codec/transaction.ts'
import type { Authentication, Digest, TimeMs } from '../../protocol/types/index.ts'
import { unproven } from './state-answer.ts'

/** A transaction as its client submitted it. */
export interface TransactionContent {
  readonly id: Digest
  readonly organization: string
  /** The key that signed it, or the client that its organization vouched for. */
  readonly authentication: Authentication
  /**
   * The caller's name within its organization. For a signed call it is unproven, and absent if the replica gives none.
   */
  readonly member?: string
  readonly contract: string
  /** The contract's version at the call's height. It is unproven, and absent if the replica gives none. */
  readonly version?: string
  readonly method: string
  /** `null` if the arguments are not JSON that can be read exactly, or have more than 1,024 levels. */
  readonly args: unknown
  /** The arguments as bytes, if `args` cannot hold them. A log's packed commands are such bytes. */
  readonly rawArgs?: Uint8Array
  readonly validUntilMs: TimeMs
}

/**
 * Reads the answer to GET /v1/transactions/ID/content. The id is a hash of the content, so a replica cannot change it.
 * @throws EtalonError `client/unproven` if the content does not belong to the id
 */
export function readContent(context: CodecContext, id: Digest, answer: unknown): TransactionContent {
  const { transaction: text, member: reported, version } = (answer ?? {}) as Readonly<Record<string, unknown>>
  const bytes = typeof text === 'string' ? fromBase64(text) : undefined
  const read = bytes === undefined ? undefined : decodeTransaction(context, bytes)
  if (read === undefined || isRefused(read) || read.id !== id) {
    throw unproven(`the content does not belong to transaction ${id}`)
  }
  const { organization, authentication, contract, method, args, validUntilMs } = read
  const member = authentication.mode === 'vouched' ? authentication.client : reported
  return {
    id,
    organization,
    authentication,
    ...(typeof member === 'string' && { member }),
    contract,
    ...(typeof version === 'string' && { version }),
    method,
    ...argumentsOf(args),
    validUntilMs,
  }
}

function argumentsOf(bytes: Uint8Array): Pick<TransactionContent, 'args' | 'rawArgs'> {
  try {
    const args = parseExactJson(fromUtf8(bytes) ?? '')
    if (!isTooDeep(args)) return { args }
  } catch {
    // They are not JSON.
  }
  return { args: null, rawArgs: bytes }
}
