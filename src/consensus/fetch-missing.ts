import type { Digest, Lock, ReplicaId } from '../protocol/types/index.ts'
import { LIMITS } from '../protocol/types/index.ts'
import { isRefusedValue } from './bounds.ts'
import { resendAfterMs } from './clocks.ts'
import { eligibleDigest } from './instances.ts'
import type { Effect } from './interface.ts'
import { type CoreState, type Instance, leader, others } from './state/index.ts'
import { wantedLocks } from './stop-data.ts'
import { scheduleFetch } from './write.ts'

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

/**
 * Requests each missing batch or value from one peer at a time. It waits at least two round trips, and longer after
 * repeated attempts, before it asks the next peer (rule L6).
 */
export function fetchMissing(state: CoreState, out: Effect[]): void {
  const { fetches, options, peers, time } = state
  const wanted = missing(state)
  fetches.noteTimeout([...wanted.batches, ...wanted.values])
  if (wanted.batches.length + wanted.values.length === 0) return
  scheduleFetch(state, out)
  const answerMs = Math.max(options.timings.fetchAfterMs, 2 * peers.roundTripMs)
  const requests = new Map<ReplicaId, { batches: Digest[]; values: Digest[] }>()
  for (const kind of ['batches', 'values'] as const) {
    for (const digest of wanted[kind]) {
      const missingMs = options.timings.fetchAfterMs + fetches.noteMissing(digest, time.patienceMs)
      if (kind === 'batches' && isOnItsWay(state, missingMs)) continue
      const from = fetches.nextHolder(digest, likelyHolders(state, digest), answerMs, time.patienceMs)
      if (from === undefined) continue
      const request = requests.get(from) ?? { batches: [], values: [] }
      request[kind].push(digest)
      requests.set(from, request)
    }
  }
  for (const [from, what] of requests) out.push({ kind: 'fetch', what, from: [from] })
}

/**
 * Returns whether to keep waiting for a missing batch instead of fetching it.
 *
 * A proposal can arrive about one round trip before its batches. Also, if the quorum is making progress without this
 * replica while late batches keep arriving, its inbound links are slow, and a second copy would only slow them further.
 */
function isOnItsWay(state: CoreState, missingMs: number): boolean {
  const { fetches, heights, options, peers, time } = state
  if (missingMs < peers.roundTripMs) return true
  const isLeftOut = heights.final > heights.executedFinal || state.instances.get(heights.final + 1)?.lock !== undefined
  const isArriving = time.patienceMs - fetches.lateArrivalMs < resendAfterMs(state)
  return isLeftOut && isArriving && missingMs < options.timings.paceFinishMs
}

/**
 * Returns the peers to fetch from, with likely holders first and unreachable peers last.
 *
 * The leader comes first, because it proposed the batch and counts fetches to detect authors that withhold batches
 * (rule L5). Next come the members that voted for a value containing the batch, since they must hold it. The lane
 * positions in the peers' statuses are no help here: a proposal lists only digests, so the lane of a missing batch is
 * unknown.
 */
function likelyHolders(state: CoreState, digest: Digest): readonly ReplicaId[] {
  const holders = new Set<ReplicaId>([leader(state)])
  for (const { values, writes, accepts } of state.instances.values()) {
    for (const { message, sender } of [...writes.of(state.regency.number), ...accepts.of(state.regency.number)]) {
      if (message.digest === digest || values.get(message.digest)?.batches.includes(digest)) holders.add(sender)
    }
  }
  for (const { message, sender } of state.regency.stopData.values()) {
    const isLocked = ({ digest: value, height }: Lock): boolean =>
      value === digest || state.instances.get(height)?.values.get(value)?.batches.includes(digest) === true
    if (message.locks.some(isLocked)) holders.add(sender)
  }
  for (const id of others(state)) holders.add(id)
  holders.delete(state.options.self)
  const { links } = state
  // The leader counts as unreachable only if another peer is relaying its messages. Otherwise it could avoid these
  // requests just by going silent.
  const isOutOfReach = (id: ReplicaId): boolean => (id === leader(state) ? links.relays.has(id) : links.isUnheard(id))
  return [...holders].sort((a, b) => Number(isOutOfReach(a)) - Number(isOutOfReach(b)))
}
