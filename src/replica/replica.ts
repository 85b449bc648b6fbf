import { isDiskFull } from '../base/disk-full.ts'
import { EtalonError } from '../base/errors.ts'
import { shield } from '../base/shield.ts'
import type {
  BlockHeader,
  Evidence,
  FinalityCertificate,
  Height,
  ReplicaId,
  TimeMs,
  View,
  ViewId,
} from '../protocol/types/index.ts'
import { problemText } from './common/problem-text.ts'
import { diskFull, halted } from './common/refusals.ts'
import type {
  AwaitedVote,
  BudgetStatus,
  NetworkView,
  PeerSummary,
  Releases,
  SnapshotSummary,
} from './common/status-types.ts'
import type { Environment } from './common/subsystem.ts'
import { SYNC_TICK_MS, TICK_MS } from './common/timing.ts'
import type { ReplicaContext, ReplicaModules } from './context.ts'
import type { ForwardedEffect, ReplicaEvent } from './events.ts'
import { Diverged, EVIDENCE_SAVED, type FinalBlock, type StagedBlock } from './execution/index.ts'
import type { CallSlot, OnFresh, OrderedCall } from './intake/index.ts'
import type { OnEachOutcome, OnOutcome, ReplicaInterface, ReplicaStatus, Submitter } from './interface.ts'
import type { ReplicaOptions } from './options.ts'
import { concernsPeers, type NewestVotes, type RestoredLog, readLog, type Staleness } from './ordering/index.ts'
import { stopSubsystems } from './orderly-stop.ts'
import { PeerFrames } from './peer-frames.ts'
import type { PeerTime } from './peering/index.ts'
import { createSubsystems, type Subsystems } from './subsystems.ts'
import type { WantedChunks } from './sync/index.ts'

/**
 * One running replica. It connects the deterministic core to the clock, network, disk and clients, and routes the
 * events between its subsystems.
 *
 * Invariants:
 * - It is started at most once, and the core receives inputs only while it is running.
 * - A halt is permanent for this object, and refuses all pending submissions and reads.
 * - An exception from a submission, read or block callback is logged, and never reaches the protocol.
 */
export class Replica implements ReplicaInterface {
  readonly context: ReplicaContext
  readonly #environment: Environment
  readonly #subsystems: Subsystems
  /** Cancels the next tick of each interval. */
  readonly #ticks = new Map<number, () => void>()
  readonly #onHalt: (error: unknown) => void
  readonly #observe: ReplicaOptions['observe']
  /** Why an earlier run halted on a divergence, if its evidence file is still present. */
  readonly #claim: string | undefined
  readonly #listeners = new Set<(block: FinalBlock) => void>()
  /** The restored write-ahead log, kept until `start` consumes it. */
  #log: RestoredLog | undefined
  #stopping: Promise<void> | undefined

  constructor(context: ReplicaContext, modules: ReplicaModules, options: ReplicaOptions) {
    const { ledger } = modules
    context.views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    const log = readLog(context, modules)
    this.context = context
    this.#log = log
    this.#onHalt = options.onHalt ?? (() => undefined)
    this.#observe = options.observe
    this.#claim = options.divergence?.claim
    this.#environment = { ...modules, context, report: (event) => this.#dispatch(event) }
    this.#subsystems = createSubsystems(this.#environment, options, log)
  }

  /** Starts the core, the timers and the transport. May be called only once. */
  async start(): Promise<void> {
    const { host, peering, ordering, intake, sync, status } = this.#subsystems
    const log = this.#log
    if (log === undefined) throw new Error('the replica was started before')
    this.#log = undefined
    host.health.state = 'running'
    sync.snapshots.start()
    await ordering.start(log)
    intake.repack(log.transactions)
    if (this.#claim !== undefined) this.#halt(new EtalonError(Diverged.code, this.#claim, EVIDENCE_SAVED))
    intake.announcer.check()
    this.#tick(TICK_MS, [host, peering, ordering, intake, status])
    this.#tick(SYNC_TICK_MS, [sync])
    const frames = new PeerFrames(this.#environment, this.#subsystems)
    await this.#environment.transport.start((from, traffic, frame) => frames.take(from, traffic, frame))
  }

  /** Runs the subsystems' periodic work until the replica stops. */
  #tick(intervalMs: number, subsystems: readonly { tick(): void }[]): void {
    // A tick may invoke an embedding program's callback, which may stop the replica.
    if (this.#stopping !== undefined) return
    const cancel = this.#environment.clock.after(intervalMs, () => {
      for (const subsystem of subsystems) subsystem.tick()
      this.#tick(intervalMs, subsystems)
    })
    this.#ticks.set(intervalMs, cancel)
  }

  /** Shuts down gracefully (rule D4), and closes the log and the ledger. Further calls wait for the first one. */
  stop(): Promise<void> {
    for (const cancel of this.#ticks.values()) cancel()
    this.#stopping ??= stopSubsystems(this.#environment, this.#subsystems)
    return this.#stopping
  }

  /** Takes a client's encoded transaction. Calls back exactly once, with the receipt or a refusal. */
  submit(bytes: Uint8Array, submitter: Submitter, onOutcome: OnOutcome): void {
    this.#subsystems.intake.submissions.submit(
      bytes,
      submitter,
      this.#shield('submit', (outcome) => onOutcome(outcome)),
    )
  }

  /** Like `submit`, with one callback for many transactions. */
  submitAll(transactions: readonly Uint8Array[], submitter: Submitter, onOutcome: OnEachOutcome): void {
    this.#subsystems.intake.submissions.submitAll(transactions, submitter, this.#shield('submit', onOutcome))
  }

  /** Reserves a queue slot for an embedding program's call, behind that caller's earlier calls (rule L8). */
  enqueue(call: OrderedCall, onOutcome: OnOutcome): CallSlot {
    return this.#subsystems.intake.calls.enqueue(call, this.#shield('submit', onOutcome))
  }

  /**
   * Calls back once the final blocks include every write that was acknowledged anywhere before now (rule F2), or with a
   * refusal if the replica halts or stops first.
   * @returns a function that cancels the read
   */
  awaitFresh(onFresh: OnFresh): () => void {
    return this.#subsystems.intake.reads.begin(this.#shield('awaitFresh', onFresh))
  }

  /** Explains why fresh reads are waiting. */
  freshProblem(): string {
    return this.#subsystems.intake.reads.problem
  }

  /**
   * Returns the read index: the highest height that may have become final with this replica's vote, or `undefined` if
   * that is unknown (rule F1).
   */
  readIndex(): Height | undefined {
    return this.#subsystems.ordering.cores.readIndex()
  }

  /**
   * Reports the blocks that become final while this process runs, before they are written. Heights can be skipped when
   * the replica adopts a snapshot, and repeated after a crash. `Node.blocks` yields every height exactly once.
   * @returns a function that removes the listener
   */
  onFinal(listener: (block: FinalBlock) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /**
   * Starts writing the final blocks now, for a reader that needs them in the ledger. Normally they are buffered briefly
   * (rule N7).
   */
  flush(): void {
    this.#subsystems.execution.chain.flush()
  }

  /** Like `flush`, unless a later block is in progress, which can share the write. */
  flushIfIdle(): void {
    const { execution, intake, ordering } = this.#subsystems
    const { executed, finalized, pendingBatches } = ordering.cores.core.status()
    if (executed <= finalized && pendingBatches === 0 && intake.lane.gatheredBytes === 0) execution.chain.flush()
  }

  /** Returns whether a block that the ledger lacks below its tip may still be fetched (rule H2). */
  mayBackfill(height: Height): boolean {
    return this.#subsystems.sync.history.mayBackfill(height)
  }

  /** Backfills the blocks above a height once, even if this replica prunes, until the returned function is called. */
  backfillAbove(height: Height): () => void {
    return this.#subsystems.sync.backfill.above(height)
  }

  /** Fetches chunks of a service's checkpoint from the voters. @throws EtalonError `checkpoint/unavailable` */
  fetchChunks(wanted: WantedChunks, signal: AbortSignal): Promise<void> {
    return this.#subsystems.sync.checkpoints.fetch(wanted, signal)
  }

  /** Returns the highest view id that any peer claims in its latest status. Read-only peers are ignored. */
  claimedView(): ViewId {
    const { peers } = this.#subsystems.peering
    const { roles } = this.#subsystems.ordering
    return Math.max(0, ...[...peers.all].map(([id, { status }]) => (roles.onlyReads(id) ? 0 : status.view)))
  }

  /**
   * Connects with the members of a view that the ledger has not reached. The caller has verified its links (rule V5).
   */
  learnView(view: View): void {
    this.context.views.learn(view)
    if (this.#subsystems.host.health.isRunning) this.#subsystems.ordering.roles.update()
  }

  /** The peers' time budgets, for work that they cause outside the replica (rule P3). */
  get peerTime(): Pick<PeerTime, 'charge' | 'mayWork' | 'stopwatch'> {
    return this.#subsystems.peering.time
  }

  /** Time of the network, by which transactions expire. */
  get timeMs(): TimeMs {
    return this.#subsystems.intake.submissions.timeMs
  }

  /** Height of the newest final block, whose receipts have been released to clients. Cheaper than `status()`. */
  get finalHeight(): Height {
    return this.#subsystems.execution.chain.final
  }

  /** Returns whether this replica is an observer. Cheaper than `status().observer`. */
  isObserver(): boolean {
    return this.#subsystems.ordering.observing.isObserver
  }

  /** Returns why the network may have final blocks that this replica lacks. It is cheaper than `status`. @internal */
  staleness(): Staleness | undefined {
    return this.#subsystems.ordering.observing.staleness()
  }

  /** Returns whether the replica has started, and has neither halted nor begun to stop. */
  isRunning(): boolean {
    return this.#subsystems.host.health.isRunning && this.#stopping === undefined
  }

  /** Returns whether this replica can order its clients' transactions, which requires a key in the current view. */
  hasLane(): boolean {
    return this.#subsystems.ordering.cores.signer !== undefined
  }

  /**
   * Returns the header of the first final block that contains a batch from this process. After that block, no batch
   * from an earlier run of this replica can be executed.
   */
  laneTakeover(): BlockHeader | undefined {
    return this.#subsystems.intake.laneTakeover()
  }

  /** Makes an idle network produce a block, by ordering an expired transaction that every replica skips. */
  requestBlock(): void {
    if (this.isRunning() && this.hasLane()) this.#subsystems.intake.requestBlock()
  }

  status(): ReplicaStatus {
    return this.#subsystems.status.replica()
  }

  /** Returns the other members of the view, as this replica sees them. */
  peers(): readonly PeerSummary[] {
    return this.#subsystems.status.peers()
  }

  /** Returns this replica's contract versions, and the members that lack a proposed or approved version. */
  releases(): Releases {
    return this.#subsystems.status.releases()
  }

  /** Returns the open proposals on which this replica's organization may vote and has not, soonest expiry first. */
  awaitingVote(): readonly AwaitedVote[] {
    return this.#subsystems.status.awaitedVotes()
  }

  /** Returns how much of the daily budget each organization has used, or `undefined` if no budget is set. */
  budget(): BudgetStatus | undefined {
    return this.#subsystems.intake.dailyBudget.status(this.timeMs)
  }

  /** Returns the quorum status as this replica sees it: how many members vote, and whether blocks can become final. */
  network(): NetworkView {
    return this.#subsystems.status.network()
  }

  /**
   * Returns the newest ACCEPT and STOPDATA that a member signed in the current view, among those that this process has
   * received (rule T1).
   */
  votesHeld(of: ReplicaId): ReturnType<NewestVotes['of']> {
    return this.#subsystems.ordering.ownVotes.newest.of(of, this.context.views.current.view.id)
  }

  /** Describes the snapshots that this replica holds for others, newest first. */
  snapshots(): Promise<readonly SnapshotSummary[]> {
    return this.#subsystems.sync.snapshots.describe()
  }

  /** Returns proofs of misbehaviour, newest last. */
  evidence(): readonly Evidence[] {
    return this.#subsystems.ordering.evidence.all()
  }

  /** Handles the events that the subsystems report. */
  #dispatch(event: ReplicaEvent): void {
    const { peering, execution, ordering, intake, sync, status } = this.#subsystems
    this.#observe?.(event)
    switch (event.kind) {
      case 'input':
        if (event.input.kind === 'adopted') peering.time.refund([event.input.certificate.header])
        ordering.step(event.input)
        break
      case 'effect':
        this.#onEffect(event.effect)
        break
      case 'batch-packed':
        this.#environment.counters.add('signatures-made')
        ordering.uplink.publish(event.batch)
        ordering.onBatch(peering.ingress.ownBatch(event.batch))
        break
      case 'batch-verified':
        ordering.onBatch(event.batch, event.from)
        break
      case 'pacing-ended':
        intake.lane.resume()
        break
      case 'final':
        this.#onFinal(event.block, event.staged)
        break
      case 'written':
        this.#onWritten(event.certificate, event.before)
        break
      case 'view-ended':
        ordering.enterNextView().catch((error: unknown) => this.#dispatch({ kind: 'failed', error }))
        break
      case 'view-begun':
        intake.lane.renew()
        break
      case 'adopted':
        if (event.height === undefined) break
        intake.submissions.adopted()
        this.#announce(execution.chain.finalBlock(event.height))
        break
      case 'blocks-wanted':
        sync.catchUp(event.from)
        break
      case 'blocks-served':
        status.sender.served(event.peer, event.height)
        break
      case 'probe-wanted':
        status.sender.probe(event.peer, event.ping)
        break
      case 'failed':
        this.#halt(event.error)
        break
      // Only the `observe` callback needs the following events.
      case 'decided':
      case 'closing':
      case 'table-damaged':
        break
    }
  }

  #onEffect(effect: ForwardedEffect): void {
    const { execution, ordering, status } = this.#subsystems
    switch (effect.kind) {
      case 'execute':
        execution.chain.execute(effect)
        break
      case 'final':
        execution.chain.makeFinal(effect.certificate)
        break
      case 'drop-batches':
        // Keep any batch that the core has received again since it requested the drop.
        execution.store.drop(effect.digests.filter((digest) => !ordering.cores.core.holdsBatch(digest)))
        break
      case 'misbehaviour':
        ordering.evidence.add(effect.evidence)
        break
      case 'ask':
        ordering.ownVotes.ask(effect.to)
        break
      case 'send-status':
        status.sender.send(effect.status)
        break
      default:
        status.log(effect)
    }
  }

  #onFinal(block: FinalBlock, staged: StagedBlock): void {
    const { peering, execution, ordering, intake, sync, status } = this.#subsystems
    const { views } = this.context
    const { height, timeMs } = block.sealed.header
    this.#environment.counters.add('transactions', block.transactions.length)
    peering.time.refund(staged.value.batches)
    ordering.assembly.onFinal(staged.value.batches)
    const changed = views.note(staged.changes)
    if (height === views.lastHeight() && ordering.cores.changing === undefined) ordering.cores.beginChange('view')
    intake.onFinal(block, staged)
    this.#announce(block)
    if (changed || sync.snapshots.isDue(height)) execution.chain.flush()
    status.sender.tellObservers()
    const hasExpired = ordering.roles.noteBlockTime(timeMs)
    if (changed || hasExpired || concernsPeers(staged.changes)) ordering.roles.update()
    if (changed) intake.announcer.check()
  }

  #announce(block: FinalBlock | undefined): void {
    if (block === undefined) return
    // Iterate over a copy, or a listener that re-registers itself would make this loop endless.
    for (const listener of [...this.#listeners]) {
      if (this.#listeners.has(listener)) this.#shield('onFinal', listener)(block)
    }
  }

  /**
   * Wraps an embedding program's callback, so that its errors are logged and counted instead of halting the replica.
   */
  #shield<Args extends readonly unknown[]>(
    name: string,
    callback: (...args: Args) => unknown,
  ): (...args: Args) => void {
    return shield(callback, (problem) => {
      this.#environment.counters.add('callback-errors')
      this.#environment.logger.error({ callback: name, problem }, 'a callback in the embedding program failed')
    })
  }

  #onWritten(certificate: FinalityCertificate, before: Height): void {
    const { ordering, sync } = this.#subsystems
    sync.snapshots.written(before)
    const endsView = certificate.cid === this.context.views.lastHeight() && ordering.cores.changing === 'view'
    // Defer the view change, so that the chain can finish handling this write.
    if (endsView) this.#environment.clock.soon(() => this.#dispatch({ kind: 'view-ended' }))
    else this.#dispatch({ kind: 'input', input: { kind: 'written', certificate } })
  }

  #halt(cause: unknown): void {
    const { host, intake, status } = this.#subsystems
    const { disk, health } = host
    if (health.state === 'halted') return
    const error = isDiskFull(cause) ? disk.problem(cause) : cause
    health.state = 'halted'
    health.problem = problemText(error)
    const height = error instanceof Diverged ? error.height : undefined
    this.#environment.logger.error({ problem: health.problem, height }, 'replica halted')
    const refusal = halted(health.problem)
    intake.halt(refusal, isDiskFull(cause) ? diskFull() : refusal)
    if (error instanceof Diverged) status.comparison.diverged(error)
    this.#shield('onHalt', () => this.#onHalt(error))()
  }
}
