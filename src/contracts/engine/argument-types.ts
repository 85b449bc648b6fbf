import { LIMITS } from '../../protocol/types/index.ts'
import { Type } from './type.ts'

/** Argument types that several contracts use. */

/** An organization id or member name, in the same format as in the genesis document. */
export const Name = Type.String({ minLength: 1, maxLength: LIMITS.nameLengthMax, pattern: '^[a-z0-9][a-z0-9._-]*$' })

/** A non-negative integer. */
export const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
/** Milliseconds since the Unix epoch (UTC). */
export const Time = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
/** Height of a block. */
export const HeightArgument = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER })
/** SHA-256 in lower-case hexadecimal. */
export const Hash = Type.String({ minLength: 64, maxLength: 64, pattern: '^[0-9a-f]{64}$' })

/** A member's public key in hexadecimal: a 32-byte Ed25519 key, or a compressed P-256 point. */
export const PublicKey = {
  keyType: Type.Union([Type.Literal('ed25519'), Type.Literal('p256')]),
  publicKey: Type.String({ minLength: 64, maxLength: 66, pattern: '^[0-9a-f]+$' }),
}

/**
 * Maximum number of entries per page of a list query.
 * @limit entries. Beyond the limit: Request the next page.
 */
export const PAGE_MAX = 100
/** Page size for a list. */
export const Limit = Type.Integer({ minimum: 1, maximum: PAGE_MAX })
/** A cursor from `Table.page`. It is long enough for any state key. */
export const Cursor = /* @__PURE__ */ Type.String({ minLength: 1, maxLength: 2_048 })
