import { fromHex, utf8 } from '../../../base/bytes.ts'
import { admissionStatement } from '../../../protocol/codec/key-statement.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { memberKeys, members, organizations } from '../../identity/model.ts'
import type { Change, NewAdmin } from '../records.ts'

/**
 * Anyone can enroll a public key without holding it, even the key of an admin who is about to be admitted. An admission
 * can therefore include a signature by the admin's key. The key then goes to the organization named in the signed
 * statement, even if another one has enrolled it (rule V3). Versions before 2.3.0 do not accept this signature.
 */

type Admission = Extract<Change, { readonly kind: 'admit' }>

export const isPossessed = (ctx: MethodContext, { organization, admin, possession = '' }: Admission): boolean =>
  isSignedBy(ctx, admin, admissionStatement(organization, admin.publicKey), possession)

export function isSignedBy({ crypto }: MethodContext, admin: NewAdmin, statement: string, signature: string): boolean {
  const signed = [
    fromHex(admin.publicKey) as Uint8Array,
    utf8(statement),
    fromHex(signature, 64) as Uint8Array,
  ] as const
  return admin.keyType === 'p256' ? crypto.verifyP256(...signed) : crypto.verifyEd25519(...signed)
}

/**
 * Retires the member under whom the key is already enrolled, if any, so that the key can be given to a new admin. If
 * that member stayed active, its organization could later retire it, which would also retire the new admin's key.
 */
export function releaseKey(ctx: MethodContext, publicKey: string): void {
  const identity = ctx.writable('identity')
  const key = memberKeys.get(identity, publicKey)
  if (key === undefined || key.retired) return
  const { organization, name, kind } = key
  const member = members.expect(identity, [organization, name])
  members.set(identity, [organization, name], { ...member, retired: { height: ctx.height, timeMs: ctx.timeMs } })
  if (kind !== 'admin') return
  const record = organizations.expect(identity, organization)
  organizations.set(identity, organization, { ...record, admins: record.admins - 1 })
}
