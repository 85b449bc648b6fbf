import { decodeValue } from '../../codec/block.js'
import type { CarriedMessage } from '../../codec/consensus.js'
import { decodeFrame, encodeFrame, FETCH_HELD_MAX, type Frame, type Status } from '../../codec/frame.js'
import { type Input, quorumOf } from '../../consensus/index.js'
import type { TrafficClass } from '../../ports.js'
import { type BlockRecord, LIMITS, type ReplicaId, type Signed } from '../../types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Report } from '../events.js'
import type { HeaderComparison } from '../execution/header-comparison.js'
import type { Chain } from '../execution/staged-chain.js'
import type { ClockWatch } from '../maintenance/clock-watch.js'
import type { LedgerCare } from '../maintenance/ledger-care.js'
import type { Readiness } from '../maintenance/readiness.js'
import type { FrameClass } from '../options.js'
import type { CoreInForce } from '../ordering/core-in-force.js'
import type { Measures } from '../ordering/measures.js'
import type { OwnVotes } from '../ordering/own-votes.js'
import type { TwinWatch } from '../ordering/twin-watch.js'
import type { Recoveries } from '../recovery/recoveries.js'
import { sendFrame } from '../send-frame.js'
import type { Health } from '../status/health.js'
import type { PeerStatuses } from '../status/peer-statuses.js'
import { answerFetch } from '../transfer/answer-fetch.js'
import { cutAtCertificates, openChain } from '../transfer/block-transfer.js'
import { LongRun } from '../transfer/long-run.js'
import type { SnapshotServer } from '../transfer/snapshot-server.js'
import type { SnapshotTransfer } from '../transfer/snapshot-transfer.js'
import type { BatchIntake } from './batch-intake.js'
import type { BatchStore } from './batch-store.js'
import type { Ingress } from './ingress.js'
import type { PeerBudgets } from './peer-budgets.js'

/**
 * Envelopes that are kept per peer for the next view (rule V3). Further ones are dropped, and the peer resends them.
 */
const NEXT_VIEW_ENVELOPES_MAX = 64
/** The same limit in bytes. */
const NEXT_VIEW_BYTES_MAX = 256 * 1024

export interface PeerFramesModules extends Pick<ReplicaModules, 'clock' | 'counters' | 'transport'> {
  readonly clocks: ClockWatch
  readonly ingress: Ingress
  readonly intake: BatchIntake
  readonly store: BatchStore
  readonly cores: CoreInForce
  readonly chain: Chain
  readonly snapshots: SnapshotServer
  readonly transfer: SnapshotTransfer
  readonly care: LedgerCare
  readonly recoveries: Recoveries
  readonly measures: Measures
  readonly ownVotes: OwnVotes
  readonly twins: TwinWatch
  readonly readiness: Readiness
  readonly comparison: HeaderComparison
  readonly budgets: PeerBudgets
  readonly health: Health
  readonly peers: PeerStatuses
  readonly report: Report
}

/** Budget class of each kind of frame. Envelopes are charged by their message, malformed frames by their stream. */
const CLASSES: Readonly<Record<Exclude<Frame['kind'], 'envelope'>, FrameClass>> = {
  batch: 'batches',
  status: 'status',
  pong: 'status',
  fetch: 'pulls',
  reply: 'pulls',
  'snapshot-request': 'pulls',
  'snapshot-reply': 'pulls',
  certificate: 'proofs',
  installation: 'proofs',
  evidence: 'proofs',
  ask: 'pulls',
  told: 'proofs',
  recovery: 'proofs',
  compare: 'pulls',
  compared: 'pulls',
}
const CLASSES_OF_STREAMS: Readonly<Record<TrafficClass, FrameClass>> = {
  consensus: 'votes',
  batch: 'batches',
  transfer: 'pulls',
}

/** Routes the frames of peers to the parts of the replica. */
export class PeerFrames {
  readonly #context: ReplicaContext
  readonly #modules: PeerFramesModules
  readonly #answerBytesMax: number
  readonly #longRun: LongRun
  readonly #early = new Map<ReplicaId, { readonly envelopes: Uint8Array[]; bytes: number }>()

  /** @param answerBytesMax maximum size of the blocks in an answer to a peer, bytes */
  constructor(context: ReplicaContext, modules: PeerFramesModules, answerBytesMax: number = LIMITS.fetchReplyBytesMax) {
    this.#context = context
    this.#modules = modules
    this.#answerBytesMax = answerBytesMax
    this.#longRun = new LongRun(context, modules.ingress)
  }

  /**
   * Handles a frame of a peer. Delays it if the peer has overdrawn its budget (rule P1).
   * @returns a promise if reading from the peer must wait until it settles
   */
  take(from: ReplicaId, traffic: TrafficClass, bytes: Uint8Array): void | Promise<void> {
    const { budgets, ingress } = this.#modules
    if (budgets.isBanned(from)) return
    const frame = decodeFrame(this.#context.sha256, bytes)
    // Votes stay in certificates. The copy lets the received chunk be freed.
    const carried = frame?.kind === 'envelope' ? ingress.open(copy(frame.bytes)) : undefined
    const of = classOf(frame, carried, traffic)
    const wait = budgets.hold(from, of)
    if (wait !== undefined) return wait.then(() => this.take(from, traffic, bytes))
    const { checks, forgeries } = ingress
    const pending = this.#handle(from, traffic, frame, carried)
    budgets.chargeFrame(from, of, bytes.length, ingress.checks - checks, ingress.forgeries - forgeries)
    return pending
  }

  #handle(
    from: ReplicaId,
    traffic: TrafficClass,
    frame: Frame | undefined,
    carried: CarriedMessage | undefined,
  ): void | Promise<void> {
    const { budgets, care, clocks, comparison, health, ingress, intake, measures, ownVotes, recoveries, transfer } =
      this.#modules
    if (frame === undefined) return ingress.reject('malformed-frame')
    switch (frame.kind) {
      case 'envelope':
        return this.#onEnvelope(from, carried)
      case 'batch':
        return intake.take(from, frame.bytes)
      case 'status':
        return this.#onStatus(from, frame.status)
      case 'fetch':
        return this.#onFetch(from, traffic, frame)
      case 'reply':
        return this.#onReply(from, frame)
      case 'certificate': {
        const certificate = ingress.certificate(frame.certificate)
        if (certificate !== undefined) this.#feed({ kind: 'certificate', certificate })
        return
      }
      case 'installation':
        return this.#feed({ kind: 'installation', stops: ingress.stops(frame.stops.map(copy), this.#forged(from)) })
      case 'evidence':
        return this.#onEvidence(frame)
      case 'recovery':
        return recoveries.take(from, frame.link)
      case 'pong':
        // One organization can have many candidates, which would outnumber the members in every median.
        if (!this.#context.views.current.members.has(from)) return
        clocks.pong(from, frame.ping, frame.timeMs)
        return measures.pong(from, frame.ping)
      case 'ask':
        return ownVotes.answer(from, frame.view)
      case 'compare':
        return budgets.charge(from, 'pulls', { bytes: comparison.answer(from, frame) })
      case 'compared':
        if (!comparison.take(from, frame)) ingress.reject('unwanted-reply')
        return
      case 'told': {
        const told = ownVotes.open(from, frame)
        return told && this.#feed(told)
      }
      case 'snapshot-request':
        return this.#onSnapshotRequest(from, frame)
      case 'snapshot-reply':
        if (!health.isRunning) return
        // Blocks that are fetched for a repair belong to no snapshot.
        return frame.reply.height === 0 ? care.onReply(frame.reply) : transfer.onReply(from, frame.reply)
    }
  }

  #feed(input: Input): void {
    this.#modules.report({ kind: 'input', input })
  }

  /** Handles the messages of the current view that arrived before it began. */
  replayEarly(): void {
    const early = [...this.#early]
    this.#early.clear()
    for (const [from, { envelopes }] of early)
      for (const bytes of envelopes) this.#onEnvelope(from, this.#modules.ingress.open(bytes))
  }

  #onEnvelope(from: ReplicaId, carried: CarriedMessage | undefined): void {
    const { cores, ingress, ownVotes } = this.#modules
    this.#noteAccept(from, carried)
    if (cores.changing !== undefined) {
      if (carried !== undefined) this.#keepEarly(from, carried.signed.bytes)
      return
    }
    const message = ingress.check(carried, {
      wants: (signed) => this.#wants(from, signed),
      forged: this.#forged(from),
    })
    if (message !== undefined) {
      ownVotes.newest.note(message)
      this.#feed({ kind: 'message', message })
    } else if (carried?.signed.view === this.#context.views.current.view.id + 1)
      this.#keepEarly(from, carried.signed.bytes)
  }

  /**
   * Most votes arrive after the quorum, and nobody verifies their signatures. The connection proves who sent them,
   * which is enough for a metric. The bound prevents a peer from hiding its silence behind one vote for a high number.
   */
  #noteAccept(from: ReplicaId, carried: CarriedMessage | undefined): void {
    const { chain, peers } = this.#modules
    const { message, sender } = carried?.signed ?? {}
    if (message?.kind !== 'accept' || sender !== from) return
    if (message.height <= chain.final + this.#context.genesis.parameters.window) peers.noteAccept(from, message.height)
  }

  /**
   * Bans a peer that sent an invalid signature under its own name. A peer that forwarded one is only charged for it.
   */
  #forged(from: ReplicaId): (author: ReplicaId) => void {
    return (author) => {
      if (author === from) this.#modules.budgets.ban(from)
    }
  }

  /**
   * Skips the signature check of messages that bring nothing new. Answers a vote for a final height with the
   * certificate.
   */
  #wants(from: ReplicaId, signed: Signed): boolean {
    const { cores, ownVotes } = this.#modules
    if (cores.core.wants(signed)) return true
    const { message, sender } = signed
    if (sender === from) ownVotes.newest.noteDirect(signed)
    const isVote = message.kind === 'write' || message.kind === 'accept'
    if (isVote && sender === from) this.#feed({ kind: 'outdated', from, height: message.height })
    return false
  }

  #keepEarly(from: ReplicaId, bytes: Uint8Array): void {
    const early = this.#early.get(from) ?? { envelopes: [], bytes: 0 }
    if (early.envelopes.length >= NEXT_VIEW_ENVELOPES_MAX || early.bytes + bytes.length > NEXT_VIEW_BYTES_MAX) return
    early.envelopes.push(bytes)
    early.bytes += bytes.length
    this.#early.set(from, early)
  }

  #onEvidence({ first, second }: Extract<Frame, { kind: 'evidence' }>): void {
    const { ingress } = this.#modules
    const messages = [first, second].flatMap((bytes) => ingress.message(copy(bytes)) ?? [])
    const [one, other] = messages
    if (one !== undefined && other !== undefined) this.#feed({ kind: 'evidence', first: one, second: other })
  }

  #onStatus(from: ReplicaId, status: Status): void {
    const { clock, ingress, measures, peers, readiness, recoveries, transfer, transport, twins } = this.#modules
    if (status.ping !== undefined) {
      const pong = encodeFrame({ kind: 'pong', ping: status.ping, timeMs: clock.nowMs() })
      transport.send(from, 'transfer', pong)
    }
    const atMs = measures.nowMs()
    peers.note(from, status, atMs)
    const { members, view } = this.#context.views.current
    if (members.has(from)) twins.note(from, status, atMs)
    // One of f + 1 is correct, and a correct member never takes a restart for a second process (rule T5).
    const reporters = twins.reporters(members, atMs)
    if (reporters >= quorumOf(view.replicas.length).join) this.#feed({ kind: 'twin' })
    if (status.ready !== undefined) readiness.heard(from, status.ready)
    transfer.onStatus(from, status)
    recoveries.onStatus(from, status)
    const finality = status.finality && ingress.finality(status.finality)
    this.#feed({ kind: 'status', from, status, ...(finality === undefined ? {} : { finality }) })
  }

  #onFetch(from: ReplicaId, traffic: TrafficClass, { request }: Extract<Frame, { kind: 'fetch' }>): void {
    const { budgets, cores, chain, store, transport } = this.#modules
    const answered = answerFetch(
      request,
      { store, core: cores.core, chain },
      this.#context.sha256,
      this.#answerBytesMax,
    )
    if (request.batches.length > 0) this.#feed({ kind: 'fetched', from, batches: request.batches })
    if (answered === undefined) return
    const bytes = encodeFrame({ kind: 'reply', reply: answered.reply })
    budgets.charge(from, 'pulls', { bytes: Math.max(bytes.length, answered.readBytes) })
    transport.send(from, traffic, bytes)
  }

  #onReply(from: ReplicaId, { reply }: Extract<Frame, { kind: 'reply' }>): void | Promise<void> {
    const { cores, ingress, chain, intake } = this.#modules
    for (const bytes of reply.values) {
      const value = decodeValue(this.#context.sha256, bytes)
      if (value === undefined || !cores.core.namesValue(value.digest)) {
        ingress.reject('unwanted-reply')
        continue
      }
      this.#feed({ kind: 'value', value })
    }
    const wanted = reply.blocks.filter(({ sealed }) => sealed.header.height > chain.final)
    if (wanted.length > 0 && cores.changing === undefined) this.#onBlocks(from, wanted)
    const waits = reply.batches.map((bytes) => intake.take(from, bytes)).filter((wait) => wait !== undefined)
    return waits.length === 0 ? undefined : Promise.all(waits).then(() => undefined)
  }

  #onBlocks(from: ReplicaId, records: readonly BlockRecord[]): void {
    const { budgets, chain, ingress, store } = this.#modules
    const { genesis, views } = this.#context
    const opened = openChain(this.#context, ingress, records, (digest) => store.get(digest))
    const long = this.#longRun.take(records, opened, chain.final)
    if (long?.kind === 'missing') {
      const { fromHeight, toHeight } = long
      const request = { batches: [], values: [], fromHeight, toHeight, held: store.digests(FETCH_HELD_MAX) }
      sendFrame(this.#modules, [from], 'transfer', { kind: 'fetch', request })
    }
    const segments = long?.kind === 'complete' ? [long.segment] : cutAtCertificates(opened, genesis.parameters.window)
    const to = segments.at(-1)?.certificate.cid
    if (to === undefined) return
    // Their certificates are verified later, when the blocks are executed.
    budgets.charge(from, 'pulls', { checks: segments.length * quorumOf(views.current.view.replicas.length).votes })
    chain.adopt({ segments })
    this.#feed({ kind: 'sent-blocks', from, to })
  }

  /** Reading continues during the answer, because the number of pending answers is limited. */
  #onSnapshotRequest(from: ReplicaId, { request }: Extract<Frame, { kind: 'snapshot-request' }>): void {
    const { budgets, health, report, snapshots, transport } = this.#modules
    snapshots
      .answer(request)
      .then((reply) => {
        if (reply === undefined || !health.isRunning) return
        const bytes = encodeFrame({ kind: 'snapshot-reply', reply })
        budgets.charge(from, 'pulls', { bytes: bytes.length })
        transport.send(from, 'transfer', bytes)
      })
      .catch((error: unknown) => report({ kind: 'failed', error }))
  }
}

function classOf(frame: Frame | undefined, carried: CarriedMessage | undefined, traffic: TrafficClass): FrameClass {
  if (frame !== undefined && frame.kind !== 'envelope') return CLASSES[frame.kind]
  const kind = carried?.signed.message.kind
  if (frame === undefined || kind === undefined) return CLASSES_OF_STREAMS[traffic]
  return kind === 'stop-data' || kind === 'sync' ? 'proofs' : 'votes'
}

const copy = (bytes: Uint8Array): Uint8Array => new Uint8Array(bytes)
