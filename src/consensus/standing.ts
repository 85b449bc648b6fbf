import { isBehind } from '../chain/index.js'
import type { Digest, ReplicaId } from '../types/index.js'
import type { PooledBatch } from './pool.js'
import { punctualMs } from './punctual.js'
import { type CoreState, leads } from './state.js'

/**
 * The standing of a lane (rule L5). A leader counts the named batches that others had to fetch. A lane with many of them
 * loses its standing for a while: the leader forwards its batches itself, and names them only when a quorum holds them.
 * Otherwise an author that sends its batches only to the leader would delay every block that names one.
 */

/** Excess of fetched batches over others at which a lane loses its standing. */
const STRIKES_MAX = 3
/** Duration of the first loss, ms. It doubles with each further loss, up to eight times. */
const LOST_MS = 60_000
const LOST_DOUBLINGS_MAX = 3
/** Time with standing after which losses are forgotten, ms. */
const CLEAN_MS = 600_000

/** Counts fetches of batches that this leader named in the current regency. */
export function onFetched(state: CoreState, from: ReplicaId, batches: readonly Digest[]): void {
  const { members, options, pool, regency } = state
  if (!leads(state) || from === options.self || !members.has(from)) return
  for (const digest of batches) {
    const batch = pool.get(digest)
    const counts = batch !== undefined && batch.proposedIn === regency && batch.lane !== options.self
    if (!counts || batch.lane === from || batch.fetchedBy.has(from)) continue
    batch.fetchedBy.add(from)
    if (isFetched(state, batch)) strike(state, batch.lane)
  }
}

/** f + 1 members fetched the batch, so at least one of them is correct. */
const isFetched = ({ quorum }: CoreState, { fetchedBy }: PooledBatch): boolean => fetchedBy.size === quorum.f + 1

function strike(state: CoreState, lane: ReplicaId): void {
  const standing = state.standings.get(lane) ?? { strikes: 0, lostUntilMs: Number.NEGATIVE_INFINITY, losses: 0 }
  state.standings.set(lane, standing)
  if (standing.lostUntilMs > state.nowMs) return
  standing.strikes += 1
  if (standing.strikes < STRIKES_MAX) return
  if (state.nowMs - standing.lostUntilMs >= CLEAN_MS) standing.losses = 0
  standing.lostUntilMs = state.nowMs + LOST_MS * 2 ** Math.min(standing.losses, LOST_DOUBLINGS_MAX)
  standing.losses += 1
  standing.strikes = 0
}

/** Credits the author if a named batch leaves the pool and nobody had to fetch it. */
export function noteTaken(state: CoreState, { lane, proposedIn, fetchedBy }: PooledBatch): void {
  const standing = state.standings.get(lane)
  if (standing === undefined || !leads(state) || proposedIn !== state.regency) return
  if (fetchedBy.size <= state.quorum.f) standing.strikes = Math.max(0, standing.strikes - 1)
}

/**
 * Returns the lanes without standing. If there are more than f of them, the network is slow and no author is to blame,
 * so the result is empty.
 */
export function withoutStanding(state: CoreState): readonly ReplicaId[] {
  if (state.standings.size === 0 || !leads(state)) return []
  const lanes = [...state.standings].filter(([, { lostUntilMs }]) => lostUntilMs > state.nowMs).map(([lane]) => lane)
  return lanes.length > state.quorum.f ? [] : lanes
}

/**
 * Returns how long this leader still waits before it names a batch, ms. It waits until a quorum without the author
 * holds the batch, but at most half of the time that a punctual leader has. Voters tolerate free proposals without the
 * batch for twice as long (rule L3).
 */
export function withheldMs(state: CoreState, batch: PooledBatch): number {
  const { nowMs, options, peers, quorum } = state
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
