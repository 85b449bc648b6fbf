import { sortNumbers } from '../base/sort-numbers.js'
import { abstentionOf, needsRegency } from './abstention.js'
import { isDutyNeglected, unshownMs } from './duty.js'
import { isDisputed } from './header-conflict.js'
import { eligibleDigest, windowTop } from './instances.js'
import type { RequestCause } from './interface.js'
import { isTooSlow, judgePace } from './pace.js'
import { headsAreWaiting } from './propose.js'
import { baseOf, type CoreState, leads } from './state.js'

/**
 * The clocks that judge a leader (rule L4). They use the patience clock, which stops while this process is paused, so a
 * leader is never blamed for such a pause.
 */

/** Maximum step of the patience clock, ms. Slow ticks slow the clock down, but never stop it. */
const PATIENCE_STEP_MS_MAX = 500

/** Maximum number of times that the timeouts double. */
const SCALE_MAX = 64

export function passTime(state: CoreState, monotonicMs: number, wallMs: number): void {
  const passedMs = Math.max(0, monotonicMs - state.nowMs)
  state.nowMs += passedMs
  state.wallMs = wallMs
  state.patienceMs += Math.min(passedMs, PATIENCE_STEP_MS_MAX)
}

/**
 * Agrees on R, as in Prime (Amir et al., TDSC 2011): the (f + 1)-th largest of the round trips that the members
 * publish. So no f members can raise it above the measurement of a correct replica.
 */
export function agreeOnRoundTrip(state: CoreState): void {
  const { options, peers, quorum, roundTripMs: own } = state
  const published = options.view.replicas.map(({ id }) =>
    id === options.self ? own : (peers.get(id)?.roundTripMs ?? 0),
  )
  state.agreedRoundTripMs = sortNumbers(published).reverse()[quorum.f] ?? 0
}

/** R, ms. */
export const roundTripMs = ({ agreedRoundTripMs }: CoreState): number => agreedRoundTripMs

const scaled = (state: CoreState, ms: number): number =>
  Math.min(ms * state.timeoutScale, Math.max(ms, state.options.timings.timeoutMsMax))

/** T_turn: time in which a leader must propose, ms. */
export const turnTimeoutMs = (state: CoreState): number =>
  scaled(state, Math.max(state.options.timings.turnMs, 4 * roundTripMs(state)))

/** T_finish: time in which the lowest open height must become final, ms. */
export const finishTimeoutMs = (state: CoreState): number =>
  scaled(state, Math.max(state.options.timings.finishMs, 8 * roundTripMs(state) + 4 * state.proposalMs))

/** Time without news after which messages are sent again, ms (rule L6). */
export const resendAfterMs = (state: CoreState): number =>
  Math.max(state.options.timings.resendMs, 2 * roundTripMs(state))

/** A regency without a final height has failed. */
export function noteRegencyEnd(state: CoreState): void {
  if (!state.regencyServed) state.timeoutScale = Math.min(state.timeoutScale * 2, SCALE_MAX)
  state.regencyServed = false
}

/** Restarts the turn clock after a proposal or a new final height. */
export function noteProposal(state: CoreState): void {
  state.turnSinceMs = undefined
}

/** Returns whether there is work that no proposal of this regency names, and room for another proposal. */
function isLeadersTurn(state: CoreState): boolean {
  if (state.phase !== 'normal' || nextUnproposed(state) > windowTop(state)) return false
  const isViewToEnd = state.lastHeight !== undefined
  const isViewToBegin = state.final === baseOf(state.options) && state.final > 0
  return isViewToEnd || isViewToBegin || headsAreWaiting(state)
}

export function nextUnproposed(state: CoreState): number {
  const { binding, instances, final, regency } = state
  let height = Math.max(binding.top, final) + 1
  while (instances.get(height)?.proposals.has(regency) === true) height += 1
  return height
}

/** Returns the lowest height that is not final, if it is proposed or bound. */
function lowestOpen(state: CoreState): number | undefined {
  const height = state.final + 1
  const instance = state.instances.get(height)
  if (state.phase !== 'normal' || instance === undefined) return undefined
  // After an orderly restart, a leader knows only the digest of its last proposals (rule D4).
  const isOwn = leads(state) && instance.ownWrite?.regency === state.regency
  return isOwn || eligibleDigest(state, instance) !== undefined ? height : undefined
}

/** Updates the clocks. Called with every tick. */
export function windClocks(state: CoreState): void {
  if (!isLeadersTurn(state)) state.turnSinceMs = undefined
  else state.turnSinceMs ??= state.patienceMs
  const height = lowestOpen(state)
  if (height === undefined) state.finish = undefined
  else if (state.finish?.height !== height) state.finish = { height, sinceMs: state.patienceMs }
  judgePace(state)
}

/** Returns why this replica wants another leader now, or nothing. */
export function causeToStop(state: CoreState): Exclude<RequestCause, 'join'> | undefined {
  const abstention = abstentionOf(state)
  if (abstention === 'barred' || needsRegency(state)) return 'barred'
  if (abstention !== undefined) return undefined
  if (state.leaderAtFault !== undefined) return state.leaderAtFault
  const { patienceMs, phaseSinceMs } = state
  if (state.phase === 'syncing') return patienceMs - phaseSinceMs >= finishTimeoutMs(state) ? 'sync' : undefined
  const cause = clockThatRanOut(state)
  // If headers differ, no leader can make the height final or serve anything above it (rule N8).
  return cause !== undefined && cause !== 'turn' && doHeadersDiffer(state) ? undefined : cause
}

function clockThatRanOut(state: CoreState): 'turn' | 'finish' | 'duty' | 'pace' | 'hand-over' | undefined {
  const { finish, patienceMs, turnSinceMs } = state
  if (isOver(finish?.sinceMs, patienceMs, finishTimeoutMs(state))) return 'finish'
  if (leads(state)) return undefined
  if (isOver(turnSinceMs, patienceMs, turnTimeoutMs(state))) return 'turn'
  if (isDutyNeglected(state)) return 'duty'
  if (isTooSlow(state)) return 'pace'
  // The leader reports its batches only with its next status.
  const toldMs = finishTimeoutMs(state) + state.options.timings.statusMs
  return unshownMs(state) >= toldMs ? 'hand-over' : undefined
}

/** Returns whether replicas disagree about the header of the next height, so that it cannot become final. */
export const doHeadersDiffer = (state: CoreState): boolean =>
  state.instances.has(state.final + 1) && isDisputed(state, state.final + 1)

const isOver = (sinceMs: number | undefined, nowMs: number, afterMs: number): boolean =>
  sinceMs !== undefined && nowMs - sinceMs >= afterMs
