import type { Value } from '../protocol/types/index.ts'
import { mayVote } from './abstention.ts'
import { isRefusedValue, isWithinBounds } from './bounds.ts'
import { eligibleDigest, isBound, isHeld, windowTop } from './instances.ts'
import type { Effect } from './interface.ts'
import { headsBelow, takeBatches } from './lanes.ts'
import { type CoreState, type Instance, leads } from './state/index.ts'
import { type Choice, certificateOf } from './votes.ts'

/**
 * Sends WRITE for an instance if all conditions of rule N2a hold. The WRITE itself is not logged, so it normally does
 * not wait for the disk. It waits only if an earlier record other than an ACCEPT, such as the current regency, is not
 * durable yet.
 */
export function tryWrite(state: CoreState, instance: Instance, out: Effect[]): void {
  const { number: regency, phase } = state.regency
  const { height, ownWrite, certificate } = instance
  // Wait for this regency's SYNC, because it may bind another value at this height (rule N2a).
  if (phase !== 'normal') return
  // A final height needs no vote, and one above the window may belong to the next view (rule N2).
  if (height <= state.heights.final || height > windowTop(state)) return
  // A second WRITE in the same regency could let two different values reach a quorum.
  if (ownWrite !== undefined && ownWrite.regency >= regency) return
  const digest = eligibleDigest(state, instance)
  // The SYNC binds no value, and the leader has not proposed one yet.
  if (digest === undefined) return
  // This replica is not a voter, or it may have cast a vote that it no longer remembers.
  if (!mayVote(state)) return
  // Another value has been decided.
  if (certificate !== undefined && certificate.digest !== digest) return
  const value = instance.values.get(digest)
  // The value breaks the bounds of a block, which is the leader's fault (rule N1).
  if (value !== undefined && isRefusedValue(state, instance, value)) {
    state.regency.blame(state.regency.leaderAtFault ?? 'refused')
    return
  }
  // A WRITE promises that peers can fetch the value and its batches from this replica, so get them first.
  if (!isHeld(state, value)) {
    scheduleFetch(state, out)
    return
  }
  // A value bound by the SYNC may already be final elsewhere, so only a new proposal can be rejected for its time, size
  // or lanes.
  if (!isBound(state, height) && !isAcceptable(state, instance, value)) return
  instance.noteOwnWrite({ regency, digest })
  logRegency(state, out)
  out.push({ kind: 'send', to: 'view', message: { kind: 'write', height, regency, digest } })
}

/** Logs the current regency, once. This must happen before the replica sends any vote, proposal or promise in it. */
export function logRegency(state: CoreState, out: Effect[]): void {
  if (state.regency.isLogged) return
  state.regency.noteLogged()
  out.push({ kind: 'persist', record: { kind: 'regency', regency: state.regency.number } })
}

/** Validates a proposal that the SYNC does not bind: its timestamp (rule L7), size (rule N1) and lanes (rule L1). */
function isAcceptable(state: CoreState, instance: Instance, value: Value): boolean {
  if (leads(state)) return true
  const { quorum } = state
  const regency = state.regency.number
  const isPrepared = instance.writes.count({ regency, digest: value.digest }) >= quorum.votes
  if (instance.proposals.get(regency)?.timely !== true && !isPrepared) return false
  if (isWithinBounds(state, value) && hasLiveBatch(state, instance, value)) return true
  state.regency.blame(state.regency.leaderAtFault ?? 'refused')
  return false
}

/**
 * Returns whether at least one of the value's batches advances its lane. Also true for an empty value, or if missing
 * data makes it impossible to tell.
 */
function hasLiveBatch(state: CoreState, { height }: Instance, value: Value): boolean {
  if (value.batches.length === 0) return true
  const { heads, complete } = headsBelow(state, height)
  return !complete || takeBatches(state, heads, value) > 0
}

/**
 * Locks a value once it has a quorum of WRITEs in the current regency, within the window (rule N3). No lock is formed
 * before the regency's SYNC arrives, because the new lock could replace an older one that the STOPDATA must report.
 * Returns whether it formed a lock.
 */
export function tryPrepare(state: CoreState, instance: Instance, choice: Choice): boolean {
  const { height, lock, writes } = instance
  if (state.regency.phase !== 'normal' || choice.regency !== state.regency.number || height > windowTop(state))
    return false
  if (lock !== undefined && lock.regency >= choice.regency) return false
  const certificate = certificateOf(writes, state.options.view.id, height, choice, state.quorum.votes)
  if (certificate?.kind !== 'write') return false
  instance.lockOn(certificate)
  return true
}

/**
 * Locks a value whose quorum of WRITEs arrived too early to form a lock: before the regency's SYNC, or while the height
 * was still above the window.
 */
export function prepareEarly(state: CoreState, instance: Instance): void {
  if (instance.lock !== undefined && instance.lock.regency >= state.regency.number) return
  for (const choice of instance.writes.choices(state.regency.number)) {
    if (choice.count >= state.quorum.votes) tryPrepare(state, instance, choice)
  }
}

/**
 * Sets the fetch timer, unless it is already pending. The batches of a proposal often arrive shortly after it, so
 * missing data is fetched only after a delay.
 */
export function scheduleFetch(state: CoreState, out: Effect[]): void {
  if (!state.fetches.setTimer()) return
  out.push({ kind: 'set-timer', timer: 'fetch', afterMs: state.options.timings.fetchAfterMs })
}
