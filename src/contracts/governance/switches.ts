import type { Height } from '../../protocol/types/index.js'
import type { Call } from '../engine/call.js'
import type { MethodContext } from '../engine/contract.js'
import { compareVersions } from '../engine/next-version.js'
import { type ApprovedVersion, type Change, contractVersions, type VersionsRecord } from './records.js'
import { deployments } from './v2-4/records.js'

/** Changes that switch a contract to another version, or cancel that. */

type SwitchChange = Extract<Change, { readonly kind: 'contract' | 'cancel-switch' }>

/**
 * Approved versions per contract.
 * @limit versions: `governance/bad-version`
 */
export const VERSIONS_MAX = 64

/**
 * A replica votes for an instance only after it has executed the one a window below, so from this height on all
 * replicas know a change. No vote can undo what starts below it.
 */
export const firstHeight = (ctx: MethodContext): Height => ctx.height + ctx.parameters.window + 1

/**
 * Returns the versions that stay before a new switch, from version 2.4.0 on. It replaces those that would start at its
 * height or later, and postpones a last one to the same code. An earlier switch to other code stays, so that votes can
 * still plan several steps.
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

/** Returns the versions after a change. The steps of one proposal do not replace each other. */
function switched(ctx: MethodContext, known: VersionsRecord, proposal: number, change: SwitchChange): VersionsRecord {
  const earliest = firstHeight(ctx)
  if (change.kind === 'cancel-switch') return known.filter(({ from }) => from < earliest)
  const next = { version: change.version, code: change.code, from: Math.max(change.from, earliest), proposal }
  const replaces = compareVersions((ctx as Call).version, '2.4.0') >= 0 && known.at(-1)?.proposal !== proposal
  return [...(replaces ? versionsBefore(known, next, earliest) : known), next]
}

/** Stands for the proposal that is being checked, which may have no id yet. */
const CHECKED = -1

/**
 * Does not check whether the release of this replica has the version. Releases can be installed before or after the
 * vote.
 * @param soFar effect of the earlier changes of the proposal, to which this one is added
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
