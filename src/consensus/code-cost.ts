import type { Height } from '../protocol/types/index.ts'
import { eligibleDigest } from './instances.ts'
import type { CoreState } from './state/index.ts'

/**
 * Extends the leader's time limits for deployed contract code, which may run for as long as its cost allows (rule L4).
 * Each replica reads these costs from its own latest state, so replicas may disagree on them. They therefore affect
 * only timing, never a vote.
 */

/**
 * Time allowed per cost unit of deployed code, in ms. This is ten times the typical time, enough for the slowest
 * metered operations.
 */
const UNIT_MS = 1

/** Returns the total cost of the deployed-code calls proposed at `height`. Missing batches are ignored. */
function codeCostAt(state: CoreState, height: Height): number {
  const instance = state.instances.get(height)
  const digest = instance && eligibleDigest(state, instance)
  const batches = digest === undefined ? [] : (instance?.values.get(digest)?.batches ?? [])
  const cost = batches.reduce((sum, batch) => sum + (state.pool.get(batch)?.codeCost ?? 0), 0)
  // Execution skips any transactions beyond the cost limit.
  return Math.min(cost, state.options.bounds.costMax)
}

/** Returns the extra time that deployed code adds to a height's finish timeout and pace limit, in ms. */
export const codeTimeMs = (state: CoreState, height: Height): number => codeCostAt(state, height) * UNIT_MS

/**
 * Returns whether the deployed-code calls in all non-final heights together cost more than half of one block's limit.
 * If so, the leader stops proposing and its turn clock is paused. Without this limit, all other calls would queue
 * behind a full window of slow blocks.
 */
export function isFullOfCode(state: CoreState): boolean {
  if (!state.pool.hasSeenCode) return false
  const { final } = state.heights
  let cost = 0
  for (const { height } of state.instances.values()) if (height > final) cost += codeCostAt(state, height)
  return 2 * cost > state.options.bounds.costMax
}
