import { isBehind } from '../protocol/chain/index.js'
import type { HeldLane } from '../protocol/types/index.js'
import type { ExecutedHeight } from './interface.js'
import { headOf } from './lanes.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leader, leads } from './state/index.js'

/**
 * The duty of the leader towards each lane (rule L3). It begins when the leader's own held vector shows the next batch
 * of the lane. It ends when a batch of the lane is executed.
 */

/** Returns the lanes of which the leader reports the next batch. */
function shown(state: CoreState): readonly HeldLane[] {
  const lanes = state.peers.statuses.get(leader(state))?.lanes ?? []
  return lanes.filter((held) => state.members.has(held.lane) && !isBehind(headOf(state, held.lane), held))
}

/** Updates the duties. Called when the leader reports its batches. */
export function beginDuties(state: CoreState): void {
  if (leads(state) || state.regency.phase !== 'normal') return
  for (const { lane } of shown(state)) state.watch.beginDuty(lane, state.time.patienceMs)
}

/** Counts a final block of the current regency against the lanes that it did not serve. */
export function countServed(state: CoreState, { height, heads }: ExecutedHeight): void {
  for (const { lane } of heads) state.watch.endDuty(lane)
  if (state.regency.phase !== 'normal' || height <= state.regency.binding.top) return
  // The leader may first forward a batch that its author sends to few replicas (rule L5).
  state.watch.countProposal(state.time.patienceMs, punctualMs(state))
}

/** Returns whether a lane waited for K free proposals, or for a third of the dedup window, without being served. */
export function isDutyNeglected({ options, quorum, time, watch }: CoreState): boolean {
  const proposalsMax = quorum.n + options.window
  const waitsMax = options.dedupWindowMs / 3
  return [...watch.duties.values()].some(
    ({ proposals, sinceMs }) => proposals > proposalsMax || time.patienceMs - sinceMs >= waitsMax,
  )
}

/** Tracks how long the leader has not reported a batch that this replica holds and keeps sending to it. */
export function noteUnshown(state: CoreState): void {
  if (leads(state) || state.regency.phase !== 'normal') return
  const shows = new Set(shown(state).map(({ lane }) => lane))
  const held = state.pool.lanes().filter((lane) => state.pool.next(lane, headOf(state, lane)) !== undefined)
  state.watch.noteUnshown(
    held.filter((lane) => !shows.has(lane)),
    state.time.patienceMs,
  )
}

/** Returns the longest such time, ms. */
export const unshownMs = ({ time, watch }: CoreState): number =>
  Math.max(0, ...[...watch.unshown.values()].map((sinceMs) => time.patienceMs - sinceMs))
