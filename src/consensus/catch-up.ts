import type { Height, ReplicaId } from '../protocol/types/index.ts'
import { onAnswer } from './abstention.ts'
import { resendAfterMs } from './clocks.ts'
import { beginDuties } from './duty.ts'
import { UNWRITTEN_MAX } from './execution.ts'
import { eligibleDigest } from './instances.ts'
import type { Effect, Input } from './interface.ts'
import { noteAbstainingPeer } from './propose.ts'
import { noteLinks } from './relay.ts'
import { repairRound } from './repair-round.ts'
import { type CoreState, leader } from './state/index.ts'
import { isRejoining } from './withholding.ts'

/** Number of resend periods without a new final block after which blocks are requested from peers. */
const STUCK_PERIODS = 4
/** Time to wait for the next batch of a known proposal, before its block is downloaded instead, in ms. */
const BATCH_WAIT_MS = 2_000
/**
 * Maximum total wait for all batches of a proposal, in ms. Without this limit, an author could stall this replica by
 * sending the batches one at a time.
 */
const BATCHES_WAIT_MS_MAX = 10_000

/**
 * Handles a status from a peer in any view. Resends the current regency's STOPs and SYNC to a member that lacks them,
 * and fetches blocks if this replica is behind.
 */
export function onStatus(state: CoreState, input: Extract<Input, { kind: 'status' }>, out: Effect[]): void {
  const { from, status } = input
  state.peers.hear(from, status, input.votesLater)
  if (state.members.has(from)) {
    state.watch.hear(from)
    noteLinks(state, from, status)
    state.peers.noteCatchingUp(from, status.catchingUp === true, state.time.nowMs)
  }
  if (state.members.has(from) && status.view === state.options.view.id) {
    resendRegencyProof(state, input, out)
    if (from === leader(state)) beginDuties(state)
    if (status.abstention === 'barred' || status.abstention === 'lost')
      noteAbstainingPeer(state, from, status.abstainsUntil)
    onAnswer(state, input, out)
  }
  fetchBlocks(state, out)
}

/** Sends the STOPs of the current regency to a peer in a lower one, and the SYNC to a peer that lacks it. */
function resendRegencyProof(
  state: CoreState,
  { from, status }: Extract<Input, { kind: 'status' }>,
  out: Effect[],
): void {
  const { installedBy, number: regency, signedSync } = state.regency
  const lacksSync = status.regency < regency || (status.regency === regency && status.awaitsSync)
  if (!lacksSync) return
  const round = state.peers.noteNeed(from, 'regency', regency)
  if (round < repairRound(state, from, regency)) return
  if (status.regency < regency && installedBy.length > 0) {
    out.push({ kind: 'send-installation', to: [from], stops: installedBy })
  }
  if (signedSync !== undefined) out.push({ kind: 'relay', to: [from], message: signedSync })
}

/**
 * Requests blocks from peers when this replica cannot catch up through votes. The effect is repeated until the replica
 * has caught up, and lists the peers to fetch from (see `peersWith`). The runtime splits the range among them, and
 * skips blocks already in flight.
 */
export function fetchBlocks(state: CoreState, out: Effect[]): void {
  const { durable, executedFinal, final } = state.heights
  // A peer's claimed height only triggers a fetch, so it needs no proof.
  let to = final
  for (const status of state.peers.statuses.values()) to = Math.max(to, status.final)
  // Stop fetching while the disk is behind, because more blocks would only pile up in memory.
  if (to <= executedFinal || executedFinal >= durable + UNWRITTEN_MAX || !needsBlocks(state, to)) return
  const from = executedFinal + 1
  const sources = peersWith(state, from)
  if (sources.length > 0)
    out.push({ kind: 'fetch', what: { batches: [], values: [], blocks: { from, to } }, from: sources })
}

function needsBlocks(state: CoreState, claimed: Height): boolean {
  const { catchUp, heights, options, time } = state
  // Observers receive no votes. And if a certificate contradicts the local header, only the certified blocks can
  // resolve that.
  if (options.observes === true || heights.contradicted) return true
  if (isRejoining(state)) return needsBlocksToRejoin(state)
  const top = heights.executedFinal + options.window
  // If this replica is already catching up by download, or has just started, fetch as soon as any peer claims to be
  // more than a window ahead.
  if (catchUp.source === 'download' && claimed > top) return true
  if (catchUp.source === 'votes' && awaitsBatches(state)) return false
  if (time.nowMs - heights.advancedMs >= STUCK_PERIODS * resendAfterMs(state)) return true
  // Require a certificate above the window, or f + 1 members that claim a final height there. Otherwise one liar could
  // make an up-to-date voter download every block.
  const ahead = [...state.peers.statuses].filter(([id, { final }]) => final > top && state.members.has(id))
  return heights.final > top || ahead.length > state.quorum.f
}

/**
 * A rejoining replica downloads at once the blocks whose votes were withheld (rule L9). From the first height for which
 * it has messages, it downloads only if it is stuck. A reply would delay the batches and votes on its downlink, and so
 * provoke the next download.
 */
function needsBlocksToRejoin(state: CoreState): boolean {
  const { catchUp, heights, instances, time } = state
  if (catchUp.source === 'download' && instances.get(heights.executedFinal + 1) === undefined) return true
  return time.nowMs - heights.advancedMs >= 2 * STUCK_PERIODS * resendAfterMs(state) && !awaitsBatches(state)
}

/**
 * Returns whether the next block is only waiting for batches that are probably in flight. Downloading the block would
 * transfer them twice.
 */
function awaitsBatches(state: CoreState): boolean {
  const { advancedMs, executedFinal, finalMs } = state.heights
  const instance = state.instances.get(executedFinal + 1)
  const digest = instance && (instance.certificate?.digest ?? eligibleDigest(state, instance))
  const value = digest === undefined ? undefined : instance?.values.get(digest)
  if (instance === undefined || value === undefined) return false
  const arrivals = value.batches.flatMap((batch) => state.pool.get(batch)?.receivedMs ?? [])
  if (arrivals.length === value.batches.length) return false
  const sinceMs = Math.max(advancedMs, finalMs.get(instance.height) ?? 0)
  const { nowMs } = state.time
  return nowMs - Math.max(sinceMs, ...arrivals) < BATCH_WAIT_MS && nowMs - sinceMs < BATCHES_WAIT_MS_MAX
}

/** Returns the peers that claim to have a block. */
function peersWith(state: CoreState, height: Height): readonly ReplicaId[] {
  const offering = [...state.peers.statuses]
    .filter(([, { final, oldest = 1 }]) => final >= height && oldest <= height)
    .map(([id]) => id)
  // Prefer members if at least f + 1 have the block, since at least one of those is correct. Non-members give no such
  // guarantee: they may all belong to one organization.
  const members = offering.filter((id) => state.members.has(id))
  if (members.length <= state.quorum.f) return offering
  // Also include the voters of later views. If the network has grown since this view, it tolerates more than this
  // view's f faults, so even f + 1 of this view's members could all be faulty (rule V5).
  return offering.filter((id) => state.members.has(id) || state.peers.laterVoters.has(id))
}
