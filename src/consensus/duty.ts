import { isBehind } from '../chain/index.js'
import type { HeldLane } from '../types/index.js'
import type { ExecutedHeight } from './interface.js'
import { headOf } from './lanes.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leader, leads } from './state.js'

/**
 * The duty of the leader towards each lane (rule L3). It begins when the leader's own held vector shows the next batch
 * of the lane. It ends when a batch of the lane is executed.
 */

/** Returns the lanes of which the leader reports the next batch. */
function shown(state: CoreState): readonly HeldLane[] {
  const lanes = state.peers.get(leader(state))?.lanes ?? []
  return lanes.filter((held) => state.members.has(held.lane) && !isBehind(headOf(state, held.lane), held))
}

/** Updates the duties. Called when the leader reports its batches. */
export function beginDuties(state: CoreState): void {
  if (leads(state) || state.phase !== 'normal') return
  for (const { lane } of shown(state)) {
    if (!state.duties.has(lane)) state.duties.set(lane, { sinceMs: state.patienceMs, proposals: 0 })
  }
}

/** Counts a final block of the current regency against the lanes that it did not serve. */
export function countServed(state: CoreState, { height, heads }: ExecutedHeight): void {
  for (const { lane } of heads) {
    state.duties.delete(lane)
    state.unshown.delete(lane)
  }
  if (state.phase !== 'normal' || height <= state.binding.top) return
  // The leader may first forward a batch that its author sends to few replicas (rule L5).
  const graceMs = punctualMs(state)
  for (const duty of state.duties.values()) if (state.patienceMs - duty.sinceMs >= graceMs) duty.proposals += 1
}

/** Returns whether a lane waited for K free proposals, or for a third of the dedup window, without being served. */
export function isDutyNeglected({ duties, options, patienceMs, quorum }: CoreState): boolean {
  const proposalsMax = quorum.n + options.window
  const waitsMax = options.dedupWindowMs / 3
  return [...duties.values()].some(
    ({ proposals, sinceMs }) => proposals > proposalsMax || patienceMs - sinceMs >= waitsMax,
  )
}

/** Tracks how long the leader has not reported a batch that this replica holds and keeps sending to it. */
export function noteUnshown(state: CoreState): void {
  if (leads(state) || state.phase !== 'normal') return
  const shows = new Set(shown(state).map(({ lane }) => lane))
  for (const lane of state.pool.lanes()) {
    const isNext = state.pool.next(lane, headOf(state, lane)) !== undefined
    if (!isNext || shows.has(lane)) state.unshown.delete(lane)
    else if (!state.unshown.has(lane)) state.unshown.set(lane, state.patienceMs)
  }
  for (const lane of state.unshown.keys())
    if (state.pool.next(lane, headOf(state, lane)) === undefined) state.unshown.delete(lane)
}

/** Returns the longest such time, ms. */
export const unshownMs = ({ unshown, patienceMs }: CoreState): number =>
  Math.max(0, ...[...unshown.values()].map((sinceMs) => patienceMs - sinceMs))
