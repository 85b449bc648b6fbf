import type { KeyType, Member, Role } from '../../protocol/types/index.ts'
import { table } from '../engine/table.ts'

/** The contract's state. The runtime reads it to identify callers. */

export const IDENTITY = 'identity'

/** An organization. */
export type OrganizationRecord = {
  readonly id: string
  readonly name: string
  readonly roles: readonly Role[]
  /** Number of admins that are not retired. */
  readonly admins: number
  /** The block in which the organization was expelled. Nobody can act for it after that. */
  readonly ended?: { readonly height: number; readonly timeMs: number }
  /**
   * Set while a takeover is pending, which keeps the organization from enrolling or rotating keys. Replicas start to
   * retire the old keys at `untilMs`, and the new admin takes over once none is left.
   */
  readonly frozen?: { readonly proposal: number; readonly untilMs: number }
}

/** A member's current or former key. Looking it up is enough to identify the signer of a transaction. */
export type KeyRecord = {
  readonly organization: string
  readonly name: string
  readonly kind: Member['kind']
  readonly keyType: KeyType
  readonly retired: boolean
  /** A copy of the member's `allow`. */
  readonly allow?: readonly string[]
}

/** A member. */
export type MemberRecord = {
  readonly organization: string
  readonly name: string
  readonly kind: Member['kind']
  readonly keyType: KeyType
  readonly publicKey: string
  /** The block in which the member was enrolled. Height 0 for founding members. */
  readonly enrolled: { readonly height: number; readonly timeMs: number }
  readonly retired: { readonly height: number; readonly timeMs: number } | null
  /** The calls that the member may make, as `CONTRACT.METHOD` or `CONTRACT.*`. Missing if it has no limits. */
  readonly allow?: readonly string[]
}

export const organizations = table<OrganizationRecord>('organizations')
export const members = table<MemberRecord, [organization: string, name: string]>('members')
/** Member keys, indexed by public key in lower-case hexadecimal. */
export const memberKeys = table<KeyRecord>('keys')
