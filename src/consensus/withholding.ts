import type { Message, ReplicaId } from '../protocol/types/index.js'
import { reachTop } from './instances.js'
import { type CoreState, leader, others } from './state/index.js'

/**
 * Keeps new batches, proposals and votes off the downlink of a voter that is catching up (rule L9). It would discard
 * them, and then download their blocks. The voter itself decides, because to its peers even a healthy voter's reported
 * height looks behind.
 */

/** A replica starts to report that it is catching up once it is more than this many windows behind. */
const BEHIND_WINDOWS = 4
/**
 * Time after the end of a report in which no new one starts, in ms. A rejoining replica briefly falls behind again,
 * because it downloads the last withheld blocks while new batches already arrive.
 */
const REJOIN_MS = 10_000
/** How long a peer's report that it is catching up remains valid, in ms. It spans two of the longest status periods. */
const REPORT_VALID_MS = 5_000

/** Returns whether this replica has recently stopped reporting that it is catching up. */
export const isRejoining = ({ heights, time }: CoreState): boolean => time.nowMs - heights.caughtUpMs < REJOIN_MS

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
  const { heights, options, peers, quorum, time } = state
  if (isRejoining(state)) return
  const top = heights.executedFinal + (heights.isCatchingUp ? 1 : BEHIND_WINDOWS) * options.window
  const ahead = others(state).filter((id) => (peers.statuses.get(id)?.final ?? 0) > top)
  // With f + 1 members ahead, one of them is correct, so liars cannot cut a voter off from its batches.
  const isCatchingUp = !heights.followsVotes && ahead.length > quorum.f
  if (isCatchingUp === heights.isCatchingUp) return
  heights.noteCatchingUp(isCatchingUp, time.nowMs)
  peers.hurryStatus()
}

/**
 * Returns whether a member gets no batches, proposals or votes, except those that it fetches. The leader is exempt, so
 * a false report does not change what it is held to (rule L3).
 */
export function withholdsFrom(state: CoreState, member: ReplicaId): boolean {
  const reportedMs = state.peers.catchingUpMs.get(member)
  return reportedMs !== undefined && state.time.nowMs - reportedMs < REPORT_VALID_MS && member !== leader(state)
}
