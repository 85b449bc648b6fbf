import { NO_PLACE, takeInOrder } from '../protocol/chain/index.ts'
import type { LanePlace, ReplicaId, Value } from '../protocol/types/index.ts'
import { eligibleDigest } from './instances.ts'
import type { CoreState } from './state/index.ts'

/** Returns a lane's head as of the newest final block that this replica has executed. */
export const headOf = (state: CoreState, lane: ReplicaId): LanePlace => state.heights.heads.get(lane) ?? NO_PLACE

/**
 * Advances `heads` over a value's batches, as executing the value would, but skips batches that are missing from the
 * pool. Returns how many batches advanced a lane.
 */
export const takeBatches = (state: CoreState, heads: Map<ReplicaId, LanePlace>, value: Value): number =>
  takeInOrder(
    value.batches.flatMap((digest) => state.pool.get(digest) ?? []),
    heads,
  ).length

/**
 * Predicts the lane heads just before height `below`, from the executed blocks and the bound or proposed values that
 * follow them. `complete` is false if one of those values or its batches is missing.
 */
export function headsBelow(
  state: CoreState,
  below: number,
): { readonly heads: Map<ReplicaId, LanePlace>; readonly complete: boolean } {
  const heads = new Map(state.heights.heads)
  let complete = true
  let next = state.heights.executedFinal + 1
  for (const instance of state.instances.ascending()) {
    const { height, executed } = instance
    if (height <= state.heights.executedFinal || height >= below) continue
    if (height !== next) complete = false
    next = height + 1
    const digest = instance.certificate?.digest ?? eligibleDigest(state, instance)
    // Ignore a result from an older regency unless its height is final, or its value has been bound or proposed again.
    if (executed !== undefined && (height <= state.heights.final || executed.digest === digest)) {
      for (const { lane, incarnation, number } of executed.heads) heads.set(lane, { incarnation, number })
      continue
    }
    const value = digest === undefined ? undefined : instance.values.get(digest)
    if (value === undefined || !value.batches.every((batch) => state.pool.has(batch))) complete = false
    if (value !== undefined) takeBatches(state, heads, value)
  }
  return { heads, complete: complete && (next === below || below === Number.POSITIVE_INFINITY) }
}
