import type { Batch, Height, ReplicaId } from '../protocol/types/index.ts'
import { codeTimeMs } from './code-cost.ts'
import { isDisputed } from './header-conflict.ts'
import { eligibleDigest, instanceAt } from './instances.ts'
import { punctualMs } from './punctual.ts'
import { type CoreState, leader, leads } from './state/index.ts'

/**
 * Tracks the leader's pace (rule L4). Lateness accumulates while the leader is slow, and drains while it is on time. A
 * leader that stays just under every timeout is therefore replaced, while a single pause is forgiven. Like Aardvark
 * (Clement et al., NSDI 2009), this judges a leader by its performance over time.
 */

/**
 * Returns the multiplier for the pace limits. It grows when a leader is replaced for being slow, or a regency fails.
 */
const scale = ({ watch }: CoreState): number => watch.paceScale * watch.timeoutScale

/** Time after which a proposal is late, in ms. */
const turnPaceMs = (state: CoreState): number => scale(state) * punctualMs(state)

/**
 * Returns how long the lowest open height may take to become final before the leader counts as late, in ms. Fuller
 * blocks get more time.
 */
function finishPaceMs(state: CoreState, height: Height): number {
  const { options } = state
  const { roundTripMs: agreedRoundTripMs, proposalMs } = state.peers
  const costMs = shareOfFull(state, height) * proposalMs
  return (
    scale(state) * Math.max(options.timings.paceFinishMs, 8 * agreedRoundTripMs + 4 * costMs) +
    codeTimeMs(state, height)
  )
}

/**
 * Returns how full the proposal at `height` is, as a fraction of the transaction limit. Missing batches are ignored.
 */
function shareOfFull(state: CoreState, height: Height): number {
  const instance = instanceAt(state, height)
  const digest = eligibleDigest(state, instance)
  const batches = digest === undefined ? [] : (instance.values.get(digest)?.batches ?? [])
  const transactions = batches.reduce((sum, batch) => sum + (state.pool.get(batch)?.transactions ?? 0), 0)
  return transactions / state.options.bounds.transactionsMax
}

/**
 * Returns whether the pace limits apply. A new leader is subject only to the timeouts until it has finalized a height,
 * and a leader never judges its own pace.
 */
const hasPace = (state: CoreState): boolean =>
  state.regency.phase === 'normal' && state.watch.hasServed && !leads(state)

/** Returns whether the leader is late now. */
export function isLate(state: CoreState): boolean {
  const { finish, turnSinceMs } = state.watch
  const { patienceMs } = state.time
  if (!hasPace(state)) return false
  if (turnSinceMs !== undefined && patienceMs - turnSinceMs > turnPaceMs(state)) return true
  if (finish === undefined || patienceMs - finish.sinceMs <= finishPaceMs(state, finish.height)) return false
  // If headers differ, no leader can make the height final (rule N8).
  return !isDisputed(state, finish.height)
}

/**
 * Penalizes a leader that withholds a batch it has proposed. Missing batches are requested from the leader first. If a
 * peer that was asked later delivers the batch sooner, the wait counts as the leader's lateness, within the limits of
 * `countWait`. A copy from the author proves nothing, because the original broadcast may simply have been slow.
 */
export function judgeDelivery(state: CoreState, { digest, lane }: Batch, from: ReplicaId): void {
  const { fetches, options, quorum, time, watch } = state
  if (from === lane || !hasPace(state)) return
  const askedMs = fetches.askedBeforeMs(digest, leader(state), from)
  if (askedMs !== undefined) watch.countWait(askedMs - options.timings.fetchAfterMs, time.patienceMs, quorum.f)
}

/** Returns whether the current leader has accumulated too much lateness. */
export const isTooSlow = ({ options, watch }: CoreState): boolean => watch.lateMs >= options.timings.lateMsMax
