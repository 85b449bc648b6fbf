import type { Regency, ReplicaId, Signed, Stop, StopReason } from '../protocol/types/index.ts'
import { abstentionOf, mayPromise } from './abstention.ts'
import { causeToStop, doHeadersDiffer, isLeaderOffline, resendAfterMs } from './clocks.ts'
import type { Effect, Input } from './interface.ts'
import { isTooSlow } from './pace.ts'
import { isCutOff, reportsLinks } from './relay.ts'
import { type CoreState, leader, leads, others } from './state/index.ts'
import type { RegencyRequest } from './state/requests.ts'
import { sendStopData } from './stop-data.ts'
import { logRegency } from './write.ts'

/**
 * A STOP is repeated every `STOP_RESENDS` times `timings.resendMs`, or every two round trips if that is longer. It
 * expires after `FRESH_PERIODS` such intervals (rule R2).
 */
const STOP_RESENDS = 4
const FRESH_PERIODS = 3
/**
 * A replica that lost its disk may need a new regency before it can vote, so its peers join its request even if nobody
 * else wants a leader change (rule T2). Such a "grant" lasts for `GRANTED_MS`, and each replica gets at most one per
 * `GRANT_AGAIN_MS`.
 */
const GRANTED_MS = 5_000
const GRANT_AGAIN_MS = 60_000

const stopPeriodMs = (state: CoreState): number =>
  Math.max(resendAfterMs(state), STOP_RESENDS * state.options.timings.resendMs)

/**
 * Requests another leader while there is a reason, and withdraws the request when the reason ends (rules R1 and R2).
 */
export function reviewRequest(state: CoreState, out: Effect[]): void {
  const request = wanted(state)
  const before = state.requests.own
  state.requests.request(request)
  if (request === undefined) {
    if (before !== undefined && before.regency > state.regency.number) sendStop(state, 0, out)
    return
  }
  const resigns = request.cause === 'resign' && before?.cause !== 'resign'
  const isNew = before === undefined || before.regency !== request.regency || resigns
  if (isNew || state.time.nowMs - state.requests.sentMs >= stopPeriodMs(state)) sendStop(state, request.regency, out)
}

function wanted(state: CoreState): RegencyRequest | undefined {
  // Keep resigning once started, because a later STOP with another reason would withdraw the resignation.
  if (state.requests.resigns && leads(state)) return { regency: state.regency.number + 1, cause: 'resign' }
  const cause = causeToStop(state)
  const abstention = abstentionOf(state)
  const joined = abstention === 'following' || abstention === 'twin' ? 0 : joinable(state)
  if (joined > state.regency.number + 1 || (cause === undefined && joined > state.regency.number)) {
    return { regency: joined, cause: 'join' }
  }
  return cause === undefined ? undefined : { regency: state.regency.number + 1, cause }
}

function sendStop(state: CoreState, regency: Regency, out: Effect[]): void {
  const { options, requests, time } = state
  if (regency > requests.highest) out.push({ kind: 'persist', record: { kind: 'stop', regency } })
  const number = requests.nextStop(regency, time.nowMs)
  const reason = regency > 0 ? reasonOf(state) : 'unserved'
  out.push({ kind: 'send', to: 'view', message: { kind: 'stop', regency, reason, start: options.start, number } })
}

function reasonOf(state: CoreState): StopReason {
  if (state.requests.own?.cause === 'resign') return 'resign'
  return abstentionOf(state) === 'barred' || state.requests.own?.cause === 'barred' ? 'barred' : 'unserved'
}

/** Resigns as leader before a graceful shutdown, so that the other replicas need not wait for a timeout (rule D4). */
export function resign(state: CoreState, out: Effect[]): void {
  const abstention = abstentionOf(state)
  if ((abstention !== undefined && abstention !== 'asking') || state.quorum.n === 1) return
  state.requests.resign()
  reviewRequest(state, out)
}

/** Returns the unexpired STOPs that request a regency above the current one. */
function freshStops(state: CoreState): readonly Signed<Stop>[] {
  const freshMs = FRESH_PERIODS * stopPeriodMs(state)
  const fresh: Signed<Stop>[] = []
  for (const { signed, atMs } of state.requests.heard.values()) {
    if (signed.message.regency > state.regency.number && state.time.nowMs - atMs <= freshMs) fresh.push(signed)
  }
  return fresh
}

/**
 * Returns the regency whose request this replica should join, or 0. That is normally the highest one that f + 1 members
 * request. Fewer requests are enough for the next regency in two cases: the current regency cannot continue, for
 * example because its leader is leaving (rule D4), or a single replica's request has been granted (see `grant`).
 */
function joinable(state: CoreState): Regency {
  const { quorum } = state
  const regency = state.regency.number
  const stops = freshStops(state)
  if (stops.length === 0) return 0
  const requested = descending(stops)[quorum.join - 1] ?? 0
  const leaving = stops.filter(({ message }) => message.reason !== 'unserved')
  const isLeaderLeaving = leaving.some(({ sender }) => sender === leader(state))
  // A header mismatch is resolved by restarting a replica with a different release. That replica can accept the new
  // header only in a later regency, so support its request (rule D3).
  const isStuck = leaving.length > 0 && doHeadersDiffer(state)
  const isNextNeeded =
    isStuck ||
    isLeaderLeaving ||
    quorum.n - leaving.length < quorum.votes ||
    leaving.some((stop) => isGranted(state, stop))
  return isNextNeeded ? Math.max(requested, regency + 1) : requested
}

/**
 * Decides whether to support a single replica's request for a regency change.
 *
 * A replica that lost its disk must not vote in the current regency, because it could have promised to leave it
 * (rule T2). Once it has caught up it needs a new regency, which an idle network would never start. Grants are
 * rate-limited, so a false request does little harm.
 */
function grant(state: CoreState, { sender, message }: Signed<Stop>): void {
  const status = state.peers.statuses.get(sender)
  const isCaughtUp =
    status?.abstention === 'lost' && status.abstainsUntil > 0 && status.abstainsUntil < state.heights.final
  if (message.reason !== 'barred' || !isCaughtUp || !hasServedMinimumTerm(state)) return
  if (sinceGrantMs(state, sender) >= GRANT_AGAIN_MS) state.requests.grant(sender, state.time.nowMs)
}

const sinceGrantMs = ({ requests, time }: CoreState, replica: ReplicaId): number =>
  time.nowMs - (requests.grantedMs.get(replica) ?? Number.NEGATIVE_INFINITY)

const isGranted = (state: CoreState, { sender }: Signed<Stop>): boolean =>
  hasServedMinimumTerm(state) && sinceGrantMs(state, sender) < GRANTED_MS

/**
 * Returns whether the current leader has served for at least `GRANTED_MS`. A single replica's request is granted only
 * after that. Otherwise faulty members could use such requests to replace every correct leader as soon as it takes
 * over.
 */
const hasServedMinimumTerm = ({ regency, time }: CoreState): boolean =>
  regency.phase === 'normal' && time.patienceMs - regency.phaseSinceMs >= GRANTED_MS

const descending = (stops: readonly Signed<Stop>[]): readonly Regency[] =>
  stops.map(({ message }) => message.regency).sort((a, b) => b - a)

/**
 * Handles STOP. A replica joins after f + 1 requests, and installs the regency after a quorum. A STOP for a higher
 * regency also counts for those below.
 */
export function onStop(state: CoreState, signed: Signed<Stop>, out: Effect[]): void {
  if (!state.requests.hear(signed, state.time.nowMs) || signed.message.regency <= state.regency.number) return
  grant(state, signed)
  const stops = freshStops(state)
  const installed = descending(stops)[state.quorum.votes - 1] ?? 0
  if (installed > state.regency.number) installRegency(state, installed, stops, out)
  else reviewRequest(state, out)
}

/** Handles forwarded STOPs (rule R3). A quorum installs its regency, even if the STOPs are old. */
export function onInstallation(
  state: CoreState,
  { stops }: Extract<Input, { kind: 'installation' }>,
  out: Effect[],
): void {
  const bySender = new Map<ReplicaId, Signed<Stop>>(stops.map((stop) => [stop.sender, stop]))
  const installed = descending([...bySender.values()])[state.quorum.votes - 1] ?? 0
  if (installed > state.regency.number) installRegency(state, installed, [...bySender.values()], out)
}

/**
 * Enters a higher regency, and waits for its SYNC. This replica never votes in an older one again.
 * @param stops the STOPs that installed it, if known
 * @returns the effect that reports the change and its cause
 */
export function enterRegency(state: CoreState, regency: Regency, stops: readonly Signed<Stop>[] = []): Effect {
  const { heights, requests } = state
  const own = requests.own?.cause
  const stated = stops.map(({ message }) => message.reason).find((reason) => reason !== 'unserved')
  const cause = own === undefined || own === 'join' ? (stated ?? own) : own
  requests.request(undefined)
  state.watch.beginRegency(isTooSlow(state), isLeaderOffline(state))
  state.proposer.beginRegency(heights.final)
  // Forget only the proposals from before the outgoing regency. The SYNC may bind the outgoing regency's values, which
  // would otherwise have to be fetched again.
  for (const instance of state.instances.values()) instance.forgetProposals(state.regency.number)
  state.regency.enter(regency, stops, heights.final, state.time.patienceMs)
  return { kind: 'regency-installed', regency, leader: leader(state), ...(cause === undefined ? {} : { cause }) }
}

/**
 * Installs a regency that a quorum has requested: logs it, forwards the STOPs, and sends this replica's locks to the
 * new leader.
 */
function installRegency(state: CoreState, regency: Regency, stops: readonly Signed<Stop>[], out: Effect[]): void {
  const installing = stops.filter(({ message }) => message.regency >= regency).slice(0, state.quorum.votes)
  const change = enterRegency(state, regency, installing)
  logRegency(state, out)
  out.push({ kind: 'send-installation', to: installationTargets(state, installing), stops: installing })
  out.push(change)
  if (mayPromise(state, regency)) sendStopData(state, out)
}

/**
 * Returns the peers to forward the installing STOPs to. The new leader forwards them to everyone. Other replicas
 * forward them to the leader, and to peers that may be cut off from one of the senders (rule R3).
 */
function installationTargets(state: CoreState, stops: readonly Signed<Stop>[]): 'view' | readonly ReplicaId[] {
  const mayMiss = (peer: ReplicaId): boolean =>
    !reportsLinks(state, peer) || stops.some(({ sender }) => isCutOff(state, peer, sender))
  const targets = others(state).filter((peer) => leads(state) || peer === leader(state) || mayMiss(peer))
  return targets.length === others(state).length ? 'view' : targets
}

/**
 * Enters the regency in which a certificate was formed, since that proves the regency was installed. This replica stops
 * voting in lower regencies, and waits for the SYNC (rule N6).
 */
export function enterByCertificate(state: CoreState, regency: Regency, out: Effect[]): void {
  if (regency <= state.regency.number) return
  const change = enterRegency(state, regency)
  logRegency(state, out)
  out.push(change)
  // Send a status on the next tick, so that peers see that the SYNC is missing and resend it.
  state.peers.hurryStatus()
}
