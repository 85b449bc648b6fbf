import type { Digest, Message, ReplicaId } from '../types/index.js'
import { LIMITS } from '../types/index.js'
import { abstainsUntil, abstentionOf, askedRegency, concludeAnswers, mayPromise, mayVote } from './abstention.js'
import { askOthers } from './asking.js'
import { fetchBlocks } from './catch-up.js'
import { finishTimeoutMs, resendAfterMs, roundTripMs, windClocks } from './clocks.js'
import { noteUnshown } from './duty.js'
import { acceptMessage } from './execution.js'
import { dropDead, handOver } from './hand-over.js'
import { eligibleDigest, openInstances } from './instances.js'
import type { Effect, Timer } from './interface.js'
import { propose } from './propose.js'
import { reviewRequest } from './regency.js'
import { periods } from './rest.js'
import { type CoreState, type Instance, leader, leads, others, peersInTurn } from './state.js'
import { sendStopData, trySync, wantedLocks } from './stop-data.js'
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
      state.fetchTimerSet = false
      fetchMissing(state, out)
      return
  }
}

function onProposeTimeout(state: CoreState, out: Effect[]): void {
  const { proposeAtMs, nowMs } = state
  // The wait was cancelled, because a proposal was made in the meantime.
  if (proposeAtMs === undefined) return
  if (nowMs < proposeAtMs) {
    // Timers and clocks round differently, so the timer may fire slightly early.
    out.push({ kind: 'set-timer', timer: 'propose', afterMs: proposeAtMs - nowMs })
    return
  }
  state.proposeAtMs = undefined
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
  if (state.phase === 'syncing') resendStopData(state, out)
  else for (const instance of openInstances(state)) resend(state, instance, out)
  handOver(state, out)
  if (state.nowMs - state.lastStatusMs >= statusMs) {
    dropDead(state, out)
    sendStatus(state, out)
  }
  fetchBlocks(state, out)
  propose(state, out)
}

/** Resends messages for an instance that has had no news for a while, because any message may be lost (rule L6). */
function resend(state: CoreState, instance: Instance, out: Effect[]): void {
  if (instance.height <= state.final) return
  const pauseMs = resendAfterMs(state) * 2 ** Math.min(instance.resends, DOUBLINGS_MAX)
  if (state.nowMs - Math.max(instance.newsMs, instance.resentMs) < pauseMs) return
  instance.resentMs = state.nowMs
  instance.resends += 1
  if (eligibleDigest(state, instance) !== undefined) scheduleFetch(state, out)
  if (!mayVote(state)) return
  for (const message of ownMessages(state, instance)) out.push({ kind: 'send', to: 'view', message })
  if (instance.height === state.final + 1 && instance.resends > 1) relayOthers(state, instance, out)
}

function ownMessages(state: CoreState, instance: Instance): readonly Message[] {
  const { height, ownWrite, ownAccept } = instance
  const { regency } = state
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
function relayOthers(state: CoreState, { lock, accepts }: Instance, out: Effect[]): void {
  const to = others(state)
  if (lock?.regency === state.regency) out.push({ kind: 'send-certificate', to, certificate: lock })
  for (const message of accepts.of(state.regency)) {
    if (message.sender !== state.options.self) out.push({ kind: 'relay', to, message })
  }
}

function resendStopData(state: CoreState, out: Effect[]): void {
  trySync(state, out)
  const pauseMs = Math.max(STOP_DATA_PERIODS * resendAfterMs(state), finishTimeoutMs(state) / STOP_DATA_PERIODS)
  if (state.nowMs - state.lastStopDataMs < pauseMs || !mayPromise(state, state.regency)) return
  sendStopData(state, out)
}

export function sendStatus(state: CoreState, out: Effect[]): void {
  state.lastStatusMs = state.nowMs
  const abstention = abstentionOf(state)
  out.push({
    kind: 'send-status',
    status: {
      view: state.options.view.id,
      regency: state.regency,
      requested: askedRegency(state),
      executed: highestExecuted(state),
      final: state.executedFinal,
      abstainsUntil: abstention === undefined ? 0 : abstainsUntil(state),
      awaitsSync: state.phase === 'syncing',
      lanes: state.pool.heldVector(state.heads),
      roundTripMs: Math.round(state.roundTripMs),
      ...(abstention === undefined ? {} : { abstention: abstention }),
    },
  })
}

export function highestExecuted(state: CoreState): number {
  let height = state.executedFinal
  while (state.instances.get(height + 1)?.executed !== undefined) height += 1
  return height
}

/** Returns missing values and batches of open instances. */
function missing(state: CoreState): { readonly batches: readonly Digest[]; readonly values: readonly Digest[] } {
  const batches = new Set<Digest>()
  const values = new Set<Digest>()
  const need = (instance: Instance | undefined, digest: Digest | undefined): void => {
    if (digest === undefined) return
    const value = instance?.values.get(digest)
    if (value === undefined) values.add(digest)
    for (const batch of value?.batches ?? []) if (!state.pool.has(batch)) batches.add(batch)
  }
  for (const instance of state.instances.values()) {
    if (instance.height <= state.executedFinal) continue
    need(instance, eligibleDigest(state, instance))
    need(instance, instance.certificate?.digest)
    if (instance.lock?.regency === state.regency) need(instance, instance.lock.digest)
  }
  for (const lock of wantedLocks(state)) need(state.instances.get(lock.height), lock.digest)
  const { fetchItemsMax } = LIMITS
  return { batches: [...batches].slice(0, fetchItemsMax), values: [...values].slice(0, fetchItemsMax) }
}

/** Fetches missing data from one peer at a time, and after 2 R from another one. Small values are fetched from two. */
function fetchMissing(state: CoreState, out: Effect[]): void {
  const { batches, values } = missing(state)
  for (const digest of state.tries.keys()) if (!batches.includes(digest)) state.tries.delete(digest)
  if (batches.length + values.length === 0) return
  state.fetchTimerSet = true
  const againMs = Math.max(state.options.timings.fetchAfterMs, 2 * roundTripMs(state))
  out.push({ kind: 'set-timer', timer: 'fetch', afterMs: againMs })
  for (const [from, digests] of holdersOf(state, batches)) {
    out.push({ kind: 'fetch', what: { batches: digests, values: [] }, from: [from] })
  }
  if (values.length === 0) return
  const peers = peersInTurn(state)
  const first = state.fetches % 2 === 1 && !leads(state) ? leader(state) : peers[0]
  const second = peers.find((id) => id !== first)
  const from = [first, second].filter((id) => id !== undefined)
  out.push({ kind: 'fetch', what: { batches: [], values }, from })
}

/** Selects the next peer for each missing batch. */
function holdersOf(state: CoreState, batches: readonly Digest[]): ReadonlyMap<ReplicaId, readonly Digest[]> {
  const byPeer = new Map<ReplicaId, Digest[]>()
  for (const digest of batches) {
    const holders = likelyHolders(state, digest)
    const tries = state.tries.get(digest) ?? 0
    const from = holders[tries % Math.max(1, holders.length)]
    if (from === undefined) continue
    state.tries.set(digest, tries + 1)
    byPeer.set(from, [...(byPeer.get(from) ?? []), digest])
  }
  return byPeer
}

/**
 * Returns the peers to ask for a batch, likely holders first. The leader comes first, because it named the batch and
 * judges its author by the fetches (rule L5). Members that voted for a value with the batch hold it, so they come next.
 * Held vectors do not help: a proposal names digests, and without the batch its lane is unknown.
 */
function likelyHolders(state: CoreState, digest: Digest): readonly ReplicaId[] {
  const holders = new Set<ReplicaId>([leader(state)])
  for (const { values, writes, accepts } of state.instances.values()) {
    for (const { message, sender } of [...writes.of(state.regency), ...accepts.of(state.regency)]) {
      if (values.get(message.digest)?.batches.includes(digest) === true) holders.add(sender)
    }
  }
  for (const id of others(state)) holders.add(id)
  holders.delete(state.options.self)
  return [...holders]
}
