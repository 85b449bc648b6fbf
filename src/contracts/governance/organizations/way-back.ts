import type { Call } from '../../engine/call.ts'
import type { MethodContext } from '../../engine/contract.ts'
import {
  type ApprovedVersion,
  type Change,
  contractVersions,
  GOVERNANCE,
  type ProposalRecord,
  proposals,
  register,
  type VersionsRecord,
} from '../records.ts'
import { hasRule } from '../versions.ts'
import { takeovers } from './records.ts'

/**
 * From version 2.5.0 on, a takeover and a switch to an older governance version cannot be pending at the same time.
 * Versions before 2.4.0 cannot retire the old keys. Version 2.4.0 would keep votes cast with stolen keys, and would
 * allow a further switch back. The rule applies however far ahead the switch is, because there is no telling when a
 * height will be reached.
 */

const isOlder = (version: string): boolean => !hasRule(version, 'guardsWayBack')

const switchesBack = (change: Change): boolean =>
  change.kind === 'contract' && change.contract === GOVERNANCE && isOlder(change.version)

const takesOver = ({ kind }: Change): boolean => kind === 'replace-admin'

/**
 * Returns the first scheduled switch to a governance version before 2.5.0. Returns `undefined` if there is none, or if
 * the call already runs such a version.
 */
function switchBack(ctx: MethodContext, versions: VersionsRecord | undefined): ApprovedVersion | undefined {
  if (isOlder((ctx as Call).version)) return undefined
  const approved = versions ?? contractVersions.get(ctx.state, GOVERNANCE) ?? []
  return approved.find(({ version, from }) => from > ctx.height && isOlder(version))
}

/**
 * Returns the problem if a proposal would leave both a takeover and a switch back pending. It considers the whole
 * proposal, which may cancel either one.
 * @param versions the approved governance versions after the proposal, if it changes them
 */
export function wayBackProblem(
  ctx: MethodContext,
  changes: readonly Change[],
  versions: VersionsRecord | undefined,
): string | undefined {
  // Check only proposals that contain a takeover or a switch back. Version 2.4.0 may already have approved one of each,
  // and that must not block unrelated proposals.
  if (!changes.some((change) => switchesBack(change) || takesOver(change))) return undefined
  const back = switchBack(ctx, versions)
  if (back === undefined) return undefined
  const waiting = new Set(takeovers.get(ctx.state).map(({ organization }) => organization))
  for (const change of changes) {
    if (change.kind === 'replace-admin') waiting.add(change.organization)
    if (change.kind === 'keep-admins' || change.kind === 'expel') waiting.delete(change.organization)
  }
  const [organization] = waiting
  if (organization === undefined) return undefined
  return `governance ${back.version} could not finish the takeover of ${organization}; a takeover and a switch back cannot both be pending, so wait for the earlier one or cancel it`
}

/** Returns the proposals that can still be voted on. */
export const openProposals = (ctx: MethodContext): readonly ProposalRecord[] =>
  register
    .get(ctx.state)
    .open.filter(({ expiresMs }) => expiresMs >= ctx.timeMs)
    .map(({ id }) => proposals.expect(ctx.state, id))

/**
 * Returns the open takeover proposals that become void when these changes approve a switch back to an older version. If
 * they stayed open, the older version could still enact them. Letting open proposals block the switch instead would
 * give every member a veto.
 */
export function strandedBy(ctx: MethodContext, changes: readonly Change[]): readonly ProposalRecord[] {
  if (!changes.some(switchesBack) || switchBack(ctx, undefined) === undefined) return []
  return openProposals(ctx).filter((proposal) => proposal.changes.some(takesOver))
}
