import { utf8 } from '../../../base/bytes.ts'
import type { ProposalBounds } from '../../../protocol/types/index.ts'
import { parseArguments } from '../../engine/arguments.ts'
import { announce } from '../../engine/audit.ts'
import type { Json, MethodContext } from '../../engine/contract.ts'
import {
  keyProblem,
  memberKeys,
  type OrganizationRecord,
  organizationEntries,
  organizations,
} from '../../identity/model.ts'
import { applyDeployment, deployProblem } from '../code/deploy.ts'
import { applySwitch, firstHeight, switchProblem } from '../code/switches.ts'
import { applyToObservers, observersProblem, observerVote, voteProblem } from '../observers/votes.ts'
import { isPossessed, releaseKey } from '../organizations/possession.ts'
import { applyTakeover, setTakeover, takeoverProblem } from '../organizations/takeover.ts'
import { wayBackProblem } from '../organizations/way-back.ts'
import {
  asJson,
  type Change,
  contractSettings,
  GOVERNANCE,
  nextKeys,
  type ParametersRecord,
  type ReplicaRecord,
  register,
  usedKeys,
  type VersionsRecord,
  VIEW_EVENT,
  type ViewRecord,
  views,
} from '../records.ts'
import { changedBounds, changedReplicas, nextView } from '../views/change-view.ts'

/** The refusals that changes can cause in every version. */
export const CHANGE_REFUSALS = [
  'governance/bad-key',
  'governance/key-used',
  'governance/unknown-organization',
  'governance/organization-known',
  'governance/runs-a-replica',
  'governance/no-view',
  'governance/bad-parameters',
  'governance/bad-version',
] as const

type ChangeRefusal = (typeof CHANGE_REFUSALS)[number] | 'governance/bad-deployment' | 'governance/bad-takeover'

export interface ChangeProblem {
  readonly code: ChangeRefusal
  readonly detail: string
}

type Context = MethodContext<string, string>
type Of<K extends Change['kind']> = Extract<Change, { readonly kind: K }>

/** The combined effect of the changes checked so far in one proposal. */
interface SoFar {
  readonly organizations: Map<string, 'admitted' | 'expelled'>
  /** The admin keys of the organizations being admitted. */
  readonly keys: Set<string>
  /** The resulting version schedule of each contract whose schedule changes. */
  readonly versions: Map<string, VersionsRecord>
  /** Names under which code is deployed or retired. */
  readonly deployed: string[]
  /** Organizations for which a takeover is started or cancelled. */
  readonly takenOver: string[]
}

const problem = (code: ChangeRefusal, detail: string): ChangeProblem => ({ code, detail })

/**
 * Returns the first reason why the changes of a proposal cannot be applied together in the current state, or
 * `undefined` if they can.
 */
export function changesProblem(
  ctx: Context,
  changes: readonly Change[],
  replicas: readonly ReplicaRecord[],
): ChangeProblem | undefined {
  const soFar: SoFar = { organizations: new Map(), keys: new Set(), versions: new Map(), deployed: [], takenOver: [] }
  for (const change of changes) {
    const found = changeProblem(ctx, change, soFar)
    if (found !== undefined) return found
  }
  const stranded = wayBackProblem(ctx, changes, soFar.versions.get(GOVERNANCE))
  if (stranded !== undefined) return problem('governance/bad-takeover', stranded)
  const outcome = changedReplicas(replicas, changes)
  if ('problem' in outcome) return problem('governance/no-view', outcome.problem)
  const ofObservers = observersProblem(ctx, changes, outcome.replicas)
  if (ofObservers !== undefined) return problem('governance/bad-parameters', ofObservers)
  const left = outcome.replicas.find(({ organization }) => soFar.organizations.get(organization) === 'expelled')
  if (left === undefined) return undefined
  return problem(
    'governance/runs-a-replica',
    `${left.organization} still operates replica ${left.id}; remove the replica in the same proposal`,
  )
}

function changeProblem(ctx: Context, change: Change, soFar: SoFar): ChangeProblem | undefined {
  switch (change.kind) {
    case 'add':
      if (!isOrganization(ctx, change.replica.organization, soFar)) {
        return unknownOrganization(change.replica.organization)
      }
      return consensusKeyProblem(ctx, change.replica.consensusKey)
    case 'rotate':
      return consensusKeyProblem(ctx, change.consensusKey)
    case 'remove':
    case 'bounds':
      return undefined
    case 'admit':
      return admitProblem(ctx, change, soFar)
    case 'expel':
      if (!isOrganization(ctx, change.organization, soFar)) return unknownOrganization(change.organization)
      soFar.organizations.set(change.organization, 'expelled')
      return undefined
    case 'roles':
      if (!isOrganization(ctx, change.organization, soFar)) return unknownOrganization(change.organization)
      return undefined
    case 'parameters': {
      const vote = observerVote(ctx, change)
      const found = vote === undefined ? ctx.parameterProblem(change.contract, change.values) : voteProblem(vote)
      if (found !== undefined) return problem('governance/bad-parameters', found)
      if (vote === undefined || !('addObserver' in vote)) return undefined
      const { organization } = vote.addObserver
      return isOrganization(ctx, organization, soFar) ? undefined : unknownOrganization(organization)
    }
    case 'contract':
    case 'cancel-switch': {
      const detail = switchProblem(ctx, change, soFar)
      return detail === undefined ? undefined : problem('governance/bad-version', detail)
    }
    case 'replace-admin':
    case 'keep-admins': {
      // Treat an organization that this same proposal admits as unknown. That organization has no record yet, and needs
      // no replacement admin.
      if (!isOrganization(ctx, change.organization, soFar) || soFar.organizations.has(change.organization))
        return unknownOrganization(change.organization)
      const detail = takeoverProblem(ctx, change, soFar.takenOver)
      soFar.takenOver.push(change.organization)
      return detail === undefined ? undefined : problem('governance/bad-takeover', detail)
    }
    case 'code':
    case 'retire': {
      const detail = deployProblem(ctx, change, [...soFar.deployed, ...soFar.versions.keys()])
      soFar.deployed.push(change.contract)
      return detail === undefined ? undefined : problem('governance/bad-deployment', detail)
    }
  }
}

const unknownOrganization = (id: string): ChangeProblem =>
  problem('governance/unknown-organization', `${id} is not in organizations`)

function isOrganization(ctx: Context, id: string, soFar: SoFar): boolean {
  const here = soFar.organizations.get(id)
  if (here !== undefined) return here === 'admitted'
  const record = organizations.get(ctx.other('identity'), id)
  return record !== undefined && record.ended === undefined
}

function consensusKeyProblem(ctx: Context, key: string): ChangeProblem | undefined {
  const bad = keyProblem('ed25519', key)
  if (bad !== undefined) return problem('governance/bad-key', bad)
  if (!usedKeys.has(ctx.state, key)) return undefined
  return problem('governance/key-used', 'a consensus key cannot be used twice')
}

function admitProblem(ctx: Context, change: Of<'admit'>, soFar: SoFar): ChangeProblem | undefined {
  const { organization, admin } = change
  const { organizations: changed, keys } = soFar
  const identity = ctx.other('identity')
  if (changed.has(organization) || organizations.has(identity, organization)) {
    return problem('governance/organization-known', `${organization} is or was an organization`)
  }
  const bad = keyProblem(admin.keyType, admin.publicKey)
  if (bad !== undefined) return problem('governance/bad-key', bad)
  const isClaimed = change.possession !== undefined
  if (isClaimed && !isPossessed(ctx, change))
    return problem('governance/bad-key', `the key did not sign its admission for ${organization}`)
  if (keys.has(admin.publicKey) || (!isClaimed && memberKeys.has(identity, admin.publicKey))) {
    return problem('governance/key-used', `the key of ${admin.name} is or was enrolled`)
  }
  changed.set(organization, 'admitted')
  keys.add(admin.publicKey)
  return undefined
}

/**
 * Applies approved changes. They must have passed `changesProblem`.
 * @param newest newest view, with the keys that were announced for the next one
 */
export function applyChanges(ctx: Context, proposal: number, changes: readonly Change[], newest: ViewRecord): void {
  for (const change of changes) applyChange(ctx, proposal, change)
  applyToObservers(ctx, proposal, changes)
  const bounds = changedBounds(newest.bounds, changes)
  const concernsReplicas = changes.some(({ kind }) => kind === 'add' || kind === 'remove' || kind === 'rotate')
  const outcome = changedReplicas(newest.replicas, changes)
  if ('replicas' in outcome && (concernsReplicas || !isSame(bounds, newest.bounds))) {
    enterView(ctx, newest, { replicas: outcome.replicas, bounds })
  }
}

const isSame = (a: ProposalBounds, b: ProposalBounds): boolean =>
  a.transactionsMax === b.transactionsMax && a.bytesMax === b.bytesMax && a.costMax === b.costMax

function applyChange(ctx: Context, proposal: number, change: Change): void {
  const at = { height: ctx.height, timeMs: ctx.timeMs }
  switch (change.kind) {
    case 'admit': {
      const { organization: id, name, roles, admin } = change
      if (change.possession !== undefined) releaseKey(ctx, admin.publicKey)
      const members = [{ ...admin, kind: 'admin' as const }]
      const identity = ctx.writable('identity')
      for (const { key, value } of organizationEntries({ id, name, roles, members }, at)) identity.set(key, value)
      return
    }
    case 'expel':
      setTakeover(ctx, change.organization, undefined)
      changeOrganization(ctx, change.organization, { ended: at })
      return
    case 'roles':
      changeOrganization(ctx, change.organization, { roles: change.roles })
      return
    case 'parameters': {
      if (observerVote(ctx, change) !== undefined) return
      const record: ParametersRecord = { values: change.values, proposal, set: at }
      contractSettings.set(ctx.state, change.contract, record)
      return
    }
    case 'contract':
    case 'cancel-switch':
      applySwitch(ctx, proposal, change)
      return
    case 'replace-admin':
    case 'keep-admins':
      applyTakeover(ctx, proposal, change)
      return
    case 'code':
    case 'retire':
      applyDeployment(ctx, proposal, change)
      return
    default:
      return
  }
}

function changeOrganization(ctx: Context, id: string, changes: Partial<OrganizationRecord>): void {
  const identity = ctx.writable('identity')
  const record = organizations.get(identity, id)
  if (record !== undefined) organizations.set(identity, id, { ...record, ...changes })
}

/** Creates the next view. */
function enterView(ctx: Context, newest: ViewRecord, next: Pick<ViewRecord, 'replicas' | 'bounds'>): void {
  const view = nextView(newest, firstHeight(ctx), next)
  views.set(ctx.state, view.id, view)
  register.set(ctx.state, { ...register.get(ctx.state), view: view.id })
  for (const { id, consensusKey } of view.replicas) {
    if (!usedKeys.has(ctx.state, consensusKey)) usedKeys.set(ctx.state, consensusKey, { replica: id })
  }
  for (const { id } of newest.replicas) {
    if (nextKeys.has(ctx.state, id)) nextKeys.delete(ctx.state, id)
  }
  announce(ctx, VIEW_EVENT, asJson(view))
}

/**
 * Parses the settings in a proposal. They are passed as a JSON string, because their schema belongs to another
 * contract.
 */
export function readParameters(text: string): { readonly values: Json } | ChangeProblem {
  const parsed = parseArguments(utf8(text))
  if ('value' in parsed) return { values: parsed.value as Json }
  return problem('governance/bad-parameters', parsed.problem.replace('the arguments', 'the settings'))
}
