import type { Abstention, Height, LostBounds, Regency } from '../protocol/types/index.js'
import type { Effect, Input } from './interface.js'
import { baseOf, type CoreState } from './state/index.js'

/**
 * Whether a replica must abstain, and until when. After a crash, it may have voted in the regency of its log (rule D3).
 * After the loss of its disk, it may have voted anywhere (rule T2). In both cases it asks the others for their heights,
 * and votes again above all its possible earlier votes. The conditions are evaluated for each vote, because a crash can
 * take back a final height that was only in memory.
 */

/** Time to wait for more than a quorum of answers, so that a false one can be left out, ms. */
const ANSWERS_MS = 2_000
/** A member may have lost its disk if it abstains for one of these reasons. */
const FORGETFUL: readonly (Abstention | undefined)[] = ['lost', 'following', 'twin']

/**
 * Returns whether this replica has reached a height of this view that is more than two windows above another. A
 * certificate without its blocks is not enough, because a status reports only executed heights.
 */
function isBeyond(state: CoreState, height: Height, reached: Height = state.heights.executedFinal): boolean {
  return state.heights.certificate !== undefined && reached > height + 2 * state.options.window
}

/** Returns whether the replica may have forgotten WRITEs of a regency above a height that it has reached (rule D3). */
export function isBarred(state: CoreState, regency: Regency, reached?: Height): boolean {
  const { barredIn, barHeight } = state.abstaining
  const isFreed = barHeight !== undefined && isBeyond(state, barHeight, reached)
  return barredIn !== undefined && regency <= barredIn && !isFreed
}

/** Returns why this replica abstains in a regency, or nothing if it votes. */
export function abstentionIn(state: CoreState, regency: Regency): Abstention | undefined {
  const { asking, changedIn, lost, twin } = state.abstaining
  if (!state.options.votes) return 'following'
  if (twin) return 'twin'
  if (lost !== undefined) {
    const { bounds } = lost
    const isFree =
      bounds !== undefined &&
      bounds.view === state.options.view.id &&
      regency >= bounds.regency &&
      isBeyond(state, bounds.height)
    if (!isFree) return 'lost'
  }
  if (changedIn === regency || isBarred(state, regency)) return 'barred'
  return asking === undefined ? undefined : 'asking'
}

export const abstentionOf = (state: CoreState): Abstention | undefined => abstentionIn(state, state.regency.number)

/** Returns whether this replica votes and proposes in the current regency. */
export const mayVote = (state: CoreState): boolean => abstentionOf(state) === undefined

/** Returns whether a replica with a lost disk abstains only because the current regency is lower than G (rule T2). */
export function needsRegency(state: CoreState): boolean {
  const bounds = state.abstaining.lost?.bounds
  if (bounds === undefined || abstentionOf(state) !== 'lost' || bounds.view !== state.options.view.id) return false
  return state.regency.number < bounds.regency && isBeyond(state, bounds.height)
}

/**
 * Returns whether this replica may send STOPDATA for a regency. Its locks must be complete, and no earlier promise may
 * contradict.
 */
export function mayPromise(state: CoreState, regency: Regency): boolean {
  const { asking, barredIn, lost, twin } = state.abstaining
  if (!state.options.votes || twin || asking !== undefined) return false
  if (barredIn !== undefined && regency <= barredIn) return false
  // After an orderly stop, it may have accepted in this regency. In that case it had already sent its STOPDATA for the
  // regency, which stays valid.
  for (const { ownAccept } of state.instances.values())
    if (ownAccept !== undefined && ownAccept.regency >= regency) return false
  if (lost === undefined) return true
  const { bounds } = lost
  if (bounds === undefined || bounds.view !== state.options.view.id || regency <= bounds.regency) return false
  // STOPDATA counts from the durable height, so that height must lie above all lost votes.
  return state.heights.durableCertificate !== undefined && isBeyond(state, bounds.height, state.heights.durable)
}

/** Returns the final height above which this replica votes again, or 0 if unknown. */
export function abstainsUntil(state: CoreState): Height {
  const { barHeight, changedIn, lost } = state.abstaining
  const abstention = abstentionOf(state)
  if (abstention === 'asking' || abstention === 'following' || abstention === 'twin') return 0
  if (state.abstaining.lacksBounds()) return 0
  // This bar ends with the regency, or when the height is final.
  if (changedIn === state.regency.number) return 0
  return Math.max(lost?.bounds?.height ?? 0, barHeight ?? 0) + 2 * state.options.window
}

/** Returns the regency that this replica reports as requested. STOPs from before the loss of its disk still count. */
export function requestedRegency({ requests, regency, abstaining }: CoreState): Regency {
  const bound = abstaining.lost?.bounds?.regency
  return Math.max(requests.highest, regency.number, bound === undefined ? 0 : bound + 1)
}

/** Handles the status of a member as an answer. Its final height counts only with a proof. */
export function onAnswer(state: CoreState, input: Extract<Input, { kind: 'status' }>, out: Effect[]): void {
  const { from, status, finality } = input
  const { abstaining, members, options } = state
  if (!abstaining.lacksBounds() || status.view !== options.view.id || !members.has(from) || from === options.self)
    return
  // A member that has forgotten its own votes may report too little, and disks can be lost one after the other.
  if (FORGETFUL.includes(status.abstention)) return
  const height = finality?.cid ?? 0
  if (status.final !== height && status.final !== baseOf(options)) return
  const answer = { height: status.final, requested: Math.max(status.requested, status.regency) }
  abstaining.noteAnswer(from, answer, state.time.nowMs)
  concludeAnswers(state, out)
}

/** Determines the bounds from the answers of a quorum. Waits a moment for the other members. */
export function concludeAnswers(state: CoreState, out: Effect[]): void {
  const { abstaining, quorum, options } = state
  const { nowMs } = state.time
  const { answers, answersSinceMs } = abstaining
  if (!abstaining.lacksBounds() || answers.size < quorum.votes || answersSinceMs === undefined) return
  if (answers.size < quorum.n - 1 && nowMs - answersSinceMs < ANSWERS_MS) return
  // Any quorum of answers suffices, so the highest claims are left out. Otherwise one false claim could block this
  // replica for ever.
  const counted = [...answers.values()].sort((a, b) => a.requested - b.requested).slice(0, quorum.votes)
  const bounds: LostBounds = {
    view: options.view.id,
    height: Math.max(state.heights.durable, ...counted.map(({ height }) => height)),
    regency: Math.max(...counted.map(({ requested }) => requested)),
  }
  if (abstaining.bound(bounds)) out.push({ kind: 'persist', record: { kind: 'lost', bounds } })
  out.push({ kind: 'abstention', ...currentAbstention(state) })
}

/** Returns why this replica abstains now, and until when. */
export function currentAbstention(state: CoreState): { readonly reason?: Abstention; readonly until?: Height } {
  const reason = abstentionOf(state)
  return reason === undefined ? {} : { reason, until: abstainsUntil(state) }
}
