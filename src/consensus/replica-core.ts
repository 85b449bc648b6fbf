import { unreachable } from '../base/assert.js'
import { isBehind } from '../chain/index.js'
import type {
  Accept,
  Batch,
  Digest,
  FinalityCertificate,
  Message,
  Propose,
  Regency,
  Signed,
  Stop,
  StopData,
  Sync,
  Value,
  Write,
} from '../types/index.js'
import { abstainsUntil, abstentionOf, mayPromise } from './abstention.js'
import { askOthers, isUnknownIn, noteOwn, noteOwnIn, noteTwin, onTold } from './asking.js'
import { fetchBlocks, noteSentBlocks, onStatus } from './catch-up.js'
import { agreeOnRoundTrip, passTime } from './clocks.js'
import { type CoreStatus, statusOf } from './core-status.js'
import { onEvidence } from './evidence.js'
import { dropExecuted, noteExecuted } from './execution.js'
import { noteAdopted, noteWritten } from './finality.js'
import { handOver } from './hand-over.js'
import { eligibleDigest, inReach, instanceAt, isNamed } from './instances.js'
import type { CoreOptions, Effect, Input, Now, Restored, WalRecord } from './interface.js'
import { headOf } from './lanes.js'
import { advance, advanceAt, answer, onAccept, onCertificate, onPropose, onWrite, wantsVote } from './normal-case.js'
import { onTimeout } from './on-timeout.js'
import { propose } from './propose.js'
import { leaderOf } from './quorum.js'
import { enterByCertificate, onInstallation, onStop, resign, reviewRequest } from './regency.js'
import { durableRecords, type Mark, markOf, restore } from './restore.js'
import { onFetched, withoutStanding } from './standing.js'
import { type CoreState, type Instance, leader } from './state.js'
import { onStopData, sendStopData, wantedLocks } from './stop-data.js'
import { onSync } from './sync.js'

/**
 * The ordering protocol of one replica, as a deterministic function of its inputs. It has no clock, network, disk,
 * randomness or key. The runtime verifies messages before, and persists, signs, executes and sends afterwards.
 */
export class ReplicaCore {
  readonly #state: CoreState

  constructor(options: CoreOptions, restored: Restored) {
    this.#state = restore(options, restored)
  }

  /** Starts the periodic tick. Called once, before the first step. */
  start({ monotonicMs, wallMs }: Now): readonly Effect[] {
    const state = this.#state
    state.nowMs = monotonicMs
    state.wallMs = wallMs
    state.lastAdvanceMs = monotonicMs
    for (const instance of state.instances.values()) instance.newsMs = monotonicMs
    const out: Effect[] = [{ kind: 'set-timer', timer: 'tick', afterMs: state.options.timings.tickMs }]
    askOthers(state, out)
    const abstention = abstentionOf(state)
    if (abstention !== undefined && abstention !== 'asking')
      out.push({ kind: 'abstention', reason: abstention, until: abstainsUntil(state) })
    return out
  }

  /** Handles one input. @returns the effects, in order */
  step(input: Input, { monotonicMs, wallMs }: Now): readonly Effect[] {
    const state = this.#state
    passTime(state, monotonicMs, wallMs)
    const out: Effect[] = []
    take(state, input, out)
    return out
  }

  status(): CoreStatus {
    return statusOf(this.#state)
  }

  /** Returns a value of an open instance, for a peer that fetches it. */
  value(digest: Digest): Value | undefined {
    for (const { values } of this.#state.instances.values()) {
      const value = values.get(digest)
      if (value !== undefined) return value
    }
    return undefined
  }

  /** Returns whether an open instance names the value. Other values are rejected. */
  namesValue(digest: Digest): boolean {
    const state = this.#state
    if (wantedLocks(state).some((lock) => lock.digest === digest)) return true
    return [...state.instances.values()].some((instance) => names(state, instance, digest))
  }

  /** Returns whether the core still needs the batch. */
  holdsBatch(digest: Digest): boolean {
    return this.#state.pool.has(digest)
  }

  /** Returns whether the batch can still be ordered, or a proposal names it. Others are not verified. */
  wantsBatch(batch: Batch): boolean {
    return !isBehind(headOf(this.#state, batch.lane), batch) || isNamed(this.#state, batch.digest)
  }

  /** Returns whether a value of an open instance names the batch. */
  namesBatch(digest: Digest): boolean {
    return isNamed(this.#state, digest)
  }

  /** Returns whether a message can still be useful. If not, its signature is not verified. */
  wants({ sender, view, message }: Signed<Message>): boolean {
    const state = this.#state
    if (view !== state.options.view.id) return false
    switch (message.kind) {
      case 'write':
      case 'accept':
        return wantsVote(state, sender, message)
      case 'propose':
        return message.regency >= state.regency && inReach(state, message.height)
      case 'stop-data':
        return message.regency >= state.regency && leaderOf(state.options.view, message.regency) === state.options.self
      case 'sync':
        return message.regency > state.regency || (message.regency === state.regency && state.phase === 'syncing')
      case 'stop':
        return true
    }
  }

  /** Returns the records that a compacted log must hold. */
  durableRecords(): readonly WalRecord[] {
    return durableRecords(this.#state)
  }

  /** Returns the batches that the ACCEPTs of a compacted log need. */
  liveBatches(): ReadonlySet<Digest> {
    const live = new Set<Digest>()
    for (const { ownAccept, values } of this.#state.instances.values()) {
      const value = ownAccept && values.get(ownAccept.digest)
      for (const digest of value?.batches ?? []) live.add(digest)
    }
    return live
  }

  /** Returns whether this replica still waits for its votes from others (rule T1). */
  asks(): boolean {
    return this.#state.abstaining.asking !== undefined
  }

  /** Returns whether a certificate holds a vote of this replica that its log lacks. */
  disowns(certificate: FinalityCertificate): boolean {
    return isUnknownIn(this.#state, certificate)
  }

  /**
   * Returns the last record of an orderly stop (rule D4), or nothing if this replica may not vote. It must not send
   * anything after it.
   */
  mark(): Mark | undefined {
    return markOf(this.#state)
  }

  /** Hands the regency over before an announced stop, if this replica leads. */
  resign(): readonly Effect[] {
    const out: Effect[] = []
    if (leader(this.#state) === this.#state.options.self) resign(this.#state, out)
    return out
  }
}

function take(state: CoreState, input: Input, out: Effect[]): void {
  switch (input.kind) {
    case 'message':
      onMessage(state, input.message, out)
      break
    case 'batch':
      onBatch(state, input, out)
      break
    case 'value':
      onValue(state, input.value, out)
      break
    case 'certificate':
      onCertificate(state, input.certificate, out)
      break
    case 'installation':
      onInstallation(state, input, out)
      break
    case 'evidence':
      onEvidence(state, input, out)
      reviewRequest(state, out)
      break
    case 'status':
      if (input.finality !== undefined && input.finality.view === state.options.view.id) {
        onCertificate(state, input.finality, out)
      }
      onStatus(state, input, out)
      propose(state, out)
      break
    case 'told':
      if (onTold(state, input, out)) beginToVote(state, out)
      break
    case 'twin':
      noteTwin(state, out)
      break
    case 'timeout':
      onTimeout(state, input.timer, out)
      break
    case 'measured':
      state.roundTripMs = input.roundTripMs
      state.proposalMs = input.proposalMs
      agreeOnRoundTrip(state)
      break
    case 'outdated':
      answer(state, input.from, input.height, out)
      break
    case 'fetched':
      onFetched(state, input.from, input.batches)
      break
    case 'sent-blocks':
      noteSentBlocks(state, input)
      break
    case 'executed':
      if (noteExecuted(state, input)) advance(state, out)
      break
    case 'adopted':
      onAdopted(state, input, out)
      break
    case 'written':
      noteWritten(state, input.certificate, out)
      advance(state, out)
      break
    default:
      unreachable(input)
  }
}

/** Continues after the others have answered: sends what had to wait. */
function beginToVote(state: CoreState, out: Effect[]): void {
  if (state.phase === 'syncing' && mayPromise(state, state.regency)) sendStopData(state, out)
  advance(state, out)
}

/** Checks received messages that this replica signed itself, nested ones included. */
function noteOwnAmong(state: CoreState, signed: Signed<Message>, out: Effect[]): void {
  const { sender, message } = signed
  if (message.kind === 'sync') for (const nested of message.stopData) noteOwnAmong(state, nested, out)
  if (sender !== state.options.self) return
  if (message.kind === 'accept' || message.kind === 'stop-data') noteOwn(state, message, out)
}

function onMessage(state: CoreState, signed: Signed<Message>, out: Effect[]): void {
  if (signed.view !== state.options.view.id || !state.members.has(signed.sender)) return
  noteOwnAmong(state, signed, out)
  switch (signed.message.kind) {
    case 'propose': {
      const goesOn = onPropose(state, signed as Signed<Propose>, out)
      if (goesOn) advanceAt(state, signed.message.height, out)
      if (state.leaderAtFault !== undefined) reviewRequest(state, out)
      break
    }
    case 'write':
      onWrite(state, signed as Signed<Write>, out)
      break
    case 'accept':
      onAccept(state, signed as Signed<Accept>, out)
      break
    case 'stop':
      onStop(state, signed as Signed<Stop>, out)
      break
    case 'stop-data':
      onStopData(state, signed as Signed<StopData>, out)
      break
    case 'sync':
      if (onSync(state, signed as Signed<Sync>, out)) advance(state, out)
      break
    default:
      unreachable(signed.message)
  }
}

function onAdopted(state: CoreState, input: Extract<Input, { kind: 'adopted' }>, out: Effect[]): void {
  noteOwnIn(state, input.certificate, out)
  noteAdopted(state, input, (from) => dropExecuted(state, from))
  enterByCertificate(state, input.certificate.regency, out)
  advance(state, out)
  fetchBlocks(state, out)
}

function onBatch(state: CoreState, { batch, cost }: Extract<Input, { kind: 'batch' }>, out: Effect[]): void {
  // The own lane has its own limit, and no other replica could fill a gap in it.
  const wanted = (digest: Digest): boolean => isNamed(state, digest)
  const kept = (digest: Digest): boolean => batch.lane === state.options.self || wanted(digest)
  const isTaken = state.pool.add(batch, cost, state.nowMs, headOf(state, batch.lane), kept)
  const dropped = isTaken ? state.pool.takeEvicted() : [batch.digest]
  if (dropped.length > 0) out.push({ kind: 'drop-batches', digests: dropped })
  if (!isTaken) return
  if (wanted(batch.digest)) {
    const pooled = state.pool.get(batch.digest)
    if (pooled !== undefined) pooled.proposedIn = namedIn(state, batch.digest)
    advance(state, out)
    return
  }
  if (withoutStanding(state).includes(batch.lane)) handOver(state, out)
  propose(state, out)
}

/**
 * Returns the newest regency in which a proposal or the SYNC names the batch. Older proposals no longer get it ordered.
 */
function namedIn(state: CoreState, batch: Digest): Regency {
  let newest: Regency = 0
  for (const instance of state.instances.values()) {
    const isNamedBy = (digest: Digest | undefined): boolean =>
      digest !== undefined && instance.values.get(digest)?.batches.includes(batch) === true
    if (isNamedBy(eligibleDigest(state, instance))) newest = Math.max(newest, state.regency)
    for (const [regency, { digest }] of instance.proposals) if (isNamedBy(digest)) newest = Math.max(newest, regency)
  }
  return newest
}

function onValue(state: CoreState, value: Value, out: Effect[]): void {
  for (const instance of state.instances.values()) {
    if (names(state, instance, value.digest)) instance.values.set(value.digest, value)
  }
  for (const { height, digest } of wantedLocks(state)) {
    if (digest === value.digest) instanceAt(state, height).values.set(digest, value)
  }
  advance(state, out)
}

/** Returns whether the instance names the value, available or not. */
function names(state: CoreState, instance: Instance, digest: Digest): boolean {
  const { lock, certificate, proposals } = instance
  if (lock?.digest === digest || certificate?.digest === digest || eligibleDigest(state, instance) === digest)
    return true
  return [...proposals.values()].some((proposal) => proposal.digest === digest)
}
