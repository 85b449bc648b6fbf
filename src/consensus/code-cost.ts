import type { Height } from '../protocol/types/index.js'
import { eligibleDigest } from './instances.js'
import type { CoreState } from './state/index.js'

/**
 * Code from the ledger may really use all the time that its cost buys (rule L4). Each replica takes these costs from its
 * own newest state, so they decide only when to propose and how long to wait, and never a vote.
 */

/** Time for each cost unit of such code, ms. That is ten times the usual, and covers the dearest kind of fuel. */
const UNIT_MS = 1

/** Returns the cost of code in the proposal of a height. Ignores missing batches. */
function codeCostAt(state: CoreState, height: Height): number {
  const instance = state.instances.get(height)
  const digest = instance && eligibleDigest(state, instance)
  const batches = digest === undefined ? [] : (instance?.values.get(digest)?.batches ?? [])
  const cost = batches.reduce((sum, batch) => sum + (state.pool.get(batch)?.codeCost ?? 0), 0)
  // Execution skips what is beyond the bound.
  return Math.min(cost, state.options.bounds.costMax)
}

/** Returns the time that a height gets on top of its timeout and its pace, ms. */
export const codeTimeMs = (state: CoreState, height: Height): number => codeCostAt(state, height) * UNIT_MS

/**
 * Returns whether the open heights have more than half a block of code. The leader then waits, and nobody blames it for that.
 * Otherwise every other call would queue behind a whole window of such blocks.
 */
export function isFullOfCode(state: CoreState): boolean {
  if (!state.pool.hasSeenCode) return false
  const { final } = state.heights
  let cost = 0
  for (const { height } of state.instances.values()) if (height > final) cost += codeCostAt(state, height)
  return 2 * cost > state.options.bounds.costMax
}
