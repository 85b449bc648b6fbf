import type { Regency, ReplicaId, Signed, Stop, StopReason } from '../types/index.js'
import { abstentionOf, mayPromise } from './abstention.js'
import { causeToStop, doHeadersDiffer, noteRegencyEnd, resendAfterMs } from './clocks.js'
import { forgetProposals } from './instances.js'
import type { Effect, Input } from './interface.js'
import { beginPace } from './pace.js'
import { leaderOf } from './quorum.js'
import { type CoreState, leader, leads, persist, type RegencyRequest } from './state.js'
import { sendStopData } from './stop-data.js'

/** Period of STOPs, in resend periods, and the number of periods for which a STOP stays valid (rule R2). */
const STOP_RESENDS = 4
const FRESH_PERIODS = 3
/**
 * Time for which a granted change of regency stays valid, and the minimum interval between two grants, ms. A replica
 * that cannot vote in the current regency gets such a grant (rule T2).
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
  const before = state.request
  state.request = request
  if (request === undefined) {
    if (before !== undefined && before.regency > state.regency) sendStop(state, 0, out)
    return
  }
  const resigns = request.cause === 'resign' && before?.cause !== 'resign'
  const isNew = before === undefined || before.regency !== request.regency || resigns
  if (isNew || state.nowMs - state.lastStopMs >= stopPeriodMs(state)) sendStop(state, request.regency, out)
}

function wanted(state: CoreState): RegencyRequest | undefined {
  // A later STOP with another reason would withdraw the resignation.
  if (state.resigns && leads(state)) return { regency: state.regency + 1, cause: 'resign' }
  const cause = causeToStop(state)
  const abstention = abstentionOf(state)
  const joined = abstention === 'following' || abstention === 'twin' ? 0 : joinable(state)
  if (joined > state.regency + 1 || (cause === undefined && joined > state.regency)) {
    return { regency: joined, cause: 'join' }
  }
  return cause === undefined ? undefined : { regency: state.regency + 1, cause }
}

/**
 * Returns the number of the next STOP. It always increases, also from one view to the next. The clock provides it, in
 * µs.
 */
function nextNumber(state: CoreState): number {
  state.stopNumber = Math.max(state.stopNumber + 1, Math.floor(state.nowMs * 1_000))
  return state.stopNumber
}

function sendStop(state: CoreState, regency: Regency, out: Effect[]): void {
  state.lastStopMs = state.nowMs
  if (regency > state.asked) {
    state.asked = regency
    persist(out, { kind: 'stop', regency })
  }
  const reason = regency > 0 ? reasonOf(state) : 'unserved'
  const { start } = state.options
  out.push({ kind: 'send', to: 'view', message: { kind: 'stop', regency, reason, start, number: nextNumber(state) } })
}

function reasonOf(state: CoreState): StopReason {
  if (state.request?.cause === 'resign') return 'resign'
  return abstentionOf(state) === 'barred' || state.request?.cause === 'barred' ? 'barred' : 'unserved'
}

/** Resigns as leader before an orderly stop, so that the others need not wait for a timeout (rule D4). */
export function resign(state: CoreState, out: Effect[]): void {
  const abstention = abstentionOf(state)
  if ((abstention !== undefined && abstention !== 'asking') || state.quorum.n === 1) return
  state.resigns = true
  reviewRequest(state, out)
}

/** Returns the valid STOPs that request a higher regency than the current one. */
function freshStops(state: CoreState): readonly Signed<Stop>[] {
  const freshMs = FRESH_PERIODS * stopPeriodMs(state)
  const fresh: Signed<Stop>[] = []
  for (const { signed, atMs } of state.stops.values()) {
    if (signed.message.regency > state.regency && state.nowMs - atMs <= freshMs) fresh.push(signed)
  }
  return fresh
}

/**
 * Returns the regency that this replica joins: one that f + 1 members request, or the next one if the current regency
 * cannot continue (rule D4).
 */
function joinable(state: CoreState): Regency {
  const { quorum, regency } = state
  const stops = freshStops(state)
  if (stops.length === 0) return 0
  const asked = descending(stops)[quorum.join - 1] ?? 0
  const leaving = stops.filter(({ message }) => message.reason !== 'unserved')
  const isLeaderLeaving = leaving.some(({ sender }) => sender === leader(state))
  // A height whose headers differ can become final only in another regency, after a replica has changed its release
  // (rule D3).
  const isStuck = leaving.length > 0 && doHeadersDiffer(state)
  const isNextNeeded =
    isStuck ||
    isLeaderLeaving ||
    quorum.n - leaving.length < quorum.votes ||
    leaving.some((stop) => isGranted(state, stop))
  return isNextNeeded ? Math.max(asked, regency + 1) : asked
}

/**
 * After the loss of its disk, a replica may vote only in a regency above all its lost promises (rule T2). Once it has
 * caught up, it needs such a regency, and an idle network would never change. The change is granted rarely, so that a
 * false request costs little.
 */
function grant(state: CoreState, { sender, message }: Signed<Stop>): void {
  const { final, grantedMs, nowMs, peers } = state
  const status = peers.get(sender)
  const isLevel = status?.abstention === 'lost' && status.abstainsUntil > 0 && status.abstainsUntil < final
  if (message.reason !== 'barred' || !isLevel || !hasHadItsTurn(state)) return
  if (nowMs - (grantedMs.get(sender) ?? Number.NEGATIVE_INFINITY) >= GRANT_AGAIN_MS) grantedMs.set(sender, nowMs)
}

const isGranted = (state: CoreState, { sender }: Signed<Stop>): boolean =>
  hasHadItsTurn(state) && state.nowMs - (state.grantedMs.get(sender) ?? Number.NEGATIVE_INFINITY) < GRANTED_MS

/**
 * A grant ends only a regency that has lasted as long as a grant does. Otherwise a liar could skip all correct leaders,
 * with one grant or with the grants of one member after another.
 */
const hasHadItsTurn = ({ patienceMs, phase, phaseSinceMs }: CoreState): boolean =>
  phase === 'normal' && patienceMs - phaseSinceMs >= GRANTED_MS

const descending = (stops: readonly Signed<Stop>[]): readonly Regency[] =>
  stops.map(({ message }) => message.regency).sort((a, b) => b - a)

const isLater = (a: Stop, b: Stop): boolean => a.start > b.start || (a.start === b.start && a.number > b.number)

/**
 * Handles STOP. A replica joins after f + 1 requests, and installs the regency after a quorum. A STOP for a higher
 * regency also counts for those below.
 */
export function onStop(state: CoreState, signed: Signed<Stop>, out: Effect[]): void {
  const known = state.stops.get(signed.sender)
  if (known !== undefined && !isLater(signed.message, known.signed.message)) return
  state.stops.set(signed.sender, { signed, atMs: state.nowMs })
  if (signed.message.regency <= state.regency) return
  grant(state, signed)
  const stops = freshStops(state)
  const installed = descending(stops)[state.quorum.votes - 1] ?? 0
  if (installed > state.regency) installRegency(state, installed, stops, out)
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
  if (installed > state.regency) installRegency(state, installed, [...bySender.values()], out)
}

/**
 * Reports a new regency, and why this replica requested it. Call this before `enterRegency`, which ends the request.
 * @param stops the STOPs that installed it, if known
 */
export function regencyInstalled(state: CoreState, regency: Regency, stops: readonly Signed<Stop>[] = []): Effect {
  const own = state.request?.cause
  const stated = stops.map(({ message }) => message.reason).find((reason) => reason !== 'unserved')
  const cause = own === undefined || own === 'join' ? (stated ?? own) : own
  const leader = leaderOf(state.options.view, regency)
  return { kind: 'regency-installed', regency, leader, ...(cause === undefined ? {} : { cause }) }
}

/** The new leader needs the locks of this replica, because the old one is gone. */
function installRegency(state: CoreState, regency: Regency, stops: readonly Signed<Stop>[], out: Effect[]): void {
  const installing = stops.filter(({ message }) => message.regency >= regency).slice(0, state.quorum.votes)
  const change = regencyInstalled(state, regency, installing)
  noteRegencyEnd(state)
  enterRegency(state, regency, 'syncing')
  state.installedBy = installing
  state.regencyLogged = true
  state.mark = undefined
  persist(out, { kind: 'regency', regency })
  out.push({ kind: 'send-installation', to: 'view', stops: installing })
  out.push(change)
  if (mayPromise(state, regency)) sendStopData(state, out)
}

/** Enters a regency. This replica never votes in an older one again. */
export function enterRegency(state: CoreState, regency: Regency, phase: 'normal' | 'syncing'): void {
  if (regency > state.regency) {
    beginPace(state)
    state.installedBy = []
    state.regencyLogged = false
    state.request = undefined
    state.syncedBefore = false
    state.nextFree = state.final + 1
    // The SYNC may bind proposals of the regency that ends. Keeping them saves a request.
    for (const instance of state.instances.values()) forgetProposals(instance, state.regency)
  }
  state.regency = regency
  state.phase = phase
  state.phaseSinceMs = state.patienceMs
  state.sync = undefined
  state.signedSync = undefined
  state.leaderAtFault = undefined
  state.turnSinceMs = undefined
  state.finish = undefined
  state.duties.clear()
  state.unshown.clear()
  state.binding = { base: state.final, top: state.final, digests: new Map() }
  for (const [sender, { message }] of state.stopData) if (message.regency < regency) state.stopData.delete(sender)
}

/**
 * Enters the regency of a certificate, which proves that it was installed. This replica votes in no lower one, and
 * needs the SYNC (rule N6).
 */
export function enterByCertificate(state: CoreState, regency: Regency, out: Effect[]): void {
  if (regency <= state.regency) return
  const change = regencyInstalled(state, regency)
  noteRegencyEnd(state)
  enterRegency(state, regency, 'syncing')
  state.regencyLogged = true
  state.mark = undefined
  persist(out, { kind: 'regency', regency })
  out.push(change)
  // Sends a status at once, which asks for the SYNC.
  state.lastStatusMs = Number.NEGATIVE_INFINITY
}
