import { abstainsUntil, abstentionOf, concludeAnswers, mayPromise, requestedRegency } from './abstention.ts'
import { askOthers } from './asking.ts'
import { fetchBlocks } from './catch-up.ts'
import { finishTimeoutMs, resendAfterMs, updateClocks } from './clocks.ts'
import { noteUnconfirmed } from './duty.ts'
import { fetchMissing } from './fetch-missing.ts'
import { dropDead, handOver } from './hand-over.ts'
import { periods } from './idle.ts'
import type { Effect, Timer } from './interface.ts'
import { propose } from './propose.ts'
import { reviewRequest } from './regency.ts'
import { reviewLinks } from './relay.ts'
import { resend } from './resend.ts'
import type { CoreState } from './state/index.ts'
import { sendStopData, trySync } from './stop-data.ts'
import { reviewCatchingUp } from './withholding.ts'

/** Minimum interval between resends of a STOPDATA, in resend periods. */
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
  updateClocks(state)
  noteUnconfirmed(state)
  askOthers(state, out)
  concludeAnswers(state, out)
  reviewRequest(state, out)
  if (state.regency.phase === 'syncing') resendStopData(state, out)
  else for (const instance of state.instances.ascending()) resend(state, instance, out)
  handOver(state, out)
  reviewCatchingUp(state)
  if (state.time.nowMs - state.peers.statusSentMs >= statusMs) {
    dropDead(state, out)
    sendStatus(state, out)
  }
  fetchBlocks(state, out)
  propose(state, out)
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
      ...(state.catchUp.phase(state.time.nowMs) === 'catching-up' ? { catchingUp: true } : {}),
    },
  })
}

export function highestExecuted(state: CoreState): number {
  let height = state.heights.executedFinal
  while (state.instances.get(height + 1)?.executed !== undefined) height += 1
  return height
}
