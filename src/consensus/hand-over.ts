import { isBehind } from '../protocol/chain/index.ts'
import type { ReplicaId } from '../protocol/types/index.ts'
import { resendAfterMs } from './clocks.ts'
import { isNamed } from './instances.ts'
import type { Effect } from './interface.ts'
import { headOf } from './lanes.ts'
import type { PooledBatch } from './pool.ts'
import { repairRound } from './repair-round.ts'
import { holds, lacking } from './standing.ts'
import { type CoreState, leader, others } from './state/index.ts'
import { claimedFinal, isBehindBy } from './withholding.ts'

/** Maximum number of batches per lane that one call to `handOver` resends. */
const BATCHES_MAX = 8

/**
 * Resends unproposed batches to peers whose status shows that they lack them (rule L3). Proposed batches are not
 * resent, because a replica that lacks one fetches it. The runtime skips peers that already have a copy in flight
 * (rule L9).
 */
export function handOver(state: CoreState, out: Effect[]): void {
  if (state.pool.size === 0 || isBehindBy(state, 1)) return
  const pauseMs = state.options.timings.statusMs + 2 * state.peers.roundTripMs
  for (const lane of state.pool.lanes()) {
    let handed = 0
    for (const batch of state.pool.gapless(lane, headOf(state, lane))) {
      if (handed === BATCHES_MAX) break
      const overdueMs = state.time.nowMs - batch.handedMs - (batch.handed === 0 ? 1 : 2) * pauseMs
      if (overdueMs < 0 || isProposed(state, batch)) continue
      const to = recipients(state, batch, overdueMs)
      if (to.length === 0) continue
      // A peer's status also omits a batch that it has finalized. Only executing its blocks tells the two apart.
      batch.handedAfter ??= claimedFinal(state)
      if (state.heights.executedFinal < batch.handedAfter) continue
      batch.handedAfter = undefined
      handed += 1
      batch.handed += 1
      batch.handedMs = state.time.nowMs
      out.push({ kind: 'send-batch', to, digest: batch.digest })
    }
  }
}

/**
 * Returns the peers to resend a batch to. Its author resends to every peer that lacks it. Other holders take turns
 * resending to the leader, and include the remaining peers if that keeps failing.
 */
function recipients(state: CoreState, batch: PooledBatch, overdueMs: number): readonly ReplicaId[] {
  const peers = lacking(state, batch)
  if (batch.lane === state.options.self) return peers
  // A leader that has restarted may lack a batch of its own lane.
  const lacksOwn = batch.lane === leader(state) && !holds(state, batch.lane, batch)
  if (!lacksOwn && !peers.includes(leader(state))) return []
  const isHolder = (id: ReplicaId): boolean => id !== batch.lane && !peers.includes(id)
  const targets = new Set([leader(state), ...(batch.handed > 1 ? peers : [])])
  return [...targets].filter((id) => overdueMs >= repairRound(state, id, batch.lane, isHolder) * resendAfterMs(state))
}

/**
 * Returns whether the batch is proposed at an open height in the current regency. Older proposals do not count, because
 * the current leader may never have received the batch.
 */
const isProposed = (state: CoreState, { digest, proposedIn }: PooledBatch): boolean =>
  proposedIn === state.regency.number && isNamed(state, digest)

/**
 * Drops batches that are stuck behind a gap because their author lost an earlier one. They are kept for one
 * deduplication window, after which all their transactions have expired. Also trims other replicas' lanes to the size
 * limit.
 */
export function dropDead(state: CoreState, out: Effect[]): void {
  if (state.pool.size === 0) return
  const { dedupWindowMs } = state.options
  const held = new Map(state.pool.lanes().map((lane) => [lane, state.pool.held(lane, headOf(state, lane))]))
  const digests = new Set(surplus(state).map(({ digest }) => digest))
  for (const batch of state.pool.all()) {
    if (state.time.nowMs - batch.receivedMs < dedupWindowMs) continue
    const position = held.get(batch.lane)
    if (position !== undefined && isBehind(position, batch) && !isBehind(headOf(state, batch.lane), batch)) continue
    if (!isNamed(state, batch.digest)) digests.add(batch.digest)
  }
  if (digests.size === 0) return
  for (const digest of digests) state.pool.remove(digest)
  out.push({ kind: 'drop-batches', digests: [...digests] })
}

const surplus = (state: CoreState): readonly PooledBatch[] =>
  others(state).flatMap((lane) => state.pool.surplus(lane, headOf(state, lane), (digest) => isNamed(state, digest)))
