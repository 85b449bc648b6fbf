import type { Height } from '../types/index.js'
import { isDisputed } from './header-conflict.js'
import { eligibleDigest, instanceAt } from './instances.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leads } from './state.js'

/**
 * The pace (rule L4). Lateness of a leader accumulates, and punctual time reduces it. So a leader that stays just below
 * each timeout is replaced, while a single pause of a correct one is forgiven. Like Aardvark (Clement et al., NSDI
 * 2009), this judges a leader by its service over time.
 */

/** Punctual time that compensates one unit of lateness. A leader may be late for a sixth of the time. */
const PUNCTUAL_PER_LATE = 5
/** Time without lateness after which a relaxed pace is halved, ms. */
const RELAXED_MS = 600_000
const SCALE_MAX = 64

/** Returns the factor that relaxes the pace. It grows after slow leaders were replaced and after failed regencies. */
const scale = ({ pace, timeoutScale }: CoreState): number => pace.scale * timeoutScale

/** Time after which a proposal is late, ms. */
const turnPaceMs = (state: CoreState): number => scale(state) * punctualMs(state)

/** Time after which the lowest open height is late, ms. Longer for a full block. */
function finishPaceMs(state: CoreState, height: Height): number {
  const { agreedRoundTripMs, options, proposalMs } = state
  const costMs = shareOfFull(state, height) * proposalMs
  return scale(state) * Math.max(options.timings.paceFinishMs, 8 * agreedRoundTripMs + 4 * costMs)
}

/** Returns the share of the transaction limit that the proposal of a height uses. Ignores missing batches. */
function shareOfFull(state: CoreState, height: Height): number {
  const instance = instanceAt(state, height)
  const digest = eligibleDigest(state, instance)
  const batches = digest === undefined ? [] : (instance.values.get(digest)?.batches ?? [])
  const transactions = batches.reduce((sum, batch) => sum + (state.pool.get(batch)?.transactions ?? 0), 0)
  return transactions / state.options.bounds.transactionsMax
}

/** A leader without a final height has no pace. Only the timeouts judge it. */
function isLate(state: CoreState): boolean {
  const { finish, patienceMs, phase, regencyServed, turnSinceMs } = state
  if (phase !== 'normal' || !regencyServed || leads(state)) return false
  if (turnSinceMs !== undefined && patienceMs - turnSinceMs > turnPaceMs(state)) return true
  if (finish === undefined || patienceMs - finish.sinceMs <= finishPaceMs(state, finish.height)) return false
  // If headers differ, no leader can make the height final (rule N8).
  return !isDisputed(state, finish.height)
}

/** Counts the time since the last call as late or punctual. Called with every tick. */
export function judgePace(state: CoreState): void {
  const { pace, patienceMs } = state
  const passedMs = patienceMs - pace.judgedMs
  pace.judgedMs = patienceMs
  if (isLate(state)) {
    pace.lateMs += passedMs
    pace.lastLateMs = patienceMs
    return
  }
  pace.lateMs = Math.max(0, pace.lateMs - passedMs / PUNCTUAL_PER_LATE)
  if (pace.scale === 1 || patienceMs - pace.lastLateMs < RELAXED_MS) return
  pace.scale /= 2
  pace.lastLateMs = patienceMs
}

/** Returns whether the current leader has accumulated too much lateness. */
export const isTooSlow = ({ options, pace }: CoreState): boolean => pace.lateMs >= options.timings.lateMsMax

/**
 * Starts the pace of a new regency. After a leader that was too slow, the next one has twice the time, because the
 * machines may be slow.
 */
export function beginPace(state: CoreState): void {
  const { pace } = state
  if (isTooSlow(state)) pace.scale = Math.min(pace.scale * 2, SCALE_MAX)
  pace.lateMs = 0
}
