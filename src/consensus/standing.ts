import { isBehind } from '../protocol/chain/index.js'
import type { Digest, ReplicaId } from '../protocol/types/index.js'
import type { PooledBatch } from './pool.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leads } from './state/index.js'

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
 * Returns how long this leader still waits before it names a batch, ms. It waits until a quorum without the author
 * holds the batch, but at most half of the time that a punctual leader has. Voters tolerate free proposals without the
 * batch for twice as long (rule L3).
 */
export function withheldMs(state: CoreState, batch: PooledBatch): number {
  const { options, quorum } = state
  const { nowMs } = state.time
  const peers = state.peers.statuses
  const leftMs = batch.receivedMs + punctualMs(state) / 2 - nowMs
  if (leftMs <= 0 || !withoutStanding(state).includes(batch.lane)) return 0
  const holders = options.view.replicas.filter(
    ({ id }) => id !== batch.lane && (id === options.self || shows(peers.get(id)?.lanes, batch)),
  )
  return holders.length < quorum.votes ? leftMs : 0
}

type Lanes = readonly { readonly lane: ReplicaId; readonly incarnation: number; readonly number: number }[]

/** Returns whether a held vector includes the batch. */
export function shows(lanes: Lanes | undefined, batch: PooledBatch): boolean {
  const held = lanes?.find(({ lane }) => lane === batch.lane)
  return held !== undefined && isBehind(held, batch)
}
