import { type Height, LIMITS, type ReplicaId } from '../protocol/types/index.js'
import { onAnswer } from './abstention.js'
import { resendAfterMs } from './clocks.js'
import { beginDuties } from './duty.js'
import { UNWRITTEN_MAX } from './execution.js'
import type { Effect, Input } from './interface.js'
import { noteAbstainingPeer } from './propose.js'
import { noteLinks } from './relay.js'
import { repairRound } from './repair-turn.js'
import { type CoreState, leader } from './state/index.js'

/** Minimum time to wait for requested blocks, in resend periods, without and with the round trip in them. */
const FETCH_PERIODS = 8
const FETCH_TRIPS = 3
/** Number of resend periods without a new final block after which blocks are requested from peers. */
const STUCK_PERIODS = 4
/** Time for which an observer avoids a peer that has left a request unanswered, ms. */
const AVOID_MS = 10_000

/** Handles the status of a peer of any view. Helps a peer that is behind, and fetches from one that is ahead. */
export function onStatus(state: CoreState, input: Extract<Input, { kind: 'status' }>, out: Effect[]): void {
  const { from, status } = input
  state.peers.hear(from, status, input.votesLater)
  if (state.members.has(from)) {
    state.watch.hear(from)
    noteLinks(state, from, status)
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

/** Expects no more blocks from a request than the peer sent, so that the next ones are requested in time. */
export function noteSentBlocks(state: CoreState, { from, to }: Extract<Input, { kind: 'sent-blocks' }>): void {
  const blockFetch = state.blockFetches.blocks
  if (blockFetch?.peer === from && to < blockFetch.to) state.blockFetches.noteBlocks({ ...blockFetch, to })
}

/** Returns the highest final height that a certificate proves or a peer claims. A claim only triggers a fetch. */
function claimed(state: CoreState): number {
  let height = state.heights.final
  for (const status of state.peers.statuses.values()) height = Math.max(height, status.final)
  return height
}

/**
 * Fetches blocks if votes no longer help. This is the case if this replica is behind by more than the window, if its
 * execution contradicts a certificate, or if it has not advanced for a while and a peer has more final blocks. An
 * observer gets no votes, so it does not wait.
 */
export function fetchBlocks(state: CoreState, out: Effect[]): void {
  const { options } = state
  const { nowMs } = state.time
  const blockFetch = state.blockFetches.blocks
  const { executedFinal } = state.heights
  const target = claimed(state)
  // More blocks would only fill the memory if the disk is too slow.
  if (target <= executedFinal || executedFinal >= state.heights.durable + UNWRITTEN_MAX) return
  const periodMs = resendAfterMs(state)
  const following = blockFetch !== undefined && executedFinal >= blockFetch.to
  const patienceMs = Math.max(FETCH_PERIODS * options.timings.resendMs, FETCH_TRIPS * periodMs)
  const pending = following ? undefined : blockFetch
  const waiting = pending !== undefined && nowMs - pending.sentMs < patienceMs
  const observes = options.observes === true
  if (observes && pending !== undefined && !waiting) state.blockFetches.avoid(pending.peer, nowMs + AVOID_MS)
  const isAvoided = (peer: ReplicaId): boolean => state.blockFetches.isAvoided(peer, nowMs)
  if (waiting && !isAvoided(pending.peer)) return
  const farBehind = target > executedFinal + options.window
  const stuck = nowMs - state.heights.advancedMs >= STUCK_PERIODS * periodMs
  if (!observes && !farBehind && !stuck && !state.heights.contradicted) return
  const from = executedFinal + 1
  const to = Math.min(target, from + LIMITS.fetchBlocksMax - 1)
  const ahead = peersWith(state, from)
  const reliable = ahead.filter((id) => !isAvoided(id))
  // A peer that advertises blocks and withholds them must not delay the request to another one (rule O2).
  if (waiting && reliable.length === 0) return
  const choices = reliable.length > 0 ? reliable : ahead
  // Selects another peer each time, because the last one may not answer.
  const last = blockFetch === undefined ? -1 : choices.indexOf(blockFetch.peer)
  const peer = choices[(last + 1) % Math.max(1, choices.length)]
  if (peer === undefined) return
  state.blockFetches.noteBlocks({ to, sentMs: nowMs, peer })
  out.push({ kind: 'fetch', what: { batches: [], values: [], blocks: { from, to } }, from: [peer] })
}

/** Returns the peers that claim to have a block. */
function peersWith(state: CoreState, height: Height): readonly ReplicaId[] {
  const offering = [...state.peers.statuses]
    .filter(([, { final, oldest = 1 }]) => final >= height && oldest <= height)
    .map(([id]) => id)
  // One of f + 1 members is correct. Other peers may all belong to one organization.
  const members = offering.filter((id) => state.members.has(id))
  if (members.length <= state.quorum.f) return offering
  // If the network has grown since this view, it tolerates more faults, and all these members may be faulty (rule V5).
  return offering.filter((id) => state.members.has(id) || state.peers.laterVoters.has(id))
}
