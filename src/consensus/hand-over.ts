import { isBehind } from '../protocol/chain/index.js'
import type { LanePlace, ReplicaId } from '../protocol/types/index.js'
import { isNamed } from './instances.js'
import type { Effect } from './interface.js'
import { headOf } from './lanes.js'
import type { PooledBatch } from './pool.js'
import { shows, withoutStanding } from './standing.js'
import { type CoreState, leader, others } from './state/index.js'

/** Maximum number of batches per lane and peer that are sent at once. */
const BATCHES_MAX = 8
/** Maximum number of times that the pause doubles, so that a peer does not wait long after an absence. */
const DOUBLINGS_MAX = 1
/** Speed of a slow uplink (2 Mbit/s), bytes per ms. A batch may still be queued for as long as this link would take. */
const SLOW_UPLINK_BYTES_PER_MS = 250

/**
 * Sends batches to peers whose held vector lacks them (rule L3). The author sends to all peers, and other replicas send
 * to the leader first. The status of a peer shows what it holds, so a high latency alone never causes a duplicate. A
 * proposed batch is not resent, because whoever lacks it fetches it. A leader immediately forwards the batches
 * of a lane without standing (rule L5).
 */
export function handOver(state: CoreState, out: Effect[]): void {
  const pauseMs = state.options.timings.statusMs + 2 * state.peers.roundTripMs
  const untrusted = withoutStanding(state)
  for (const lane of state.pool.lanes()) {
    let place: LanePlace = headOf(state, lane)
    let queuedBytes = 0
    for (let handed = 0; handed < BATCHES_MAX; ) {
      const batch = state.pool.next(lane, place)
      if (batch === undefined) break
      place = batch
      queuedBytes += batch.bytes
      const sinceMs = Math.max(batch.receivedMs, batch.handedMs)
      const isUrgent = batch.handed === 0 && untrusted.includes(lane)
      const waitMs = pauseMs * 2 ** Math.min(batch.handed, DOUBLINGS_MAX) + sendingMs(state, lane, queuedBytes)
      if (!isUrgent && state.time.nowMs - sinceMs < waitMs) continue
      const to = lacking(state, batch, untrusted.includes(lane))
      if (to.length === 0 || (!isUrgent && isProposed(state, batch))) continue
      handed += 1
      batch.handed += 1
      batch.handedMs = state.time.nowMs
      out.push({ kind: 'send-batch', to, digest: batch.digest })
    }
  }
}

/** Returns whether an open height of the current regency names the batch. A later leader may never have received it. */
const isProposed = (state: CoreState, { digest, proposedIn }: PooledBatch): boolean =>
  proposedIn === state.regency.number && isNamed(state, digest)

/**
 * Returns how long an author may need to send these bytes to all peers, ms. Other replicas allow less, because they must
 * hand a batch to the leader before they blame it for not showing the batch.
 */
function sendingMs(state: CoreState, author: ReplicaId, bytes: number): number {
  const { finishMs } = state.options.timings
  const msMax = author === state.options.self ? finishMs : finishMs / 2
  return Math.min(Math.floor((bytes * (state.quorum.n - 1)) / SLOW_UPLINK_BYTES_PER_MS), msMax)
}

/**
 * Drops batches that can never be executed, because the author lost an earlier one. All their transactions expire
 * within the dedup window. Also cuts the lanes of others back to their limit.
 */
export function dropDead(state: CoreState, out: Effect[]): void {
  if (state.pool.size === 0) return
  const { dedupWindowMs } = state.options
  const held = new Map(state.pool.lanes().map((lane) => [lane, state.pool.held(lane, headOf(state, lane))]))
  const digests = new Set(surplus(state).map(({ digest }) => digest))
  for (const batch of state.pool.all()) {
    if (state.time.nowMs - batch.receivedMs < dedupWindowMs) continue
    const place = held.get(batch.lane)
    if (place !== undefined && isBehind(place, batch) && !isBehind(headOf(state, batch.lane), batch)) continue
    if (!isNamed(state, batch.digest)) digests.add(batch.digest)
  }
  if (digests.size === 0) return
  for (const digest of digests) state.pool.remove(digest)
  out.push({ kind: 'drop-batches', digests: [...digests] })
}

const surplus = (state: CoreState): readonly PooledBatch[] =>
  others(state).flatMap((lane) => state.pool.surplus(lane, headOf(state, lane), (digest) => isNamed(state, digest)))

function lacking(state: CoreState, batch: PooledBatch, toAll: boolean): readonly ReplicaId[] {
  const isOwn = batch.lane === state.options.self
  if (toAll && !isOwn)
    return others(state).filter((id) => id !== batch.lane && !shows(state.peers.statuses.get(id)?.lanes, batch))
  const asked = isOwn || batch.handed > 1 ? others(state) : others(state).filter((id) => id === leader(state))
  return asked.filter((id) => !shows(state.peers.statuses.get(id)?.lanes, batch))
}
