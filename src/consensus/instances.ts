import type { Digest, Height, Value } from '../protocol/types/index.ts'
import { isRefusedValue } from './bounds.ts'
import type { CoreState, Instance } from './state/index.ts'

/**
 * Returns the highest height at which this replica may propose, send WRITE or lock (rule N2). It never exceeds the
 * view's last height.
 */
export function windowTop({ heights, options }: CoreState): Height {
  return Math.min(heights.executedFinal + options.window, heights.last ?? Number.POSITIVE_INFINITY)
}

/**
 * Returns the highest height for which this replica may send ACCEPT: at most one window above the durable height (rule
 * N5).
 */
export function acceptTop({ heights, options }: CoreState): Height {
  return Math.min(heights.durable + options.window, heights.last ?? Number.POSITIVE_INFINITY)
}

/**
 * Returns the highest height for which messages are stored. The range spans two windows, because peers that are ahead
 * may already be voting there.
 */
export const reachTop = ({ heights, options }: CoreState): Height => heights.executedFinal + 2 * options.window

/** Returns whether messages for `height` are stored. */
export function inReach(state: CoreState, height: Height): boolean {
  if (height <= state.heights.durable || height > reachTop(state)) return false
  return state.heights.last === undefined || height <= state.heights.last
}

export const instanceAt = (state: CoreState, height: Height): Instance => state.instances.at(height, state.time.nowMs)

/** Returns whether the value and all its batches are available. */
export function isHeld(state: CoreState, value: Value | undefined): value is Value {
  return value?.batches.every((digest) => state.pool.has(digest)) ?? false
}

/**
 * Returns whether a value in an open instance refers to the batch, ignoring values that are rejected as oversized. Such
 * a batch must be kept even if its lane is full.
 */
export function isNamed(state: CoreState, digest: Digest): boolean {
  for (const instance of state.instances.values()) {
    for (const value of instance.values.values()) {
      if (value.batches.includes(digest) && !isRefusedValue(state, instance, value)) return true
    }
  }
  return false
}

/**
 * Returns the digest for which this replica may send WRITE in the current regency: the one that the SYNC binds, or else
 * the leader's proposal.
 */
export function eligibleDigest(state: CoreState, { height, proposals }: Instance): Digest | undefined {
  const { binding, number: regency } = state.regency
  if (height <= binding.base) return undefined
  if (height <= binding.top) return binding.digests.get(height)
  return proposals.get(regency)?.digest
}

export const isBound = ({ regency: { binding } }: CoreState, height: Height): boolean =>
  height > binding.base && height <= binding.top
