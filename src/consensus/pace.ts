import type { Batch, Height, ReplicaId } from '../protocol/types/index.js'
import { codeTimeMs } from './code-cost.js'
import { isDisputed } from './header-conflict.js'
import { eligibleDigest, instanceAt } from './instances.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leader, leads } from './state/index.js'

/**
 * The pace (rule L4). Lateness of a leader accumulates, and punctual time reduces it. So a leader that stays just below
 * each timeout is replaced, while a single pause of a correct one is forgiven. Like Aardvark (Clement et al., NSDI
 * 2009), this judges a leader by its service over time.
 */

/** Returns the factor that relaxes the pace. It grows after slow leaders were replaced and after failed regencies. */
const scale = ({ watch }: CoreState): number => watch.paceScale * watch.timeoutScale

/** Time after which a proposal is late, ms. */
const turnPaceMs = (state: CoreState): number => scale(state) * punctualMs(state)

/** Time after which the lowest open height is late, ms. Longer for a full block. */
function finishPaceMs(state: CoreState, height: Height): number {
  const { options } = state
  const { roundTripMs: agreedRoundTripMs, proposalMs } = state.peers
  const costMs = shareOfFull(state, height) * proposalMs
  return (
    scale(state) * Math.max(options.timings.paceFinishMs, 8 * agreedRoundTripMs + 4 * costMs) +
    codeTimeMs(state, height)
  )
}

/** Returns the share of the transaction limit that the proposal of a height uses. Ignores missing batches. */
function shareOfFull(state: CoreState, height: Height): number {
  const instance = instanceAt(state, height)
  const digest = eligibleDigest(state, instance)
  const batches = digest === undefined ? [] : (instance.values.get(digest)?.batches ?? [])
  const transactions = batches.reduce((sum, batch) => sum + (state.pool.get(batch)?.transactions ?? 0), 0)
  return transactions / state.options.bounds.transactionsMax
}

/** A leader without a final height has no pace: only the timeouts judge it. */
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
 * A correct leader holds the batches that it proposes, and is asked for them first. If a peer that was asked later
 * delivers one sooner, the whole wait counts as lateness. The author's copy proves nothing, because it may just have been
 * slow.
 */
export function judgeDelivery(state: CoreState, { digest, lane }: Batch, from: ReplicaId): void {
  const { fetches, options, quorum, time, watch } = state
  if (from === lane || !hasPace(state)) return
  const askedMs = fetches.askedBeforeMs(digest, leader(state), from)
  if (askedMs !== undefined) watch.countWait(askedMs - options.timings.fetchAfterMs, time.patienceMs, quorum.f)
}

/** Returns whether the current leader has accumulated too much lateness. */
export const isTooSlow = ({ options, watch }: CoreState): boolean => watch.lateMs >= options.timings.lateMsMax
