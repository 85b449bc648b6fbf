import { type Input, quorumOf } from '../consensus/index.ts'
import { encodeFrame, type Frame } from '../protocol/codec/frame.ts'
import { BATCH_FRAME_BYTES_MAX } from '../protocol/codec/packed-frames.ts'
import type { Status } from '../protocol/codec/peer-status.ts'
import type { TrafficClass } from '../protocol/ports.ts'
import type { ReplicaId } from '../protocol/types/index.ts'
import { type Arrival, arrivalOf } from './arrival.ts'
import { unpackFrame } from './common/deflation.ts'
import { sendFrame } from './common/send-frame.ts'
import type { Environment } from './common/subsystem.ts'
import type { Restored } from './ordering/index.ts'
import { hashingMs, transportMs } from './peering/index.ts'
import { NON_VOTER_FRAME_MS } from './peering/timing.ts'
import type { Subsystems } from './subsystems.ts'
import { isProbe } from './sync/index.ts'

/** The only frame kinds that read-only peers may send (see `PeerRoles.onlyReads`). */
const READING_FRAMES: ReadonlySet<Frame['kind']> = new Set([
  'status',
  'pong',
  'fetch',
  'snapshot-request',
  'checkpoint-request',
  'compare',
  'read-question',
])

/**
 * Decodes incoming frames, charges them to their sender's budgets, and routes them to the right component.
 *
 * Invariants: no frame is handled while its sender is banned or over budget for its class, and read-only peers are
 * limited to `READING_FRAMES`.
 */
export class PeerFrames {
  readonly #environment: Environment
  readonly #subsystems: Subsystems
  /** The authors whose last restored batch waits for their budget, or for room in their lane. */
  readonly #pausedAuthors = new Set<ReplicaId>()

  constructor(environment: Environment, subsystems: Subsystems) {
    this.#environment = environment
    this.#subsystems = subsystems
  }

  /**
   * Handles a frame from a peer. It is delayed if the peer is over its rate budget (rule P1) or its CPU budget (rule
   * P3).
   * @returns a promise if reading from the peer must pause until it settles
   */
  take(from: ReplicaId, traffic: TrafficClass, bytes: Uint8Array): void | Promise<void> {
    const { budgets, time } = this.#subsystems.peering
    const { envelopes, roles } = this.#subsystems.ordering
    if (budgets.isBanned(from)) return
    // Replay first, so that this peer is not charged for verifying the others' messages.
    envelopes.replayDeferred()
    const elapsedMs = time.stopwatch()
    const onlyReads = roles.onlyReads(from)
    const unpacked = unpackFrame(this.#environment.context.sha256, bytes, onlyReads ? 0 : undefined)
    const frame = unpacked.frame && (!onlyReads || READING_FRAMES.has(unpacked.frame.kind)) ? unpacked.frame : undefined
    const carried = frame?.kind === 'envelope' ? envelopes.open(frame.bytes) : undefined
    return this.#admit(arrivalOf(from, traffic, { frame, bytes: unpacked.bytes }, elapsedMs(unpacked.bytes), carried))
  }

  /**
   * Treats a restored frame as if its author had sent it (rule L11). No stream can be paused for it, because the
   * forwarders are not to blame. So while one has to wait, the author's next ones are dropped, and are fetched later.
   */
  #takeRestored({ author, bytes, spentMs }: Restored): void {
    const { time } = this.#subsystems.peering
    if (this.#pausedAuthors.has(author)) {
      time.charge(author, 'pieces', spentMs)
      this.#environment.counters.add('spreading.batches-dropped')
      return
    }
    const elapsedMs = time.stopwatch()
    const unpacked = unpackFrame(this.#environment.context.sha256, bytes, BATCH_FRAME_BYTES_MAX)
    const frame = unpacked.frame?.kind === 'batch' ? unpacked.frame : undefined
    const decodedMs = spentMs + elapsedMs(unpacked.bytes)
    const wait = this.#admit(arrivalOf(author, 'batch', { frame, bytes: unpacked.bytes }, decodedMs))
    if (wait === undefined) return
    this.#pausedAuthors.add(author)
    wait.then(
      () => this.#pausedAuthors.delete(author),
      (error: unknown) => this.#environment.report({ kind: 'failed', error }),
    )
  }

  #admit(arrival: Arrival): void | Promise<void> {
    const { budgets, ingress, time } = this.#subsystems.peering
    const { from, of, bytes, frame } = arrival
    if (budgets.isBanned(from)) return
    const wait = budgets.hold(from, of)?.then(() => true) ?? time.hold(from, of)
    if (wait !== undefined) return wait.then((goesOn) => (goesOn ? this.#admit(arrival) : undefined))
    const { checks, forgeries } = ingress
    const elapsedMs = time.stopwatch()
    const pending = this.#handle(arrival)
    const batches = frame?.kind === 'batch' ? [frame.bytes] : frame?.kind === 'reply' ? frame.reply.batches : []
    const otherBytes = batches.reduce((rest, { length }) => rest - length, bytes)
    // Unpacking a batch is charged with the batch, so that it is refunded with it.
    const unpackingMs = frame?.kind === 'batch' ? arrival.decodedMs : 0
    const ms = arrival.decodedMs - unpackingMs + transportMs(otherBytes) + (arrival.isFirst ? 0 : elapsedMs(bytes))
    if (!arrival.isFree) time.charge(from, of, ms)
    if (time.sharesBudget(from))
      time.chargeUseful(from, NON_VOTER_FRAME_MS + (arrival.isFirst && of === 'votes' ? elapsedMs(bytes) : 0))
    if (arrival.brought !== undefined) time.deposit(from, of, arrival.brought, ms)
    const taking = this.#takeBatches(arrival, batches, unpackingMs)
    budgets.chargeFrame(from, of, bytes, ingress.checks - checks, ingress.forgeries - forgeries)
    // Only now, so that the forwarder is not charged for the author's signatures.
    if (arrival.restored !== undefined) this.#takeRestored(arrival.restored)
    return pending ?? taking
  }

  /**
   * Queues a frame's batches one at a time. A single reply can contain seconds of work, so the peer's budget is checked
   * after each.
   */
  #takeBatches(arrival: Arrival, [first, ...rest]: readonly Uint8Array[], spentMs = 0): void | Promise<void> {
    const { budgets, time } = this.#subsystems.peering
    const { from, of } = arrival
    if (first === undefined || budgets.isBanned(from)) return
    const ahead = this.#subsystems.ordering.batchIntake.take(from, first, of, spentMs)
    if (rest.length === 0) return ahead
    const overdrawn = time.hold(from, of)
    if (ahead === undefined && overdrawn === undefined) return this.#takeBatches(arrival, rest)
    return Promise.all([overdrawn, ahead]).then(([goesOn = true]) =>
      goesOn ? this.#takeBatches(arrival, rest) : undefined,
    )
  }

  /** Handles a frame's contents, except for its batches, which `#takeBatches` queues. */
  #handle(arrival: Arrival): void | Promise<void> {
    const { from, frame, carried } = arrival
    const { host, peering, ordering, intake, sync, status } = this.#subsystems
    const { budgets, ingress } = peering
    if (frame === undefined) return ingress.reject('malformed-frame')
    switch (frame.kind) {
      case 'envelope':
        arrival.isFirst = ordering.envelopes.noteVote(from, carried)
        return ordering.envelopes.take(from, carried)
      case 'batch':
      case 'mark':
        return this.#acknowledge(from, frame)
      case 'deflated':
        return ingress.reject('malformed-frame')
      case 'piece':
        // Its sender pays a fixed price, because forwarding and restoring are charged to the author.
        arrival.isFirst = true
        peering.time.charge(from, 'batches', hashingMs(frame.piece.data.length))
        arrival.restored = ordering.assembly.take(from, frame.piece)
        return this.#acknowledge(from, frame)
      case 'acknowledgement':
        arrival.isFirst = ordering.uplink.acknowledged(from, frame.sequence, frame.receivedMs, frame.saturated)
        if (arrival.isFirst) intake.lane.resume()
        return
      case 'status':
        return this.#onStatus(from, frame.status)
      case 'fetch':
        // The request is charged later, when it is served.
        arrival.isFirst = true
        return sync.requests.fetch(from, arrival.traffic, frame)
      case 'reply':
        arrival.brought = sync.onReply(arrival, frame.reply)
        return
      case 'certificate': {
        const certificate = ingress.certificate(frame.certificate)
        if (certificate !== undefined) this.#feed({ kind: 'certificate', certificate })
        return
      }
      case 'installation':
        return ordering.envelopes.takeInstallation(from, frame)
      case 'evidence':
        return ordering.envelopes.takeEvidence(frame)
      case 'recovery':
        return ordering.recoveries.take(from, frame.link)
      case 'pong':
        if (!isProbe(frame.ping)) return this.#onPong(from, frame)
        // If this pong releases a queued reply, that reply is charged separately.
        arrival.isFirst = sync.pacer.onPong(from, frame.ping)
        return
      case 'ask':
        return ordering.ownVotes.answer(from, frame.view)
      case 'compare':
        return budgets.charge(from, 'pulls', { bytes: status.comparison.answer(from, frame) })
      case 'compared': {
        const wasWanted = status.comparison.take(from, frame)
        if (!wasWanted) ingress.reject('unwanted-reply')
        return
      }
      case 'read-question':
        return budgets.charge(from, 'pulls', { bytes: intake.reads.answer(from, frame) })
      case 'read-index':
        return intake.reads.take(from, frame)
      case 'told': {
        const told = ordering.ownVotes.open(from, frame)
        return told && this.#feed(told)
      }
      case 'snapshot-request':
      case 'checkpoint-request':
        if (ordering.roles.lastHeightFor(from) !== undefined) return
        // The request is charged later, when it is served.
        arrival.isFirst = true
        return frame.kind === 'snapshot-request'
          ? sync.requests.snapshot(from, frame)
          : sync.requests.checkpoint(from, frame)
      case 'checkpoint-reply':
      case 'snapshot-reply': {
        if (!host.health.isRunning) return
        const { isFree = false, reading } = sync.fetcher.onReply(from, frame, arrival.bytes)
        arrival.isFree = isFree
        return reading
      }
    }
  }

  #feed(input: Input): void {
    this.#environment.report({ kind: 'input', input })
  }

  /** Confirms the arrival of a batch or a piece, not its validity (rule L9). */
  #acknowledge(from: ReplicaId, { sequence }: { readonly sequence?: number }): void {
    if (sequence === undefined || !this.#environment.context.views.isVoter(from)) return
    const receivedMs = Math.round(this.#environment.clock.monotonicMs())
    const load = this.#subsystems.peering.measures.isSaturated() && ({ saturated: true } as const)
    sendFrame(this.#environment, [from], 'consensus', { kind: 'acknowledgement', sequence, receivedMs, ...load })
  }

  /**
   * Records clock and round-trip samples, but only from voters. Otherwise one organization could run enough candidate
   * replicas to control the medians.
   */
  #onPong(from: ReplicaId, { ping, timeMs, isInDoubt }: Extract<Frame, { kind: 'pong' }>): void {
    const { clocks, measures } = this.#subsystems.peering
    if (this.#isNewestVoter(from)) clocks.pong(from, ping, timeMs, isInDoubt)
    if (!this.#environment.context.views.current.members.has(from)) return
    measures.pong(from, ping)
    this.#subsystems.ordering.uplink.pong(from, ping)
  }

  /**
   * Returns whether a peer votes in the newest proven view. Only those voters' clocks and reports of twins count,
   * because the ledger's older view may be too small to tolerate a liar (rule V5).
   */
  #isNewestVoter(peer: ReplicaId): boolean {
    return this.#environment.context.views.newest.replicas.some(({ id }) => id === peer)
  }

  #onStatus(from: ReplicaId, status: Status): void {
    const { host, peering, ordering, intake } = this.#subsystems
    const { ingress, peers, twins } = peering
    if (status.ping !== undefined) {
      const timeMs = host.clock.nowMs()
      const pong = encodeFrame({ kind: 'pong', ping: status.ping, timeMs, ...(host.clock.jump && { isInDoubt: true }) })
      this.#environment.transport.send(from, 'transfer', pong)
    }
    const atMs = host.clock.monotonicMs()
    peers.note(from, status, atMs)
    ordering.recoveries.onStatus(from, status)
    if (ordering.roles.onlyReads(from)) return
    const { views } = this.#environment.context
    if (this.#isNewestVoter(from)) twins.note(from, status, atMs)
    // Believe that another process uses this replica's key once f + 1 voters report it. At least one of them is
    // correct, and a correct member never mistakes a restart for a second process (rule T5).
    const reporters = twins.reporters({ has: (peer) => this.#isNewestVoter(peer) }, atMs)
    if (reporters >= quorumOf(views.newest.replicas.length).join) this.#feed({ kind: 'twin' })
    if (status.ready !== undefined) intake.readiness.heard(from, status.ready)
    const finality = status.finality && ingress.finality(status.finality)
    const votesLater = views.isVoter(from) && !views.current.members.has(from)
    this.#feed({ kind: 'status', from, status, votesLater, ...(finality === undefined ? {} : { finality }) })
  }
}
