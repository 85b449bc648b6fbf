import { unreachable } from '../base/assert.ts'
import type {
  Accept,
  Digest,
  Message,
  Propose,
  Regency,
  ReplicaId,
  Signed,
  Stop,
  StopData,
  Sync,
  Value,
  Write,
} from '../protocol/types/index.ts'
import { mayPromise } from './abstention.ts'
import { noteOwn, noteOwnIn, noteTwin, onTold } from './asking.ts'
import { markOversized } from './bounds.ts'
import { fetchBlocks, onStatus } from './catch-up.ts'
import { onEvidence } from './evidence.ts'
import { noteExecuted } from './execution.ts'
import { noteAdopted, noteWritten } from './finality.ts'
import { eligibleDigest, instanceAt, isNamed } from './instances.ts'
import type { Effect, Input } from './interface.ts'
import { headOf } from './lanes.ts'
import { advance, advanceAt, answer, onAccept, onCertificate, onPropose, onWrite } from './normal-case.ts'
import { onTimeout } from './on-timeout.ts'
import { judgeDelivery } from './pace.ts'
import { propose } from './propose.ts'
import { enterByCertificate, onInstallation, onStop, reviewRequest } from './regency.ts'
import { relay, relayTargets } from './relay.ts'
import { onFetched } from './standing.ts'
import type { CoreState, Instance } from './state/index.ts'
import { onStopData, sendStopData, wantedLocks } from './stop-data.ts'
import { onSync } from './sync.ts'

/** Dispatches an input to its handler. */
export function take(state: CoreState, input: Input, out: Effect[]): void {
  switch (input.kind) {
    case 'message':
      noteDelivery(state, input.message.sender, input.from)
      onMessage(state, input.message, out)
      break
    case 'batch':
      noteDelivery(state, input.batch.lane, input.from)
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
      state.peers.measure(input.roundTripMs, input.proposalMs, input.windowBytes)
      if (input.isSaturated === true) state.proposer.gathering.noteSaturated(state.time.nowMs)
      break
    case 'awaited':
      state.proposer.await(input.height)
      propose(state, out)
      break
    case 'outdated':
      answer(state, input.from, input.height, out)
      break
    case 'fetched':
      onFetched(state, input.from, input.batches)
      break
    case 'sent-blocks':
      fetchBlocks(state, out)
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
      // Resume any block download that was paused until the disk caught up.
      if (state.catchUp.source === 'download') fetchBlocks(state, out)
      break
    default:
      unreachable(input)
  }
}

function noteDelivery(state: CoreState, source: ReplicaId, from: ReplicaId | undefined): void {
  if (from !== undefined && state.members.has(from)) state.links.noteDelivery(source, from)
}

/** Sends the messages that were held back while this replica was asking its peers for its earlier votes. */
function beginToVote(state: CoreState, out: Effect[]): void {
  if (state.regency.phase === 'syncing' && mayPromise(state, state.regency.number)) sendStopData(state, out)
  advance(state, out)
}

/**
 * Checks any ACCEPT or STOPDATA that carries this replica's own signature against its log, including those inside a
 * SYNC.
 */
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
      if (state.regency.leaderAtFault !== undefined) reviewRequest(state, out)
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
      if (!onSync(state, signed as Signed<Sync>, out)) break
      relay(state, signed, out)
      advance(state, out)
      break
    default:
      unreachable(signed.message)
  }
}

function onAdopted(state: CoreState, input: Extract<Input, { kind: 'adopted' }>, out: Effect[]): void {
  noteOwnIn(state, input.certificate, out)
  noteAdopted(state, input)
  enterByCertificate(state, input.certificate.regency, out)
  advance(state, out)
  fetchBlocks(state, out)
}

function onBatch(state: CoreState, { batch, from, ...costs }: Extract<Input, { kind: 'batch' }>, out: Effect[]): void {
  // Always keep this replica's own batches. The runtime already limits how many it creates, and no peer could fill a
  // gap in this replica's lane.
  const wanted = (digest: Digest): boolean => isNamed(state, digest)
  const kept = (digest: Digest): boolean => batch.lane === state.options.self || wanted(digest)
  const isTaken = state.pool.add(batch, costs, state.time.nowMs, headOf(state, batch.lane), kept)
  const dropped = isTaken ? state.pool.takeEvicted() : [batch.digest]
  if (dropped.length > 0) out.push({ kind: 'drop-batches', digests: dropped })
  if (!isTaken) return
  const to = from === batch.lane ? relayTargets(state, from) : []
  if (to.length > 0) out.push({ kind: 'send-batch', to, digest: batch.digest })
  if (wanted(batch.digest)) {
    if (from === batch.lane) state.fetches.noteLateArrival(state.time.patienceMs)
    if (from !== undefined) judgeDelivery(state, batch, from)
    const pooled = state.pool.get(batch.digest)
    if (pooled !== undefined) pooled.proposedIn = namedIn(state, batch.digest)
    for (const instance of state.instances.values()) markOversized(state, instance)
    advance(state, out)
    return
  }
  propose(state, out)
}

/**
 * Returns the newest regency in which a proposal or the SYNC includes the batch, or 0 if there is none. The regency
 * matters because a batch that was only proposed in a past regency still has to be proposed again.
 */
function namedIn(state: CoreState, batch: Digest): Regency {
  let newest: Regency = 0
  for (const instance of state.instances.values()) {
    const isNamedBy = (digest: Digest | undefined): boolean =>
      digest !== undefined && instance.values.get(digest)?.batches.includes(batch) === true
    if (isNamedBy(eligibleDigest(state, instance))) newest = Math.max(newest, state.regency.number)
    for (const [regency, { digest }] of instance.proposals) if (isNamedBy(digest)) newest = Math.max(newest, regency)
  }
  return newest
}

function onValue(state: CoreState, value: Value, out: Effect[]): void {
  for (const instance of state.instances.values()) {
    if (names(state, instance, value.digest)) instance.hold(value)
  }
  for (const { height, digest } of wantedLocks(state)) {
    if (digest === value.digest) instanceAt(state, height).hold(value)
  }
  advance(state, out)
}

/** Returns whether the instance refers to the value, even if the value itself has not arrived. */
export function names(state: CoreState, instance: Instance, digest: Digest): boolean {
  const { lock, certificate, proposals } = instance
  if (lock?.digest === digest || certificate?.digest === digest || eligibleDigest(state, instance) === digest)
    return true
  return [...proposals.values()].some((proposal) => proposal.digest === digest)
}
