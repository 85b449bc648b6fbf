import { takeoverStatement } from '../../../protocol/codec/key-statement.ts'
import { quorumOf } from '../../../protocol/types/quorum.ts'
import { announce } from '../../engine/audit.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { keyProblem, memberEntries, memberKeys, members, organizations } from '../../identity/model.ts'
import type { Change } from '../records.ts'
import { isSignedBy, releaseKey } from './possession.ts'
import { type Takeover, takeovers } from './records.ts'

/**
 * Takeovers: a vote gives an organization a new admin, because its admin keys are lost or stolen. Approval freezes the
 * organization's set of keys. After a delay, they are all retired and the new admin takes over.
 */

type TakeoverChange = Extract<Change, { readonly kind: 'replace-admin' | 'keep-admins' }>

/**
 * Maximum number of organizations that can be waiting for a new admin at the same time.
 * @limit organizations. Beyond the limit: `governance/bad-takeover`
 */
const TAKEOVERS_MAX = 32

/**
 * Returns the reason why a takeover cannot be started or cancelled, or `undefined` if it can.
 * @param earlier the organizations affected by earlier takeover changes in the same proposal
 */
export function takeoverProblem(
  ctx: MethodContext,
  change: TakeoverChange,
  earlier: readonly string[],
): string | undefined {
  const { organization } = change
  if (earlier.includes(organization)) return `the proposal changes the admins of ${organization} twice`
  const all = takeovers.get(ctx.state)
  const pending = all.find((it) => it.organization === organization)
  if (change.kind === 'keep-admins') {
    if (pending === undefined) return `no new admin is approved for ${organization}`
    // After the delay, some keys may already be retired, so cancelling could leave the organization without an admin.
    return ctx.timeMs < pending.dueMs ? undefined : `the delay for ${organization} is over`
  }
  const { admin, possession } = change
  const bad = keyProblem(admin.keyType, admin.publicKey)
  if (bad !== undefined) return bad
  if (!isSignedBy(ctx, admin, takeoverStatement(organization, admin), possession))
    return `the key did not sign that it is the new admin ${admin.name} of ${organization}`
  const isFull = pending === undefined && all.length + earlier.length >= TAKEOVERS_MAX
  return isFull ? `${TAKEOVERS_MAX} organizations wait for a new admin` : undefined
}

/** Starts or cancels a takeover. A new approval replaces a pending one and restarts the delay. */
export function applyTakeover(ctx: MethodContext, proposal: number, change: TakeoverChange): void {
  const { organization } = change
  if (change.kind === 'keep-admins') {
    setTakeover(ctx, organization, undefined)
    return
  }
  const { admin, delayMs } = change
  setTakeover(ctx, organization, { organization, admin, proposal, dueMs: ctx.timeMs + delayMs, confirmations: [] })
}

/**
 * Stores or removes a takeover, along with the organization's `frozen` field. While that field is set, the runtime
 * refuses the organization's calls to enroll or rotate keys.
 */
export function setTakeover(ctx: MethodContext, organization: string, takeover: Takeover | undefined): void {
  const all = takeovers.get(ctx.state)
  const others = all.filter((it) => it.organization !== organization)
  if (takeover === undefined && others.length === all.length) return
  takeovers.set(ctx.state, takeover === undefined ? others : [...others, takeover])
  const identity = ctx.writable('identity')
  const { frozen: _, ...record } = organizations.expect(identity, organization)
  const mark = takeover === undefined ? {} : { frozen: { proposal: takeover.proposal, untilMs: takeover.dueMs } }
  organizations.set(identity, organization, { ...record, ...mark })
}

/** Retires members and their keys. Returns the names of the members that were still active. */
export function retireMembers(ctx: MethodContext, organization: string, names: readonly string[]): readonly string[] {
  const identity = ctx.writable('identity')
  const retired: string[] = []
  for (const name of names) {
    const member = members.get(identity, [organization, name])
    if (member === undefined || member.retired !== null) continue
    releaseKey(ctx, member.publicKey)
    memberKeys.set(identity, member.publicKey, { ...memberKeys.expect(identity, member.publicKey), retired: true })
    retired.push(name)
  }
  return retired
}

/**
 * Installs the new admin if no old key remains, and returns whether it did. The organization's record counts its
 * admins, but a method cannot list its other members. So more than f of the organizations that operate a voter must
 * confirm that their replicas found no active member.
 */
export function completeTakeover(ctx: MethodContext, takeover: Takeover, voters: ReadonlySet<string>): boolean {
  const { organization, admin, proposal, confirmations } = takeover
  const identity = ctx.writable('identity')
  const isConfirmed = confirmations.filter((name) => voters.has(name)).length > quorumOf(voters.size).f
  if (!isConfirmed || organizations.expect(identity, organization).admins > 0) return false
  setTakeover(ctx, organization, undefined)
  // If the new admin's key is already enrolled, retire that member instead of failing. A member with the same name is
  // overwritten below. Otherwise an attacker could block the takeover by enrolling the key or the name first.
  releaseKey(ctx, admin.publicKey)
  const at = { height: ctx.height, timeMs: ctx.timeMs }
  for (const { key, value } of memberEntries(organization, { ...admin, kind: 'admin' }, at)) identity.set(key, value)
  organizations.set(identity, organization, { ...organizations.expect(identity, organization), admins: 1 })
  announce(ctx, 'governance/admin-replaced', { organization, proposal, ...admin })
  return true
}
