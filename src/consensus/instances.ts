import type { Digest, Height, Regency, Value } from '../types/index.js'
import type { CoreState, Instance } from './state.js'
import { VoteTable } from './votes.js'

/** Returns the highest instance in which this replica proposes, writes and locks (rule N2), within the view. */
export function windowTop({ executedFinal, options, lastHeight }: CoreState): Height {
  return Math.min(executedFinal + options.window, lastHeight ?? Number.POSITIVE_INFINITY)
}

/** Returns the highest instance that this replica accepts, counted from the durable height (rule N5). */
export function acceptTop({ durable, options, lastHeight }: CoreState): Height {
  return Math.min(durable + options.window, lastHeight ?? Number.POSITIVE_INFINITY)
}

/** Returns whether messages of an instance are kept. A peer that is ahead may already be in it. */
export function inReach(state: CoreState, height: Height): boolean {
  if (height <= state.durable || height > state.executedFinal + 2 * state.options.window) return false
  return state.lastHeight === undefined || height <= state.lastHeight
}

export function instanceAt(state: CoreState, height: Height): Instance {
  const known = state.instances.get(height)
  if (known !== undefined) return known
  const instance: Instance = {
    height,
    proposals: new Map(),
    values: new Map(),
    writes: new VoteTable(),
    accepts: new VoteTable(),
    ownWrite: undefined,
    ownAccept: undefined,
    lock: undefined,
    certificate: undefined,
    executed: undefined,
    executing: undefined,
    newsMs: state.nowMs,
    resentMs: state.nowMs,
    resends: 0,
  }
  state.instances.set(height, instance)
  return instance
}

/** Returns the instances above the durable height, ascending. */
export function openInstances(state: CoreState): readonly Instance[] {
  return [...state.instances.values()].sort((a, b) => a.height - b.height)
}

/** Returns whether the value and all its batches are available. */
export function isHeld(state: CoreState, value: Value | undefined): value is Value {
  return value?.batches.every((digest) => state.pool.has(digest)) ?? false
}

/** Returns whether a value of an open instance names the batch. Then it must be kept, even if its lane is full. */
export function isNamed(state: CoreState, digest: Digest): boolean {
  for (const instance of state.instances.values()) {
    for (const value of instance.values.values()) if (value.batches.includes(digest)) return true
  }
  return false
}

/**
 * Forgets the proposals of the regencies below this one, and their values unless a vote or a result rests on them. In
 * an idle network no block ends their instances, so a leader could otherwise pin more batches in each of its regencies.
 */
export function forgetProposals(instance: Instance, below: Regency): void {
  const { proposals, values, ownWrite, lock, ownAccept, certificate, executed, executing } = instance
  for (const regency of proposals.keys()) if (regency < below) proposals.delete(regency)
  const users = [ownWrite, lock, ownAccept, certificate, executed, executing, ...proposals.values()]
  for (const digest of values.keys()) if (!users.some((user) => user?.digest === digest)) values.delete(digest)
}

/**
 * Returns the digest for which this replica may send WRITE in the current regency: the bound one, or else the leader's
 * proposal.
 */
export function eligibleDigest(state: CoreState, { height, proposals }: Instance): Digest | undefined {
  const { binding, regency } = state
  if (height <= binding.base) return undefined
  if (height <= binding.top) return binding.digests.get(height)
  return proposals.get(regency)?.digest
}

export const isBound = ({ binding }: CoreState, height: Height): boolean =>
  height > binding.base && height <= binding.top
