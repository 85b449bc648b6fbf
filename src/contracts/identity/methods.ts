import type { KeyType } from '../../protocol/types/index.ts'
import { Name, PublicKey } from '../engine/argument-types.ts'
import { announce } from '../engine/audit.ts'
import { defineMethod, type MethodContext } from '../engine/contract.ts'
import { AllowedCalls, EVERY_CALL, storedRights } from '../engine/rights.ts'
import { object, Type } from '../engine/type.ts'
import { when } from '../engine/version-table.ts'
import { memberEntries } from './entries.ts'
import { keyProblem } from './keys.ts'
import { memberKeys, members, organizations } from './records.ts'
import type { Rules } from './versions.ts'

export const enroll = (rules: Rules) =>
  defineMethod({
    summary:
      "Enrolls a new member with a key in the caller's organization. `allow` limits its calls. Names and keys cannot be reused.",
    args: object({
      name: Name,
      ...PublicKey,
      kind: Type.Union([Type.Literal('admin'), Type.Literal('operator'), Type.Literal('client')]),
      allow: Type.Optional(AllowedCalls),
    }),
    roles: 'any',
    kinds: ['admin'],
    signed: true,
    events: ['identity/enrolled'],
    refusals: [
      'identity/bad-key',
      'identity/key-taken',
      'identity/name-taken',
      ...when(rules.limitsMembers, 'identity/admin-unlimited'),
    ],
    handler(ctx, { name, keyType, publicKey, kind, ...given }) {
      const { organization, member: by } = ctx.caller
      const allow = storedRights(given.allow)
      if (kind === 'admin' && allow !== undefined)
        return ctx.refuse('identity/admin-unlimited', `${name} would be an admin`)
      refuseUnfitKey(ctx, keyType, publicKey)
      members.needFree(ctx, [organization, name], 'identity/name-taken')
      const enrolled = { height: ctx.height, timeMs: ctx.timeMs }
      for (const entry of memberEntries(organization, { name, kind, keyType, publicKey }, enrolled, allow)) {
        ctx.state.set(entry.key, entry.value)
      }
      if (kind === 'admin') countAdmins(ctx, organization, 1)
      announce(ctx, 'identity/enrolled', { organization, name, kind, keyType, publicKey, by, ...(allow && { allow }) })
      return { organization, name }
    },
  })

export const retire = defineMethod({
  summary: "Permanently retires a member of the caller's organization. The last admin cannot be retired.",
  args: object({ name: Name }),
  roles: 'any',
  kinds: ['admin'],
  signed: true,
  events: ['identity/retired'],
  refusals: ['identity/unknown-member', 'identity/already-retired', 'identity/last-admin'],
  handler(ctx, { name }) {
    const { organization } = ctx.caller
    const member = members.need(ctx, [organization, name], 'identity/unknown-member')
    if (member.retired !== null) {
      return ctx.refuse('identity/already-retired', `${name} was retired at height ${member.retired.height}`)
    }
    if (member.kind === 'admin') {
      const record = organizations.expect(ctx.state, organization)
      if (record.admins <= 1) return ctx.refuse('identity/last-admin', `${name} is the last admin of ${organization}`)
      countAdmins(ctx, organization, -1)
    }
    const key = memberKeys.expect(ctx.state, member.publicKey)
    memberKeys.set(ctx.state, member.publicKey, { ...key, retired: true })
    members.set(ctx.state, [organization, name], {
      ...member,
      retired: { height: ctx.height, timeMs: ctx.timeMs },
    })
    announce(ctx, 'identity/retired', { organization, name, by: ctx.caller.member })
    return { organization, name }
  },
})

export const rotate = defineMethod({
  summary:
    "Replaces a member's key. Admins can do this for anyone in their organization, other members only for themselves. The old key is retired permanently.",
  args: object({ name: Name, ...PublicKey }),
  roles: 'any',
  signed: true,
  events: ['identity/key-rotated'],
  refusals: [
    'identity/bad-key',
    'identity/key-taken',
    'identity/unknown-member',
    'identity/already-retired',
    'identity/not-yourself',
  ],
  handler(ctx, { name, keyType, publicKey }) {
    const { organization, member: by, kind } = ctx.caller
    if (kind !== 'admin' && by !== name) {
      return ctx.refuse(
        'identity/not-yourself',
        `${by} is not an admin of ${organization} and can replace only its own key`,
      )
    }
    const member = members.need(ctx, [organization, name], 'identity/unknown-member')
    if (member.retired !== null) {
      return ctx.refuse('identity/already-retired', `${name} was retired at height ${member.retired.height}`)
    }
    refuseUnfitKey(ctx, keyType, publicKey)
    const old = memberKeys.expect(ctx.state, member.publicKey)
    memberKeys.set(ctx.state, member.publicKey, { ...old, retired: true })
    memberKeys.set(ctx.state, publicKey, { ...old, keyType })
    members.set(ctx.state, [organization, name], { ...member, keyType, publicKey })
    announce(ctx, 'identity/key-rotated', { organization, name, keyType, publicKey, replaced: member.publicKey, by })
    return { organization, name }
  },
})

export const limit = defineMethod({
  summary:
    "Replaces the calls that a member of the caller's organization may make. Each entry of `allow` is `CONTRACT.METHOD`, `CONTRACT.*`, or `*` for every call. An empty list makes the member read-only. An admin cannot be limited.",
  args: object({ name: Name, allow: AllowedCalls }),
  roles: 'any',
  kinds: ['admin'],
  signed: true,
  events: ['identity/limited'],
  refusals: ['identity/unknown-member', 'identity/already-retired', 'identity/admin-unlimited'],
  handler(ctx, { name, ...given }) {
    const { organization, member: by } = ctx.caller
    const { allow: previous = [EVERY_CALL], ...member } = members.need(
      ctx,
      [organization, name],
      'identity/unknown-member',
    )
    if (member.retired !== null) {
      return ctx.refuse('identity/already-retired', `${name} was retired at height ${member.retired.height}`)
    }
    if (member.kind === 'admin') return ctx.refuse('identity/admin-unlimited', `${name} is an admin`)
    const allow = storedRights(given.allow)
    const { allow: _previous, ...key } = memberKeys.expect(ctx.state, member.publicKey)
    memberKeys.set(ctx.state, member.publicKey, { ...key, ...(allow && { allow }) })
    members.set(ctx.state, [organization, name], { ...member, ...(allow && { allow }) })
    const result = { organization, name, allow: allow ?? [EVERY_CALL] }
    announce(ctx, 'identity/limited', { ...result, previous, by })
    return result
  },
})

/** Refuses invalid keys and keys that were enrolled before, even if they have since been retired. */
function refuseUnfitKey(
  ctx: MethodContext<'identity/bad-key' | 'identity/key-taken', string>,
  keyType: KeyType,
  publicKey: string,
): void {
  const problem = keyProblem(keyType, publicKey)
  if (problem !== undefined) ctx.refuse('identity/bad-key', problem)
  memberKeys.needFree(ctx, publicKey, 'identity/key-taken')
}

function countAdmins(ctx: MethodContext<string, string>, organization: string, more: number): void {
  const record = organizations.expect(ctx.state, organization)
  organizations.set(ctx.state, organization, { ...record, admins: record.admins + more })
}
