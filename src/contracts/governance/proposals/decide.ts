import { quorumOf } from '../../../protocol/types/quorum.ts'
import { announce } from '../../engine/audit.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { strandedBy } from '../organizations/way-back.ts'
import {
  type Change,
  candidateList,
  nextKeys,
  type ProposalRecord,
  type ProposalStatus,
  proposals,
  type RegisterRecord,
  type ReplicaRecord,
  register,
  type ViewRecord,
  views,
} from '../records.ts'
import { withNextKeys } from '../views/change-view.ts'
import { applyChanges, changesProblem } from './changes.ts'

/** How long a joining replica's ready statement stays valid, in milliseconds of block time (rule V4). */
export const READY_MS = 60_000

type Context = MethodContext<string, string>

export const newestView = (ctx: Context): ViewRecord => views.expect(ctx.state, register.get(ctx.state).view)

/** Returns the organizations that may vote: those that operate a replica of the newest view. */
export const electorate = (view: ViewRecord): ReadonlySet<string> =>
  new Set(view.replicas.map(({ organization }) => organization))

/** Updates the list of replicas that must prove their keys before open proposals take effect. */
export function setCandidates(ctx: Context, { open }: RegisterRecord, changes: readonly Change[], id?: number): void {
  const ids = new Set(open.map((proposal) => proposal.id))
  const known = candidateList.get(ctx.state)
  const { replicas } = newestView(ctx)
  const added = changes.flatMap((change) => {
    const replica = provingReplica(change, replicas)
    return replica === undefined || id === undefined ? [] : [{ proposal: id, replica }]
  })
  const candidates = [...known.filter(({ proposal }) => ids.has(proposal)), ...added]
  if (candidates.length + known.length > 0) candidateList.set(ctx.state, candidates)
}

/**
 * If a change adds a replica or replaces its key, returns that replica's record with the new key. The replica must
 * prove that it holds this key.
 */
function provingReplica(change: Change, replicas: readonly ReplicaRecord[]): ReplicaRecord | undefined {
  if (change.kind === 'add') return change.replica
  if (change.kind !== 'rotate') return undefined
  const replica = replicas.find(({ id }) => id === change.replica)
  return replica && { ...replica, consensusKey: change.consensusKey }
}

/** Closes a proposal and removes its candidates. */
export function close(ctx: Context, proposal: ProposalRecord): void {
  const known = register.get(ctx.state)
  const next = { ...known, open: known.open.filter(({ id }) => id !== proposal.id) }
  proposals.set(ctx.state, proposal.id, proposal)
  register.set(ctx.state, next)
  setCandidates(ctx, next, [])
}

/** Applies an approved proposal. Returns the status `'void'` if its changes can no longer be applied. */
function enact(ctx: Context, { id, changes }: ProposalRecord, newest: ViewRecord): 'approved' | 'void' {
  const replicas = withNextKeys(newest.replicas, (replica) => nextKeys.get(ctx.state, replica))
  if (changesProblem(ctx, changes, replicas) !== undefined) return 'void'
  applyChanges(ctx, id, changes, { ...newest, replicas })
  // Close the open proposals that these changes have made void. No events are emitted for them, because their number
  // could exceed the limit on events per transaction.
  for (const stranded of strandedBy(ctx, changes)) close(ctx, { ...stranded, status: 'void' })
  return 'approved'
}

/** A proposal's state after a vote. */
export interface Decision {
  readonly status: ProposalStatus
  readonly approvals: number
  readonly rejections: number
  /** Number of approvals required. */
  readonly needed: number
  /**
   * Replicas that have not caught up or not proven their new keys. Even with enough approvals, the proposal waits for
   * them.
   */
  readonly waitsFor: readonly number[]
}

/**
 * Counts the votes and closes the proposal if they are decisive. A proposal with enough approvals stays open until the
 * replicas that it adds or rekeys are ready.
 */
export function decide(ctx: Context, proposal: ProposalRecord): Decision {
  const view = newestView(ctx)
  const voters = electorate(view)
  const { n, votes } = quorumOf(voters.size)
  const approvals = proposal.approvals.filter((name) => voters.has(name)).length
  const rejections = proposal.rejections.filter((name) => voters.has(name)).length
  const waitsFor = notReady(ctx, proposal)
  const counts = { approvals, rejections, needed: votes, waitsFor }
  if (rejections > n - votes) return { ...counts, status: end(ctx, proposal, 'rejected') }
  if (approvals < votes || waitsFor.length > 0) return { ...counts, status: 'open' }
  return { ...counts, status: end(ctx, proposal, enact(ctx, proposal, view)) }
}

function end(ctx: Context, proposal: ProposalRecord, status: ProposalStatus): ProposalStatus {
  close(ctx, { ...proposal, status })
  announce(ctx, 'governance/closed', { proposal: proposal.id, status })
  return status
}

/**
 * Returns the replicas that get a new key from the proposal, but have not recently signed a ready statement with it.
 */
function notReady(ctx: Context, { id, changes }: ProposalRecord): readonly number[] {
  const candidates = candidateList.get(ctx.state)
  const isReady = (key: string): boolean =>
    candidates.some(({ proposal, replica, ready }) => {
      if (proposal !== id || replica.consensusKey !== key || ready === undefined) return false
      return ctx.timeMs - ready.timeMs <= READY_MS
    })
  const waitsFor = changes.flatMap((change) => {
    if (change.kind === 'add') return isReady(change.replica.consensusKey) ? [] : [change.replica.id]
    return change.kind === 'rotate' && !isReady(change.consensusKey) ? [change.replica] : []
  })
  return [...new Set(waitsFor)]
}
