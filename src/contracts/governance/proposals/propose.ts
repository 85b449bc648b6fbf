import { Time } from '../../engine/argument-types.ts'
import { announce } from '../../engine/audit.ts'
import { defineMethod, type MethodContext } from '../../engine/contract.ts'
import { object, Type } from '../../engine/type.ts'
import { when } from '../../engine/version-table.ts'
import { CHANGES_MAX, changeArgument } from '../arguments.ts'
import {
  asJson,
  type Change,
  candidateList,
  type ProposalRecord,
  proposals,
  type RegisterRecord,
  register,
} from '../records.ts'
import type { Rules } from '../versions.ts'
import { CHANGE_REFUSALS, changesProblem, readParameters } from './changes.ts'
import { electorate, newestView, setCandidates } from './decide.ts'

/**
 * Maximum number of open proposals per organization.
 * @limit proposals. Beyond the limit: `governance/too-many-open`
 */
export const OPEN_PROPOSALS_PER_ORGANIZATION_MAX = 4
/**
 * Maximum total number of open proposals from organizations that operate no replica. The limit keeps them from crowding
 * out the voters.
 * @limit proposals. Beyond the limit: `governance/too-many-open`
 */
export const OPEN_PROPOSALS_OF_OTHERS_MAX = 16
/**
 * Maximum number of replicas that one organization's open proposals may add or rekey.
 * @limit replicas. Beyond the limit: `governance/too-many-open`
 */
export const CANDIDATES_PER_ORGANIZATION_MAX = 8
/**
 * Maximum number of replicas that all open proposals together may add or rekey.
 *
 * Their records must fit in a single state value.
 * @limit replicas. Beyond the limit: `governance/too-many-open`
 */
export const CANDIDATES_MAX = 96
/**
 * Longest time for which a proposal can stay open.
 * @limit ms. Beyond the limit: `governance/bad-expiry`
 */
export const PROPOSAL_DURATION_MAX_MS = 90 * 24 * 3_600_000

type Context = MethodContext<string, string>

export const propose = (rules: Rules) =>
  defineMethod({
    summary:
      'Proposes changes to replicas, organizations, proposal bounds, or contract settings and versions. They are applied atomically.',
    args: object({
      title: Type.String({ minLength: 1, maxLength: 200 }),
      changes: Type.Array(changeArgument(rules), { minItems: 1, maxItems: CHANGES_MAX }),
      expiresMs: Time,
    }),
    roles: 'any',
    kinds: ['admin'],
    signed: true,
    events: ['governance/proposed'],
    refusals: [
      ...CHANGE_REFUSALS,
      'governance/bad-expiry',
      'governance/too-many-open',
      ...when(rules.deploysAndTakesOver, 'governance/bad-deployment', 'governance/bad-takeover'),
    ],
    handler(ctx, { title, changes: given, expiresMs }) {
      const { organization } = ctx.caller
      if (expiresMs <= ctx.timeMs || expiresMs > ctx.timeMs + PROPOSAL_DURATION_MAX_MS) {
        return ctx.refuse('governance/bad-expiry', `it must end after the block time ${ctx.timeMs}, within 90 days`)
      }
      const known = register.get(ctx.state)
      const open = known.open.filter((proposal) => proposal.expiresMs >= ctx.timeMs)
      const full = roomProblem(ctx, open, given.filter(({ kind }) => kind === 'add' || kind === 'rotate').length)
      if (full !== undefined) return ctx.refuse('governance/too-many-open', full)
      let { replicas } = known
      const changes: Change[] = given.map((change): Change => {
        if (change.kind === 'parameters') {
          const read = readParameters(change.values)
          return 'code' in read ? ctx.refuse(read.code, read.detail) : { ...change, values: read.values }
        }
        if (change.kind !== 'add') return change
        const { kind, ...replica } = change
        replicas += 1
        return { kind, replica: { id: replicas - 1, ...replica } }
      })
      const problem = changesProblem(ctx, changes, newestView(ctx).replicas)
      if (problem !== undefined) return ctx.refuse(problem.code, problem.detail)
      const id = known.proposals
      const proposed = { height: ctx.height, timeMs: ctx.timeMs }
      const proposal: ProposalRecord = {
        id,
        title,
        organization,
        changes,
        expiresMs,
        proposed,
        approvals: [],
        rejections: [],
        status: 'open',
      }
      proposals.set(ctx.state, id, proposal)
      const next = { ...known, proposals: id + 1, replicas, open: [...open, { id, organization, expiresMs }] }
      register.set(ctx.state, next)
      setCandidates(ctx, next, changes, id)
      const added = changes.flatMap((change) => (change.kind === 'add' ? [change.replica.id] : []))
      announce(ctx, 'governance/proposed', { proposal: id, organization, title, changes: asJson(changes), expiresMs })
      return { proposal: id, replicas: added }
    },
  })

/**
 * Returns the reason why the caller cannot open another proposal, or `undefined` if it can.
 * @param added the number of replicas that the proposal would add or rekey
 */
function roomProblem(ctx: Context, open: RegisterRecord['open'], added: number): string | undefined {
  const { organization } = ctx.caller
  const voters = electorate(newestView(ctx))
  const own = open.filter((proposal) => proposal.organization === organization)
  if (own.length >= OPEN_PROPOSALS_PER_ORGANIZATION_MAX) return `${own.length} proposals of ${organization} are open`
  const others = open.filter((proposal) => !voters.has(proposal.organization))
  if (!voters.has(organization) && others.length >= OPEN_PROPOSALS_OF_OTHERS_MAX) {
    return `${others.length} proposals of organizations without a replica are open`
  }
  const candidates = candidateList.get(ctx.state)
  const ofOpen = (list: RegisterRecord['open']): number =>
    candidates.filter(({ proposal }) => list.some(({ id }) => id === proposal)).length
  const [ownCandidates, all] = [ofOpen(own), ofOpen(open)]
  if (ownCandidates + added <= CANDIDATES_PER_ORGANIZATION_MAX && all + added <= CANDIDATES_MAX) return undefined
  return `${added} more replicas cannot be proposed; there are ${ownCandidates} of ${organization} and ${all} of all organizations`
}
