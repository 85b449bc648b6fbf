import { utf8 } from '../../base/bytes.ts'
import { canonicalText } from './genesis.ts'
import { nestingProblem } from './nesting.ts'
import type { Sha256 } from './statements.ts'

/**
 * Maximum length of an idempotency key.
 * @limit characters. Beyond the limit: `api/invalid-request`, or `client/bad-arguments` in the SDK
 */
export const IDEMPOTENCY_KEY_MAX = 255
export const NONCE_BYTES = 12

/**
 * Derives a transaction's nonce from an idempotency key. This must never change, or a retry after an upgrade would be
 * a different transaction.
 * @param client the name of a vouched client, or the empty string for a signed transaction
 */
export const keyedNonce = (sha256: Sha256, client: string, key: string): Uint8Array =>
  sha256(utf8(JSON.stringify(['etalon idempotency key', client, key]))).slice(0, NONCE_BYTES)

/**
 * Sorts the object keys in a JSON string by UTF-16 code units. JSON that exceeds the nesting limit for arguments is
 * returned unchanged, since such a call cannot execute anyway.
 */
export function withSortedKeys(json: string): string {
  const value: unknown = JSON.parse(json)
  return nestingProblem(value) === undefined ? canonicalText(value) : json
}
