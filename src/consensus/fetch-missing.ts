import type { Digest, ReplicaId } from '../protocol/types/index.js'
import { LIMITS } from '../protocol/types/index.js'
import { isRefusedValue } from './bounds.js'
import { eligibleDigest } from './instances.js'
import type { Effect } from './interface.js'
import { type CoreState, type Instance, leader, leads, others } from './state/index.js'
import { wantedLocks } from './stop-data.js'

/** Returns missing values and batches of open instances. */
function missing(state: CoreState): { readonly batches: readonly Digest[]; readonly values: readonly Digest[] } {
  const batches = new Set<Digest>()
  const values = new Set<Digest>()
  const need = (instance: Instance | undefined, digest: Digest | undefined): void => {
    if (digest === undefined) return
    const value = instance?.values.get(digest)
    if (value === undefined) values.add(digest)
    else if (instance !== undefined && isRefusedValue(state, instance, value)) return
    for (const batch of value?.batches ?? []) if (!state.pool.has(batch)) batches.add(batch)
  }
  for (const instance of state.instances.values()) {
    if (instance.height <= state.heights.executedFinal) continue
    need(instance, eligibleDigest(state, instance))
    need(instance, instance.certificate?.digest)
    if (instance.lock?.regency === state.regency.number) need(instance, instance.lock.digest)
  }
  for (const lock of wantedLocks(state)) need(state.instances.get(lock.height), lock.digest)
  const { fetchItemsMax } = LIMITS
  return { batches: [...batches].slice(0, fetchItemsMax), values: [...values].slice(0, fetchItemsMax) }
}

/** Fetches missing data from one peer at a time, and after 2 R from another one. Small values are fetched from two. */
export function fetchMissing(state: CoreState, out: Effect[]): void {
  const { batches, values } = missing(state)
  state.fetches.noteTimeout(batches)
  if (batches.length + values.length === 0) return
  state.fetches.setTimer()
  const againMs = Math.max(state.options.timings.fetchAfterMs, 2 * state.peers.roundTripMs)
  out.push({ kind: 'set-timer', timer: 'fetch', afterMs: againMs })
  for (const [from, digests] of holdersOf(state, batches, againMs)) {
    out.push({ kind: 'fetch', what: { batches: digests, values: [] }, from: [from] })
  }
  if (values.length === 0) return
  const peers = state.fetches.inTurn(others(state))
  const first = state.fetches.turn % 2 === 1 && !leads(state) ? leader(state) : peers[0]
  const second = peers.find((id) => id !== first)
  const from = [first, second].filter((id) => id !== undefined)
  out.push({ kind: 'fetch', what: { batches: [], values }, from })
}

/** Selects the next peer for each missing batch. */
function holdersOf(
  state: CoreState,
  batches: readonly Digest[],
  periodMs: number,
): ReadonlyMap<ReplicaId, readonly Digest[]> {
  const byPeer = new Map<ReplicaId, Digest[]>()
  for (const digest of batches) {
    const from = state.fetches.nextHolder(digest, likelyHolders(state, digest), periodMs, state.time.patienceMs)
    if (from !== undefined) byPeer.set(from, [...(byPeer.get(from) ?? []), digest])
  }
  return byPeer
}

/**
 * Returns the peers to ask for a batch, likely holders first. The leader comes first, because it named the batch and
 * judges its author by the fetches (rule L5). Members that voted for a value with the batch hold it, so they come next.
 * Held vectors do not help: a proposal names digests, and without the batch its lane is unknown.
 */
function likelyHolders(state: CoreState, digest: Digest): readonly ReplicaId[] {
  const holders = new Set<ReplicaId>([leader(state)])
  for (const { values, writes, accepts } of state.instances.values()) {
    for (const { message, sender } of [...writes.of(state.regency.number), ...accepts.of(state.regency.number)]) {
      if (values.get(message.digest)?.batches.includes(digest) === true) holders.add(sender)
    }
  }
  for (const id of others(state)) holders.add(id)
  holders.delete(state.options.self)
  return [...holders]
}
