import type { Accept, Certificate, Height, Propose, ReplicaId, Signed, Vote, Write } from '../protocol/types/index.ts'
import { noteOwnIn } from './asking.ts'
import { markOversized } from './bounds.ts'
import { fetchBlocks } from './catch-up.ts'
import { noteChangedExecution } from './changed-execution.ts'
import { nextUnproposed, resendAfterMs } from './clocks.ts'
import { accuse, accuseVoter } from './evidence.ts'
import { advanceAccept, advanceExecution } from './execution.ts'
import { advanceFinal, isLongFinal, noteCertificate } from './finality.ts'
import { inReach, instanceAt, windowTop } from './instances.ts'
import type { Effect } from './interface.ts'
import { propose } from './propose.ts'
import { leaderOf } from './quorum.ts'
import { enterByCertificate, reviewRequest } from './regency.ts'
import { relay } from './relay.ts'
import { repairRound } from './repair-round.ts'
import type { CoreState, Instance } from './state/index.ts'
import { trySync } from './stop-data.ts'
import { certificateOf, choiceOf } from './votes.ts'
import { isRejoining } from './withholding.ts'
import { prepareEarly, tryPrepare, tryWrite } from './write.ts'

/**
 * The normal case of the protocol: the leader's PROPOSE, two rounds of votes (WRITE and ACCEPT), and the certificate
 * that makes a height final. After each message, `advance` takes any steps that have become possible.
 */

/**
 * How many regencies ahead of the current one a proposal may be. Such proposals are stored until their SYNC arrives.
 */
const REGENCIES_AHEAD_MAX = 2
/** Upper bound on the clock drift tolerated in a proposal's timestamp, in ms. */
const DRIFT_MS_MAX = 60_000

/**
 * Handles PROPOSE: at most one per (height, regency), and only from that regency's leader. `tryWrite` decides whether
 * this replica votes for it.
 * @returns whether the instance may advance
 */
export function onPropose(state: CoreState, signed: Signed<Propose>, out: Effect[]): boolean {
  const { height, regency, value } = signed.message
  const { options } = state
  if (!inReach(state, height) || regency < state.regency.number || regency > state.regency.number + REGENCIES_AHEAD_MAX)
    return false
  if (signed.sender !== leaderOf(options.view, regency)) return false
  const instance = instanceAt(state, height)
  const timely = isTimely(state, value.timestampMs)
  const earlier = instance.proposals.get(regency)
  if (earlier !== undefined) {
    if (timely) instance.noteProposal(regency, { ...earlier, timely })
    if (earlier.digest !== value.digest && earlier.carried !== undefined) {
      accuse(state, signed.sender, regency, [earlier.carried, signed.bytes], out)
    }
    return timely
  }
  instance.noteNews(state.time.nowMs)
  relay(state, signed, out)
  // A proposal resets the turn clock only if it is for the next height. One that skips a height makes no progress.
  if (regency === state.regency.number && height === nextUnproposed(state)) state.watch.endTurn()
  instance.noteProposal(regency, { digest: value.digest, carried: signed.bytes, timely })
  instance.hold(value)
  markOversized(state, instance)
  for (const digest of value.batches) {
    const batch = state.pool.get(digest)
    if (batch !== undefined) batch.proposedIn = Math.max(batch.proposedIn, regency)
  }
  return true
}

/**
 * Returns whether a proposal's timestamp is within the allowed clock drift when it arrives (rule L7). If this replica's
 * clock was wrong, a resent copy of the proposal can still pass.
 */
function isTimely(state: CoreState, timestampMs: number): boolean {
  const boundMs = (state.options.clockDriftMsMax + state.peers.roundTripMs) * state.watch.timeoutScale
  return Math.abs(timestampMs - state.time.wallMs) <= Math.min(boundMs, DRIFT_MS_MAX)
}

export function onWrite(state: CoreState, signed: Signed<Write>, out: Effect[]): void {
  const { height } = signed.message
  if (!inReach(state, height)) return
  const instance = instanceAt(state, height)
  if (!isNew(state, instance, instance.writes.add(signed), signed, out)) return
  if (tryPrepare(state, instance, choiceOf(signed.message))) advance(state, out)
}

export function onAccept(state: CoreState, signed: Signed<Accept>, out: Effect[]): void {
  const { height } = signed.message
  if (!inReach(state, height)) return
  const instance = instanceAt(state, height)
  if (!isNew(state, instance, instance.accepts.add(signed), signed, out)) return
  const { view } = state.options
  const certificate = certificateOf(instance.accepts, view.id, height, choiceOf(signed.message), state.quorum.votes)
  if (certificate !== undefined) onCertificate(state, certificate, out)
  else if (instance.ownAccept !== undefined && instance.ownAccept.regency < state.regency.number) advance(state, out)
}

function isNew(
  state: CoreState,
  instance: Instance,
  outcome: ReturnType<Instance['writes']['add']>,
  signed: Signed<Vote>,
  out: Effect[],
): boolean {
  if (outcome.kind === 'conflict') {
    accuseVoter(state, outcome.earlier, signed, out)
    reviewRequest(state, out)
  }
  if (outcome.kind === 'added' && signed.sender !== state.options.self) {
    instance.noteVote(state.time.nowMs)
    relay(state, signed, out)
  }
  return outcome.kind === 'added'
}

/**
 * Returns whether a vote is still worth verifying. Once a value is prepared, further WRITEs for it add nothing, but a
 * conflicting one may be evidence of equivocation.
 */
export function wantsVote(state: CoreState, sender: ReplicaId, vote: Write | Accept): boolean {
  const { height, regency } = vote
  // A rejoining replica needs the votes even below a known certificate, because they name the values to execute.
  const settled = isRejoining(state) ? state.heights.executedFinal : state.heights.final
  if (!inReach(state, height) || height <= settled) return false
  const instance = state.instances.get(height)
  if (instance === undefined) return true
  if (vote.kind === 'accept') return instance.certificate === undefined
  const isPrepared = instance.lock?.regency === regency && instance.lock.digest === vote.digest
  return !isPrepared && !instance.writes.hasSame(sender, vote)
}

/** Answers a repeated vote for a final height with the certificate (rule L6). */
export function answer(state: CoreState, from: ReplicaId, height: Height, out: Effect[]): void {
  const pauseMs = resendAfterMs(state)
  const answeredMs = state.peers.answeredMs.get(from) ?? Number.NEGATIVE_INFINITY
  if (
    state.heights.certificate === undefined ||
    !isLongFinal(state, height, pauseMs) ||
    state.time.nowMs - answeredMs < pauseMs
  )
    return
  state.peers.noteAnswered(from, state.time.nowMs)
  const round = state.peers.noteNeed(from, 'certificate', height)
  if (round < repairRound(state, from, height)) return
  out.push({ kind: 'send-certificate', to: [from], certificate: state.heights.certificate })
}

export function onCertificate(state: CoreState, certificate: Certificate, out: Effect[]): void {
  if (certificate.view !== state.options.view.id) return
  if (certificate.kind === 'write') {
    const { cid: height, regency } = certificate
    if (
      state.regency.phase !== 'normal' ||
      regency !== state.regency.number ||
      height > windowTop(state) ||
      !inReach(state, height)
    )
      return
    const instance = instanceAt(state, height)
    if (instance.lock !== undefined && instance.lock.regency >= regency) return
    instance.lockOn(certificate)
    advance(state, out)
    return
  }
  noteOwnIn(state, certificate, out)
  if (!noteCertificate(state, certificate)) return
  state.watch.endTurn()
  enterByCertificate(state, certificate.regency, out)
  advance(state, out)
  fetchBlocks(state, out)
}

export function advanceAt(state: CoreState, height: Height, out: Effect[]): void {
  const instance = state.instances.get(height)
  if (instance === undefined) return
  tryWrite(state, instance, out)
  advanceExecution(state, out)
}

/**
 * Takes every step that is possible after a change. Each step checks its own conditions. WRITEs are sent before their
 * heights are executed.
 */
export function advance(state: CoreState, out: Effect[]): void {
  if (state.regency.phase === 'syncing') trySync(state, out)
  const before = state.heights.executedFinal
  advanceFinal(state, out)
  for (const instance of state.instances.ascending()) {
    prepareEarly(state, instance)
    tryWrite(state, instance, out)
  }
  advanceExecution(state, out)
  noteChangedExecution(state, out)
  advanceAccept(state, out)
  if (state.regency.leaderAtFault !== undefined) reviewRequest(state, out)
  if (state.heights.executedFinal !== before) state.watch.endTurn()
  propose(state, out)
}
