import { isBehind } from '../protocol/chain/index.ts'
import type { HeldLane } from '../protocol/types/index.ts'
import type { ExecutedHeight } from './interface.ts'
import { headOf } from './lanes.ts'
import { punctualMs } from './punctual.ts'
import { type CoreState, leader, leads } from './state/index.ts'

/**
 * Detects a leader that starves a lane (rule L3). The leader has a duty to serve a lane from the moment its status
 * shows that it holds the lane's next batch, until a block that advances the lane becomes final.
 */

/** Returns the lanes whose next batch the leader holds, according to its status. */
function shown(state: CoreState): readonly HeldLane[] {
  const lanes = state.peers.statuses.get(leader(state))?.lanes ?? []
  return lanes.filter((held) => state.members.has(held.lane) && !isBehind(headOf(state, held.lane), held))
}

/** Starts the duty clock for each lane whose next batch the leader holds. Called when the leader's status arrives. */
export function beginDuties(state: CoreState): void {
  if (leads(state) || state.regency.phase !== 'normal') return
  for (const { lane } of shown(state)) state.watch.beginDuty(lane, state.time.patienceMs)
}

/**
 * Updates the duties after a block becomes final. Ends the leader's duty to each lane that the block served, and counts
 * a missed proposal for the remaining lanes.
 */
export function countServed(state: CoreState, { height, heads }: ExecutedHeight): void {
  for (const { lane } of heads) state.watch.endDuty(lane)
  if (state.regency.phase !== 'normal' || height <= state.regency.binding.top) return
  // The block does not count as a miss for a duty that began less than `punctualMs` ago. The leader may need that time
  // to forward a batch that its author sent to too few replicas (rule L5).
  state.watch.countProposal(state.time.patienceMs, punctualMs(state))
}

/**
 * Returns whether the leader has starved a lane for more than n + W proposals (W is the window), or for a third of the
 * deduplication window. Proposals that the SYNC binds do not count, because the leader could not choose their batches.
 */
export function isDutyNeglected({ options, quorum, time, watch }: CoreState): boolean {
  const proposalsMax = quorum.n + options.window
  const waitsMax = options.dedupWindowMs / 3
  return [...watch.duties.values()].some(
    ({ proposals, sinceMs }) => proposals > proposalsMax || time.patienceMs - sinceMs >= waitsMax,
  )
}

/**
 * Tracks the lanes whose next batch this replica holds but the leader has not confirmed in its status, despite resends.
 */
export function noteUnconfirmed(state: CoreState): void {
  if (leads(state) || state.regency.phase !== 'normal') return
  const shows = new Set(shown(state).map(({ lane }) => lane))
  const held = state.pool.lanes().filter((lane) => state.pool.next(lane, headOf(state, lane)) !== undefined)
  state.watch.noteUnconfirmed(
    held.filter((lane) => !shows.has(lane)),
    state.time.patienceMs,
  )
}

/** Returns the longest time that any lane has waited for the leader to confirm its next batch, in ms. */
export const unconfirmedMs = ({ time, watch }: CoreState): number =>
  Math.max(0, ...[...watch.unconfirmed.values()].map((sinceMs) => time.patienceMs - sinceMs))
