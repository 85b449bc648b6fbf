import { concatBytes, toHex, utf8 } from '../../base/bytes.ts'
import type { ViewLink } from '../types/index.ts'
import { viewHash } from './block.ts'
import { type Sha256, taggedHash } from './statements.ts'

/**
 * The fields of a view link that the administrators' recovery statement covers: the old view, the base, the new view,
 * the reason and the time (rule T3).
 */
export type RecoveryStatement = Pick<ViewLink, 'view' | 'sealed'> & {
  readonly recovery: { readonly reason: string; readonly timeMs: number }
}

/**
 * Maximum length of the reason in a recovery statement.
 * @limit characters. Beyond the limit: The statement is invalid.
 */
export const RECOVERY_REASON_LENGTH_MAX = 1_000

const SIGNATURE_TAG = utf8('etalon/recovery-signature/1\0')

/**
 * SHA-256(tag || network id || JSON), where the JSON is [old view, height of the base, hash of its header, hash of the
 * new view, reason, time]. Signatures are not covered, so statements that differ only in their signers are equal.
 */
export function recoveryDigest(sha256: Sha256, networkId: Uint8Array, statement: RecoveryStatement): Uint8Array {
  const { view, sealed, recovery } = statement
  const parts = [
    view.id - 1,
    sealed.header.height,
    sealed.hash,
    toHex(viewHash(sha256, view)),
    recovery.reason,
    recovery.timeMs,
  ]
  return taggedHash(sha256, 'etalon/recovery/1', networkId, utf8(JSON.stringify(parts)))
}

/** The bytes that an administrator signs: tag || digest of the statement. */
export function recoveryBytes(digest: Uint8Array): Uint8Array {
  return concatBytes(SIGNATURE_TAG, digest)
}
