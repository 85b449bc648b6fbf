import type { Height } from '../../../protocol/types/index.ts'
import type { Call } from '../../engine/call.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { type ApprovedVersion, type Change, contractVersions, type VersionsRecord } from '../records.ts'
import { hasRule } from '../versions.ts'
import { deployments } from './records.ts'

/** Changes that schedule a contract's switch to another version, or cancel one. */

type SwitchChange = Extract<Change, { readonly kind: 'contract' | 'cancel-switch' }>

/**
 * Maximum number of approved versions per contract.
 * @limit versions. Beyond the limit: `governance/bad-version`
 */
export const VERSIONS_MAX = 64

/**
 * Returns the earliest height at which a change approved in this block can take effect. A replica votes on a height
 * only after executing the block one window below it, so from this height on, every voter has seen the change. A
 * proposal cannot cancel a change that starts below this height.
 */
export const firstHeight = (ctx: MethodContext): Height => ctx.height + ctx.parameters.window + 1

/**
 * Returns the approved versions that remain when a new switch is added. This is the rule `replacesSwitches`.
 *
 * The new switch replaces any that would start at its height or later. It also replaces the switch just before it, if
 * that one is to the same version and code and can still be cancelled. This is how a vote postpones a switch. An
 * earlier switch to different code stays, so that votes can schedule several steps.
 */
export function versionsBefore(
  known: VersionsRecord,
  next: Omit<ApprovedVersion, 'proposal'>,
  earliest: Height,
): VersionsRecord {
  const earlier = known.filter(({ from }) => from < next.from)
  const last = earlier.at(-1)
  const isPostponed = last?.version === next.version && last.code === next.code && last.from >= earliest
  return isPostponed ? earlier.slice(0, -1) : earlier
}

/** Returns a contract's approved versions after a change. Switches within one proposal do not replace each other. */
function switched(ctx: MethodContext, known: VersionsRecord, proposal: number, change: SwitchChange): VersionsRecord {
  const earliest = firstHeight(ctx)
  if (change.kind === 'cancel-switch') return known.filter(({ from }) => from < earliest)
  const next = { version: change.version, code: change.code, from: Math.max(change.from, earliest), proposal }
  const replaces = hasRule((ctx as Call).version, 'replacesSwitches') && known.at(-1)?.proposal !== proposal
  return [...(replaces ? versionsBefore(known, next, earliest) : known), next]
}

/** Placeholder id for the proposal being checked, which may not have an id yet. */
const CHECKED = -1

/**
 * Returns the reason why a switch is invalid, or `undefined`. It does not check whether this replica's release has the
 * version, because releases can be installed before or after the vote.
 * @param soFar the effect of the proposal's earlier changes. This change is added to it
 */
export function switchProblem(
  ctx: MethodContext,
  change: SwitchChange,
  soFar: { readonly versions: Map<string, VersionsRecord>; readonly deployed: readonly string[] },
): string | undefined {
  const { contract } = change
  if (soFar.deployed.includes(contract) || deployments.has(ctx.state, contract))
    return `the name ${contract} belongs to deployed code`
  const known = soFar.versions.get(contract) ?? contractVersions.get(ctx.state, contract) ?? []
  const after = switched(ctx, known, CHECKED, change)
  soFar.versions.set(contract, after)
  if (change.kind === 'cancel-switch')
    return after.length < known.length ? undefined : `no switch of ${contract} is more than a window ahead`
  if (after.length > VERSIONS_MAX) return `${contract} already has ${VERSIONS_MAX} versions`
  const [next = 0, last = 0] = after.map(({ from }) => from).reverse()
  return next > last ? undefined : `another version of ${contract} already starts at height ${last}`
}

export function applySwitch(ctx: MethodContext, proposal: number, change: SwitchChange): void {
  const { contract } = change
  const after = switched(ctx, contractVersions.get(ctx.state, contract) ?? [], proposal, change)
  if (after.length === 0) contractVersions.delete(ctx.state, contract)
  else contractVersions.set(ctx.state, contract, after)
}
