import type { Message } from '../protocol/types/index.js'
import { abstainsUntil, abstentionOf, concludeAnswers, mayPromise, mayVote, requestedRegency } from './abstention.js'
import { askOthers } from './asking.js'
import { fetchBlocks } from './catch-up.js'
import { finishTimeoutMs, resendAfterMs, windClocks } from './clocks.js'
import { noteUnshown } from './duty.js'
import { acceptMessage } from './execution.js'
import { fetchMissing } from './fetch-missing.js'
import { dropDead, handOver } from './hand-over.js'
import { eligibleDigest, windowTop } from './instances.js'
import type { Effect, Timer } from './interface.js'
import { propose } from './propose.js'
import { reviewRequest } from './regency.js'
import { reviewLinks } from './relay.js'
import { repairRound } from './repair-turn.js'
import { periods } from './rest.js'
import { type CoreState, type Instance, leads, others } from './state/index.js'
import { sendStopData, trySync } from './stop-data.js'
import { scheduleFetch } from './write.js'

/** Maximum number of times that the pause between repetitions doubles. */
const DOUBLINGS_MAX = 4
/** Interval at which STOPDATA is sent again, in resend periods. */
const STOP_DATA_PERIODS = 4

export function onTimeout(state: CoreState, timer: Timer, out: Effect[]): void {
  switch (timer) {
    case 'tick':
      onTick(state, out)
      return
    case 'propose':
      onProposeTimeout(state, out)
      return
    case 'fetch':
      fetchMissing(state, out)
      return
  }
}

function onProposeTimeout(state: CoreState, out: Effect[]): void {
  const proposeAtMs = state.proposer.dueMs
  const { nowMs } = state.time
  // The wait was cancelled, because a proposal was made in the meantime.
  if (proposeAtMs === undefined) return
  if (nowMs < proposeAtMs) {
    // Timers and clocks round differently, so the timer may fire slightly early.
    out.push({ kind: 'set-timer', timer: 'propose', afterMs: proposeAtMs - nowMs })
    return
  }
  state.proposer.waitUntil(undefined)
  propose(state, out, true)
}

function onTick(state: CoreState, out: Effect[]): void {
  const { tickMs, statusMs } = periods(state)
  out.push({ kind: 'set-timer', timer: 'tick', afterMs: tickMs })
  windClocks(state)
  noteUnshown(state)
  askOthers(state, out)
  concludeAnswers(state, out)
  reviewRequest(state, out)
  if (state.regency.phase === 'syncing') resendStopData(state, out)
  else for (const instance of state.instances.ascending()) resend(state, instance, out)
  handOver(state, out)
  if (state.time.nowMs - state.peers.statusSentMs >= statusMs) {
    dropDead(state, out)
    sendStatus(state, out)
  }
  fetchBlocks(state, out)
  propose(state, out)
}

/** Resends messages for an instance that has had no news for a while, because any message may be lost (rule L6). */
function resend(state: CoreState, instance: Instance, out: Effect[]): void {
  if (instance.height <= state.heights.final) return
  const pauseMs = resendAfterMs(state) * 2 ** Math.min(instance.resends, DOUBLINGS_MAX)
  if (state.time.nowMs - Math.max(instance.newsMs, instance.resentMs) < pauseMs) return
  instance.noteResent(state.time.nowMs)
  if (eligibleDigest(state, instance) !== undefined) scheduleFetch(state, out)
  // An orderly stop can leave WRITEs above the window, if the blocks that opened it did not reach the ledger (rule N2).
  if (!mayVote(state) || instance.height > windowTop(state)) return
  for (const message of ownMessages(state, instance)) out.push({ kind: 'send', to: 'view', message })
  if (instance.height === state.heights.final + 1 && instance.resends > 1) relayOthers(state, instance, out)
}

function ownMessages(state: CoreState, instance: Instance): readonly Message[] {
  const { height, ownWrite, ownAccept } = instance
  const regency = state.regency.number
  const messages: Message[] = []
  const proposal = instance.proposals.get(regency)
  const value = proposal === undefined ? undefined : instance.values.get(proposal.digest)
  if (leads(state) && value !== undefined) messages.push({ kind: 'propose', height, regency, value })
  if (ownWrite?.regency === regency) messages.push({ kind: 'write', height, regency, digest: ownWrite.digest })
  const accept = ownAccept?.regency === regency ? acceptMessage(instance) : undefined
  if (accept !== undefined) messages.push(accept)
  return messages
}

/**
 * The lowest open height is stuck. Forwarding the votes of others helps if some replicas cannot reach each other
 * directly.
 */
function relayOthers(state: CoreState, { height, lock, accepts, resends }: Instance, out: Effect[]): void {
  const to = others(state).filter((peer) => repairRound(state, peer, height) <= resends - 2)
  if (to.length === 0) return
  if (lock?.regency === state.regency.number) out.push({ kind: 'send-certificate', to, certificate: lock })
  for (const message of accepts.of(state.regency.number)) {
    if (message.sender !== state.options.self) out.push({ kind: 'relay', to, message })
  }
}

function resendStopData(state: CoreState, out: Effect[]): void {
  trySync(state, out)
  const pauseMs = Math.max(STOP_DATA_PERIODS * resendAfterMs(state), finishTimeoutMs(state) / STOP_DATA_PERIODS)
  if (state.time.nowMs - state.regency.stopDataSentMs < pauseMs || !mayPromise(state, state.regency.number)) return
  sendStopData(state, out)
}

function sendStatus(state: CoreState, out: Effect[]): void {
  state.peers.noteStatusSent(state.time.nowMs)
  const abstention = abstentionOf(state)
  out.push({
    kind: 'send-status',
    status: {
      view: state.options.view.id,
      regency: state.regency.number,
      requested: requestedRegency(state),
      executed: highestExecuted(state),
      final: state.heights.executedFinal,
      abstainsUntil: abstention === undefined ? 0 : abstainsUntil(state),
      awaitsSync: state.regency.phase === 'syncing',
      lanes: state.pool.heldVector(state.heights.heads),
      links: { broken: reviewLinks(state) },
      roundTripMs: Math.round(state.peers.ownRoundTripMs),
      ...(abstention === undefined ? {} : { abstention: abstention }),
    },
  })
}

export function highestExecuted(state: CoreState): number {
  let height = state.heights.executedFinal
  while (state.instances.get(height + 1)?.executed !== undefined) height += 1
  return height
}
