import { observerId } from '../../../protocol/types/observer.ts'
import { Name } from '../../engine/argument-types.ts'
import type { Call } from '../../engine/call.ts'
import type { MethodContext } from '../../engine/contract.ts'
import { explain } from '../../engine/schema.ts'
import { object } from '../../engine/type.ts'
import { PeerId } from '../arguments.ts'
import { type Change, type ReplicaRecord, register, views } from '../records.ts'
import { hasRule } from '../versions.ts'
import { disconnected, type ObserverChange, type ObserverRecord, observerChangeOf, observerList } from './records.ts'

/**
 * Maximum number of observers per network.
 * @limit observers. Beyond the limit: `governance/bad-parameters`
 */
export const OBSERVERS_MAX = 64

const Addition = object({ addObserver: object({ organization: Name, peerId: PeerId }) })
const Removal = object({ removeObserver: object({ peerId: PeerId }) })

const admitsObservers = (ctx: MethodContext): boolean => hasRule((ctx as Call).version, 'admitsObservers')

/** Returns the observer vote in a change, if any. A version without observers refuses it as a settings change. */
export const observerVote = (ctx: MethodContext, change: Change): ObserverChange | undefined =>
  admitsObservers(ctx) ? observerChangeOf(change) : undefined

export const voteProblem = (vote: ObserverChange): string | undefined =>
  explain('addObserver' in vote ? Addition : Removal, vote)

/**
 * Returns why a proposal's observer votes are invalid, or `undefined` if they are valid. They are checked against the
 * outcome of the whole proposal, so one proposal can remove a voter and add it as an observer.
 * @param voters the view's replicas after the proposal
 */
export function observersProblem(
  ctx: MethodContext,
  changes: readonly Change[],
  voters: readonly ReplicaRecord[],
): string | undefined {
  const votes = changes.flatMap((change) => observerVote(ctx, change) ?? [])
  if (votes.length === 0) return undefined
  const before = observerList.get(ctx.state)
  const named = new Set<string>()
  for (const vote of votes) {
    const { peerId } = 'addObserver' in vote ? vote.addObserver : vote.removeObserver
    if (named.has(peerId)) return `the proposal names ${peerId} twice`
    named.add(peerId)
    const voter = voters.find((replica) => replica.peerId === peerId)
    if (voter !== undefined) return `${peerId} votes as replica ${voter.id}; remove that replica in the same proposal`
    const isObserver = before.some((observer) => observer.peerId === peerId)
    if ('addObserver' in vote && isObserver) return `${peerId} is already an observer`
    if ('removeObserver' in vote && !isObserver && !isServedFormerVoter(ctx, peerId))
      return `${peerId} is neither an observer nor a former voter that may still connect`
  }
  const after = changedObservers(before, changes, 0)
  if (after.length > OBSERVERS_MAX) return `a network has at most ${OBSERVERS_MAX} observers`
  const numbers = new Set(after.map(({ peerId }) => observerId(peerId)))
  return numbers.size < after.length ? 'two observers would have the same number; create new keys' : undefined
}

function isServedFormerVoter(ctx: MethodContext, peerId: string): boolean {
  if (disconnected.has(ctx.state, peerId)) return false
  for (let id = register.get(ctx.state).view; id >= 0; id--) {
    if (views.get(ctx.state, id)?.replicas.some((replica) => replica.peerId === peerId) === true) return true
  }
  return false
}

/**
 * Returns the observers after the changes. An observer is also removed when it is promoted to a voter, or when its
 * organization is expelled.
 */
function changedObservers(
  before: readonly ObserverRecord[],
  changes: readonly Change[],
  proposal: number,
): readonly ObserverRecord[] {
  let list = before
  for (const change of changes) {
    const vote = observerChangeOf(change)
    if (vote !== undefined && 'addObserver' in vote) list = [...list, { ...vote.addObserver, proposal }]
    else if (vote !== undefined) list = list.filter(({ peerId }) => peerId !== vote.removeObserver.peerId)
    else if (change.kind === 'add') list = list.filter(({ peerId }) => peerId !== change.replica.peerId)
    else if (change.kind === 'expel') list = list.filter(({ organization }) => organization !== change.organization)
  }
  return list
}

/** Applies an approved proposal's effects on observers. The proposal must have passed `observersProblem`. */
export function applyToObservers(ctx: MethodContext, proposal: number, changes: readonly Change[]): void {
  if (!admitsObservers(ctx)) return
  const before = observerList.get(ctx.state)
  const after = changedObservers(before, changes, proposal)
  if (after !== before && before.length + after.length > 0) observerList.set(ctx.state, after)
  const readmit = (peerId: string): void => {
    if (disconnected.has(ctx.state, peerId)) disconnected.delete(ctx.state, peerId)
  }
  for (const change of changes) {
    if (change.kind === 'add') readmit(change.replica.peerId)
    const vote = observerChangeOf(change)
    if (vote === undefined) continue
    if ('addObserver' in vote) readmit(vote.addObserver.peerId)
    else disconnected.set(ctx.state, vote.removeObserver.peerId, { proposal })
  }
}
