import { sortNumbers } from '../base/sort-numbers.ts'
import type { Height, Message, ReplicaId } from '../protocol/types/index.ts'
import { reachTop } from './instances.ts'
import { type CoreState, leader, others } from './state/index.ts'

/**
 * Keeps new batches, proposals and votes off the downlink of a voter that is catching up (rule L9). It would discard
 * them, and then download their blocks. The voter itself decides, because to its peers even a healthy voter's reported
 * height looks behind.
 */

/** A replica starts to report that it is catching up once it is more than this many windows behind. */
const BEHIND_WINDOWS = 4
/** How long a peer's report that it is catching up remains valid, in ms. It spans two of the longest status periods. */
const REPORT_VALID_MS = 5_000

/** Returns whether this replica has stopped reporting that it is catching up, but does not keep pace steadily yet. */
export const isRejoining = ({ catchUp, time }: CoreState): boolean => catchUp.phase(time.nowMs) === 'rejoining'

/**
 * Returns whether a proposal or vote is too far ahead to be stored yet, but should be offered again. If a rejoining
 * replica dropped it, the replica would download that block too, and could trail the others by one download for good.
 */
export const defers = (state: CoreState, message: Message): boolean =>
  isRejoining(state) && 'height' in message && message.height > reachTop(state)

/**
 * Decides whether this replica reports that it is catching up, and announces a change at once. The report starts far
 * behind the peers, and ends within a window of them.
 */
export function reviewCatchingUp(state: CoreState): void {
  const { catchUp, peers } = state
  const { nowMs } = state.time
  const phase = catchUp.phase(nowMs)
  if (phase === 'rejoining' && isBehindBy(state, 1)) catchUp.trail(nowMs)
  if (phase === 'catching-up') {
    if (catchUp.source === 'download' && isBehindBy(state, 1)) return
    catchUp.endReport(nowMs)
  } else {
    if (!catchUp.mayBeginReport(nowMs) || !isBehindBy(state, BEHIND_WINDOWS)) return
    catchUp.beginReport(nowMs)
  }
  peers.hurryStatus()
}

/** Returns the highest height that f + 1 other members claim is final, so that at least one of them is correct. */
export function claimedFinal(state: CoreState): Height {
  const claims = others(state).map((id) => state.peers.statuses.get(id)?.final ?? 0)
  return sortNumbers(claims).at(-1 - state.quorum.f) ?? 0
}

/** Returns whether a correct member is more than so many windows ahead. */
export const isBehindBy = (state: CoreState, windows: number): boolean =>
  claimedFinal(state) > state.heights.executedFinal + windows * state.options.window

/**
 * Returns whether a member gets no batches, proposals or votes, except those that it fetches. The leader is exempt, so
 * a false report does not change what it is held to (rule L3).
 */
export function withholdsFrom(state: CoreState, member: ReplicaId): boolean {
  const reportedMs = state.peers.catchingUpMs.get(member)
  return reportedMs !== undefined && state.time.nowMs - reportedMs < REPORT_VALID_MS && member !== leader(state)
}
