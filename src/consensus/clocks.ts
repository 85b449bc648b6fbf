import { abstentionOf, needsRegency } from './abstention.ts'
import { codeTimeMs, isFullOfCode } from './code-cost.ts'
import { isDutyNeglected, unconfirmedMs } from './duty.ts'
import { isDisputed } from './header-conflict.ts'
import { eligibleDigest, windowTop } from './instances.ts'
import type { RequestCause } from './interface.ts'
import { isLate, isTooSlow } from './pace.ts'
import { headsAreWaiting } from './propose.ts'
import { baseOf, type CoreState, leader, leads, others } from './state/index.ts'

/**
 * The timeouts after which a leader is replaced (rule L4). They run on the "patience clock" (see state/time.ts), which
 * skips long pauses of this process, so the leader is not blamed for a local pause.
 */

const scaled = (state: CoreState, ms: number): number =>
  Math.min(ms * state.watch.timeoutScale, Math.max(ms, state.options.timings.timeoutMsMax))

/** T_turn: time in which a leader must propose, in ms. */
const turnTimeoutMs = (state: CoreState): number =>
  scaled(state, Math.max(state.options.timings.turnMs, 4 * state.peers.roundTripMs))

/** Returns T_finish, the timeout for finalizing the lowest proposed height that is not final yet, in ms. */
export const finishTimeoutMs = (state: CoreState): number =>
  scaled(state, Math.max(state.options.timings.finishMs, 8 * state.peers.roundTripMs + 4 * state.peers.proposalMs))

/**
 * Returns how long to wait for a new leader's SYNC, in ms. A SYNC needs no execution, so the other replicas allow no
 * time for that. The leader itself waits for the full T_finish, and nobody waits for a leader that appears to be
 * offline.
 *
 * Extra time would not help an unreachable leader, so backoff applies only if this replica has received a status from
 * it. Even a very slow correct leader's status arrives eventually, and it then gets the longer timeout the next time it
 * leads.
 */
function syncTimeoutMs(state: CoreState): number {
  if (leads(state)) return finishTimeoutMs(state)
  if (isLeaderOffline(state)) return 0
  const ms = Math.max(state.options.timings.finishMs, 8 * state.peers.roundTripMs)
  return state.watch.heard.has(leader(state)) ? scaled(state, ms) : ms
}

/**
 * Returns whether the new leader appears to be offline. That is the case if it has been silent for several status
 * periods, has sent no status since the end of the last regency that finalized a block, and did not request this
 * regency. Returns false if more than f members are silent, because this replica may then be the one that is cut off.
 */
export function isLeaderOffline(state: CoreState): boolean {
  const { links, quorum, regency, requests, watch } = state
  const id = leader(state)
  if (regency.phase !== 'syncing' || leads(state) || watch.heard.has(id) || !links.isUnheard(id)) return false
  if ((requests.heard.get(id)?.signed.message.regency ?? 0) >= regency.number) return false
  return others(state).filter((peer) => links.isUnheard(peer)).length <= quorum.f
}

/** Returns how long to wait without progress before resending messages, in ms (rule L6). */
export const resendAfterMs = (state: CoreState): number =>
  Math.max(state.options.timings.resendMs, 2 * state.peers.roundTripMs)

/**
 * Returns whether a proposal is due: there is work that the current leader has not proposed yet, the window has room,
 * and the open heights do not already hold too many deployed-code calls (see `isFullOfCode`).
 */
function isLeadersTurn(state: CoreState): boolean {
  if (state.regency.phase !== 'normal' || nextUnproposed(state) > windowTop(state) || isFullOfCode(state)) return false
  const isViewToEnd = state.heights.last !== undefined
  const isViewToBegin = state.heights.final === baseOf(state.options) && state.heights.final > 0
  return isViewToEnd || isViewToBegin || headsAreWaiting(state)
}

export function nextUnproposed(state: CoreState): number {
  const { instances } = state
  const { binding, number: regency } = state.regency
  const { final } = state.heights
  let height = Math.max(binding.top, final) + 1
  while (instances.get(height)?.proposals.has(regency) === true) height += 1
  return height
}

/** Returns the lowest non-final height, provided that the leader has proposed a value for it or the SYNC binds one. */
function lowestOpen(state: CoreState): number | undefined {
  const height = state.heights.final + 1
  const instance = state.instances.get(height)
  if (state.regency.phase !== 'normal' || instance === undefined) return undefined
  // Count the leader's own WRITE as a proposal. After a graceful restart, the digests in its WRITEs are all that it
  // knows of its last proposals (rule D4).
  const isOwn = leads(state) && instance.ownWrite?.regency === state.regency.number
  return isOwn || eligibleDigest(state, instance) !== undefined ? height : undefined
}

/** Updates the leader's turn and finish clocks, and its accumulated lateness. Called on every tick. */
export function updateClocks(state: CoreState): void {
  const { time, watch } = state
  watch.wind(isLeadersTurn(state), lowestOpen(state), time.patienceMs)
  watch.judge(isLate(state), time.patienceMs)
}

/** Returns the reason to request a leader change, or `undefined` if there is none. */
export function causeToStop(state: CoreState): Exclude<RequestCause, 'join'> | undefined {
  const abstention = abstentionOf(state)
  if (abstention === 'barred' || needsRegency(state)) return 'barred'
  if (abstention !== undefined) return undefined
  if (state.regency.leaderAtFault !== undefined) return state.regency.leaderAtFault
  const { patienceMs } = state.time
  const { phaseSinceMs } = state.regency
  if (state.regency.phase === 'syncing') return patienceMs - phaseSinceMs >= syncTimeoutMs(state) ? 'sync' : undefined
  const cause = expiredClock(state)
  // Ignore all timeouts except `turn` while replicas compute different headers, because a new leader could not finalize
  // this height or any later one either (rule N8).
  return cause !== undefined && cause !== 'turn' && doHeadersDiffer(state) ? undefined : cause
}

function expiredClock(state: CoreState): 'turn' | 'finish' | 'duty' | 'pace' | 'hand-over' | undefined {
  const { finish, turnSinceMs } = state.watch
  const { patienceMs } = state.time
  const codeMs = finish === undefined ? 0 : codeTimeMs(state, finish.height)
  if (isOver(finish?.sinceMs, patienceMs, finishTimeoutMs(state) + codeMs)) return 'finish'
  if (leads(state)) return undefined
  if (isOver(turnSinceMs, patienceMs, turnTimeoutMs(state))) return 'turn'
  if (isDutyNeglected(state)) return 'duty'
  if (isTooSlow(state)) return 'pace'
  // Allow one extra status period, because the leader confirms a batch only in its next status.
  const toldMs = finishTimeoutMs(state) + state.options.timings.statusMs
  return unconfirmedMs(state) >= toldMs ? 'hand-over' : undefined
}

/** Returns whether the header of the next height is disputed (see `isDisputed`). */
export const doHeadersDiffer = (state: CoreState): boolean =>
  state.instances.get(state.heights.final + 1) !== undefined && isDisputed(state, state.heights.final + 1)

const isOver = (sinceMs: number | undefined, nowMs: number, afterMs: number): boolean =>
  sinceMs !== undefined && nowMs - sinceMs >= afterMs
