import { abstentionOf } from './abstention.ts'
import type { CoreState } from './state/index.ts'

/** Time without a new final block after which a replica with no pending work counts as idle, in ms. */
const IDLE_AFTER_MS = 5_000
/** Minimum tick and status intervals while idle, in ms. */
const IDLE_TICK_MS = 200
const IDLE_STATUS_MS = 2_000

/**
 * Returns whether this replica has been idle for a while: it votes normally, and has no open instance, no waiting batch
 * and no request for a leader change.
 */
function isIdle(state: CoreState): boolean {
  if (state.time.nowMs - state.heights.advancedMs < IDLE_AFTER_MS || state.regency.phase !== 'normal') return false
  if (state.requests.own !== undefined || abstentionOf(state) !== undefined) return false
  return state.pool.size === 0 && state.instances.size === 0
}

/**
 * Returns the current tick and status intervals. An idle replica lengthens both to save CPU, which delays the first
 * tick after new work by at most 200 ms. Statuses are also sent less often on congested links, where they compete with
 * batches and arrive unevenly.
 */
export function periods(state: CoreState): { readonly tickMs: number; readonly statusMs: number } {
  const { tickMs, statusMs } = state.options.timings
  if (!isIdle(state))
    return { tickMs, statusMs: Math.max(statusMs, Math.min(2 * state.peers.queuedMs, IDLE_STATUS_MS)) }
  return { tickMs: Math.max(tickMs, IDLE_TICK_MS), statusMs: Math.max(statusMs, IDLE_STATUS_MS) }
}
