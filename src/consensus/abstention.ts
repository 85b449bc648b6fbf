import type { Abstention, Height, LostBounds, Regency } from '../protocol/types/index.ts'
import type { Effect, Input } from './interface.ts'
import { baseOf, type CoreState, leads } from './state/index.ts'

/**
 * Decides whether this replica must abstain from voting, and until when.
 *
 * A replica must never contradict a vote that it has forgotten. After a crash, such votes can only be in the last
 * logged regency (rule D3). After a disk loss, they can be anywhere (rule T2). In both cases the replica collects its
 * peers' final heights, and resumes voting above any height at which it could have voted.
 *
 * The conditions are re-evaluated for every vote, because a crash can lose a final height that was only in memory.
 */

/**
 * How long to wait for more responses once a quorum has responded, in ms. With extra responses, a false one can be
 * discarded.
 */
const ANSWERS_MS = 2_000
/** A member may have lost its disk if it abstains for one of these reasons. */
const DISK_LOSS_REASONS: readonly (Abstention | undefined)[] = ['lost', 'following', 'twin']

/**
 * Returns whether `reached` is more than two windows above `height`. Always false until a block of this view is
 * certified. `reached` defaults to the highest final height that has been executed. A height that is certified but not
 * executed yet does not count, because statuses report only executed heights.
 */
function isBeyond(state: CoreState, height: Height, reached: Height = state.heights.executedFinal): boolean {
  return state.heights.certificate !== undefined && reached > height + 2 * state.options.window
}

/**
 * Returns whether this replica is barred from voting in `regency`, because it may have sent WRITEs in it and forgotten
 * them in a crash (rule D3). The bar is lifted once the height `reached` is above all such WRITEs (see `isBeyond`).
 */
export function isBarred(state: CoreState, regency: Regency, reached?: Height): boolean {
  const { barredIn, barHeight } = state.abstaining
  const isFreed = barHeight !== undefined && isBeyond(state, barHeight, reached)
  return barredIn !== undefined && regency <= barredIn && !isFreed
}

/** Returns why this replica abstains in a regency, or `undefined` if it votes. */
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

/**
 * Returns whether a replica that lost its disk cannot resume voting without a regency change, which an idle network
 * would never start by itself (rule T2).
 */
export function needsRegency(state: CoreState): boolean {
  const bounds = state.abstaining.lost?.bounds
  if (bounds === undefined || abstentionOf(state) !== 'lost' || bounds.view !== state.options.view.id) return false
  // Only the leader proposes the empty blocks that end an abstention, and a leader that abstains cannot propose.
  if (leads(state)) return true
  // This replica has caught up, and abstains only because the current regency is below the highest one that its peers
  // reported (G in the specification).
  return state.regency.number < bounds.regency && isBeyond(state, bounds.height)
}

/**
 * Returns whether this replica may send STOPDATA for `regency`. It must know all of its locks, and must not risk
 * contradicting a STOPDATA that it sent earlier.
 */
export function mayPromise(state: CoreState, regency: Regency): boolean {
  const { asking, barredIn, lost, twin } = state.abstaining
  if (!state.options.votes || twin || asking !== undefined) return false
  if (barredIn !== undefined && regency <= barredIn) return false
  // After a graceful restart, this replica may already have an ACCEPT in this regency. In that case it has already
  // passed the regency's STOPDATA phase, and must not send a second STOPDATA.
  for (const { ownAccept } of state.instances.values())
    if (ownAccept !== undefined && ownAccept.regency >= regency) return false
  if (lost === undefined) return true
  const { bounds } = lost
  if (bounds === undefined || bounds.view !== state.options.view.id || regency <= bounds.regency) return false
  // A STOPDATA lists the locks above the durable height, so that height must be above every lost vote.
  return state.heights.durableCertificate !== undefined && isBeyond(state, bounds.height, state.heights.durable)
}

/** Returns the final height above which this replica votes again, or 0 if unknown. */
export function abstainsUntil(state: CoreState): Height {
  const { barHeight, changedIn, lost } = state.abstaining
  const abstention = abstentionOf(state)
  if (abstention === 'asking' || abstention === 'following' || abstention === 'twin') return 0
  if (state.abstaining.lacksBounds()) return 0
  // If this replica is barred because re-executing a block gave a different header, there is no target height to
  // report. That bar ends with the regency, or once the disputed height is final.
  if (changedIn === state.regency.number) return 0
  return Math.max(lost?.bounds?.height ?? 0, barHeight ?? 0) + 2 * state.options.window
}

/**
 * Returns the highest regency that this replica has requested or installed, as reported in its status. After a disk
 * loss, this also covers any STOP that it may have sent before the loss.
 */
export function requestedRegency({ requests, regency, abstaining }: CoreState): Regency {
  const bound = abstaining.lost?.bounds?.regency
  return Math.max(requests.highest, regency.number, bound === undefined ? 0 : bound + 1)
}

/**
 * Uses a member's status to bound this replica's forgotten votes. The status counts only if its final height is proven
 * by a certificate, or is the height just below the view's first block.
 */
export function onAnswer(state: CoreState, input: Extract<Input, { kind: 'status' }>, out: Effect[]): void {
  const { from, status, finality } = input
  const { abstaining, members, options } = state
  if (!abstaining.lacksBounds() || status.view !== options.view.id || !members.has(from) || from === options.self)
    return
  // Ignore members that may have lost their own disk, because they may report values that are too low. Several disks
  // can fail in a row.
  if (DISK_LOSS_REASONS.includes(status.abstention)) return
  const height = finality?.cid ?? 0
  if (status.final !== height && status.final !== baseOf(options)) return
  const answer = { height: status.final, requested: Math.max(status.requested, status.regency) }
  abstaining.noteAnswer(from, answer, state.time.nowMs)
  concludeAnswers(state, out)
}

/**
 * Computes the bounds on this replica's forgotten votes once a quorum has responded. Waits up to `ANSWERS_MS` for the
 * remaining members first.
 */
export function concludeAnswers(state: CoreState, out: Effect[]): void {
  const { abstaining, quorum, options } = state
  const { nowMs } = state.time
  const { answers, answersSinceMs } = abstaining
  if (!abstaining.lacksBounds() || answers.size < quorum.votes || answersSinceMs === undefined) return
  if (answers.size < quorum.n - 1 && nowMs - answersSinceMs < ANSWERS_MS) return
  // Any quorum of responses is enough, so count only the quorum that claims the lowest regencies. Otherwise a single
  // false claim could keep this replica from voting forever.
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
