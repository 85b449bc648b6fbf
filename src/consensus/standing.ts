import { isBehind } from '../protocol/chain/index.js'
import type { Digest, ReplicaId } from '../protocol/types/index.js'
import type { Effect } from './interface.js'
import { headOf } from './lanes.js'
import type { PooledBatch } from './pool.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leads, others } from './state/index.js'

/**
 * The standing of a lane (rule L5). A leader counts the named batches that others had to fetch. A lane with many of them
 * loses its standing for a while: the leader forwards its batches itself, and names them only when a quorum holds them.
 * Otherwise an author that sends its batches only to the leader would delay every block that names one.
 */

/** Counts fetches of batches that this leader named in the current regency. */
export function onFetched(state: CoreState, from: ReplicaId, batches: readonly Digest[]): void {
  const { members, options, pool } = state
  const regency = state.regency.number
  if (!leads(state) || from === options.self || !members.has(from)) return
  for (const digest of batches) {
    const batch = pool.get(digest)
    const counts = batch !== undefined && batch.proposedIn === regency && batch.lane !== options.self
    if (!counts || batch.lane === from || batch.fetchedBy.has(from)) continue
    batch.fetchedBy.add(from)
    if (isFetched(state, batch)) state.standings.strike(batch.lane, state.time.nowMs)
  }
}

/** f + 1 members fetched the batch, so at least one of them is correct. */
const isFetched = ({ quorum }: CoreState, { fetchedBy }: PooledBatch): boolean => fetchedBy.size === quorum.f + 1

/** Credits the author if a named batch leaves the pool and nobody had to fetch it. */
export function noteTaken(state: CoreState, { lane, proposedIn, fetchedBy }: PooledBatch): void {
  if (!leads(state) || proposedIn !== state.regency.number) return
  if (fetchedBy.size <= state.quorum.f) state.standings.credit(lane)
}

/**
 * Returns the lanes without standing. If there are more than f of them, the network is slow and no author is to blame,
 * so the result is empty.
 */
export function withoutStanding(state: CoreState): readonly ReplicaId[] {
  if (!leads(state)) return []
  const lanes = state.standings.lost(state.time.nowMs)
  return lanes.length > state.quorum.f ? [] : lanes
}

/**
 * Forwards the batches of the lanes without standing. Until they are final, they take up at most one batch per lane, or
 * else half of this leader's send window, so an author cannot fill the leader's uplink instead of its own.
 */
export function forwardWithheld(state: CoreState, out: Effect[]): void {
  const lanes = withoutStanding(state)
  for (const lane of lanes) {
    let bytes = 0
    for (const batch of state.pool.gapless(lane, headOf(state, lane))) {
      if (bytes > 0 && bytes + batch.bytes > state.peers.windowBytes / 2 / lanes.length) break
      bytes += batch.bytes
      if (batch.forwardedMs !== undefined || batch.proposedIn === state.regency.number) continue
      batch.forwardedMs = state.time.nowMs
      const to = lacking(state, batch)
      if (to.length > 0) out.push({ kind: 'send-batch', to, digest: batch.digest })
    }
  }
}

/**
 * Returns how long this leader still waits before it names a batch, ms. It waits until a quorum without the author
 * holds the batch, but after forwarding it at most half of the time that a punctual leader has. Voters tolerate free
 * proposals without the batch for twice as long (rule L3).
 */
export function withheldMs(state: CoreState, batch: PooledBatch): number {
  const { quorum } = state
  const { nowMs } = state.time
  const leftMs = (batch.forwardedMs ?? nowMs) + punctualMs(state) / 2 - nowMs
  if (leftMs <= 0 || !withoutStanding(state).includes(batch.lane)) return 0
  const holders = quorum.n - 1 - lacking(state, batch).length
  return holders < quorum.votes ? leftMs : 0
}

/** Returns the peers, other than its author, whose held vectors lack a batch. */
export const lacking = (state: CoreState, batch: PooledBatch): readonly ReplicaId[] =>
  others(state).filter((id) => id !== batch.lane && !holds(state, id, batch))

/** Returns whether a peer's held vector includes the batch. */
export function holds(state: CoreState, peer: ReplicaId, batch: PooledBatch): boolean {
  const held = state.peers.statuses.get(peer)?.lanes.find(({ lane }) => lane === batch.lane)
  return held !== undefined && isBehind(held, batch)
}
