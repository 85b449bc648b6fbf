import { isBehind } from '../protocol/chain/index.ts'
import type { Digest, ReplicaId } from '../protocol/types/index.ts'
import type { Effect } from './interface.ts'
import { headOf } from './lanes.ts'
import type { PooledBatch } from './pool.ts'
import { punctualMs } from './punctual.ts'
import { type CoreState, leads, others } from './state/index.ts'
import { withholdsFrom } from './withholding.ts'

/**
 * Defends against an author that sends its batches only to the leader, which would delay every block that includes one
 * (rule L5).
 *
 * The leader counts the proposed batches that other replicas had to fetch. A lane with too many temporarily loses its
 * "standing": the leader then forwards the lane's batches itself, and gives them time to reach a quorum before
 * proposing them.
 */

/**
 * Records that a member had to fetch batches that this leader proposed in the current regency. A batch's lane gets a
 * strike once f + 1 members have fetched the batch.
 */
export function onFetched(state: CoreState, from: ReplicaId, batches: readonly Digest[]): void {
  const { members, options, pool } = state
  const regency = state.regency.number
  if (!leads(state) || from === options.self || !members.has(from)) return
  // Correct authors withhold their batches from a member that is catching up (rule L9).
  if (withholdsFrom(state, from)) return
  for (const digest of batches) {
    const batch = pool.get(digest)
    const counts = batch !== undefined && batch.proposedIn === regency && batch.lane !== options.self
    if (!counts || batch.lane === from || batch.fetchedBy.has(from)) continue
    batch.fetchedBy.add(from)
    if (isFetched(state, batch)) state.standings.strike(batch.lane, state.time.nowMs)
  }
}

/**
 * Returns whether the number of members that fetched the batch has just reached f + 1, so that at least one is correct.
 */
const isFetched = ({ quorum }: CoreState, { fetchedBy }: PooledBatch): boolean => fetchedBy.size === quorum.f + 1

/**
 * Removes a strike (see state/standings.ts) from a lane when one of its proposed batches leaves the pool, provided that
 * at most f members had to fetch it.
 */
export function noteTaken(state: CoreState, { lane, proposedIn, fetchedBy }: PooledBatch): void {
  if (!leads(state) || proposedIn !== state.regency.number) return
  if (fetchedBy.size <= state.quorum.f) state.standings.credit(lane)
}

/**
 * Returns the lanes without standing. Only the leader tracks standing, so the result is empty on other replicas. It is
 * also empty if more than f lanes are affected, because the network is then slow and no author is to blame.
 */
export function withoutStanding(state: CoreState): readonly ReplicaId[] {
  if (!leads(state)) return []
  const lanes = state.standings.lost(state.time.nowMs)
  return lanes.length > state.quorum.f ? [] : lanes
}

/**
 * Forwards the batches of lanes that have lost their standing. Forwarded batches that are not yet final may use half of
 * the leader's send window, though each lane always gets one batch. The cap stops an author from shifting its traffic
 * onto the leader's uplink.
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
 * Returns how much longer the leader holds back a batch from a lane without standing, in ms. The wait ends when a
 * quorum, not counting the author, holds the batch, or when half of `punctualMs` has passed since the batch was
 * forwarded. Voters tolerate proposals that omit the batch for the full `punctualMs` (rule L3).
 */
export function withheldMs(state: CoreState, batch: PooledBatch): number {
  const { quorum } = state
  const { nowMs } = state.time
  const leftMs = (batch.forwardedMs ?? nowMs) + punctualMs(state) / 2 - nowMs
  if (leftMs <= 0 || !withoutStanding(state).includes(batch.lane)) return 0
  const holders = quorum.n - 1 - lacking(state, batch).length
  return holders < quorum.votes ? leftMs : 0
}

/** Returns the peers, other than the batch's author, whose status does not show that they hold it. */
export const lacking = (state: CoreState, batch: PooledBatch): readonly ReplicaId[] =>
  others(state).filter((id) => id !== batch.lane && !holds(state, id, batch))

/** Returns whether a peer's status shows that it holds the batch. */
export function holds(state: CoreState, peer: ReplicaId, batch: PooledBatch): boolean {
  const held = state.peers.statuses.get(peer)?.lanes.find(({ lane }) => lane === batch.lane)
  return held !== undefined && isBehind(held, batch)
}
