import { isDiskFull } from '../base/disk-full.js'
import { EtalonError } from '../base/errors.js'
import { shield } from '../base/shield.js'
import type {
  Batch,
  BlockHeader,
  Evidence,
  FinalityCertificate,
  Height,
  ReplicaId,
  TimeMs,
  Verified,
  View,
  ViewId,
} from '../protocol/types/index.js'
import { EVIDENCE_SAVED } from './execution/audit/auditor.js'
import type { ReplicaContext, ReplicaModules } from './context.js'
import type { ForwardedEffect, NewBase, ReplicaEvent } from './events.js'
import { Diverged } from './execution/executor.js'
import type { FinalBlock } from './execution/final-block.js'
import type { StagedBlock } from './execution/staged-block.js'
import type { CallSlot, OrderedCall } from './intake/ordered-calls.js'
import type { PeerTime } from './peering/peer-time.js'
import { diskFull, halted } from './common/refusals.js'
import type { OnEachOutcome, OnOutcome, ReplicaInterface, ReplicaStatus, Submitter } from './interface.js'
import { expiredCall } from './intake/governance/governance-call.js'
import { Housekeeping } from './housekeeping.js'
import type { ReplicaOptions } from './options.js'
import { concernsPeers } from './ordering/admitted-peers.js'
import type { NewestVotes } from './ordering/newest-votes.js'
import { stopParts } from './orderly-stop.js'
import { type RestoredLog, readLog } from './ordering/restored-log.js'
import { startCore } from './ordering/start.js'
import { enterNextView } from './ordering/view-change.js'
import type { OnFresh } from './intake/fresh-reads.js'
import { replaceView } from './ordering/replace-view.js'
import { reportAbstention } from './status/abstention-report.js'
import { awaitedVotes } from './status/awaited-votes.js'
import { peersOf } from './status/peer-summary.js'
import { changedError, problemText } from './common/problem-text.js'
import { releasesOf } from './status/releases.js'
import { networkOf, statusOf } from './status/replica-status.js'
import type {
  AwaitedVote,
  BudgetStatus,
  NetworkView,
  PeerSummary,
  Releases,
  SnapshotSummary,
} from './common/status-types.js'
import { adoptSnapshot } from './sync/transfer/adopt-snapshot.js'
import { type ReplicaParts, wire } from './wiring.js'

/**
 * One running replica. It connects the deterministic core to the clock, network, disk and clients, and routes the
 * events between its components (see wiring.ts).
 *
 * Invariants:
 * - It is started at most once, and the core receives inputs only while it is running.
 * - A halt is permanent for this object, and refuses all pending submissions and reads.
 * - An exception from a submission, read or block callback is logged, and never reaches the protocol.
 */
export class Replica implements ReplicaInterface {
  readonly context: ReplicaContext
  readonly #parts: ReplicaParts
  readonly #housekeeping: Housekeeping
  onHalt: (error: unknown) => void
  readonly #observe: ReplicaOptions['observe']
  /** Why an earlier run halted on a divergence, if its evidence file is still present. */
  readonly #claim: string | undefined
  readonly #listeners = new Set<(block: FinalBlock) => void>()
  /** The restored write-ahead log, kept until `start` consumes it. */
  #log: RestoredLog | undefined
  #stopping: Promise<void> | undefined
  #laneTakeover: BlockHeader | undefined

  constructor(context: ReplicaContext, modules: ReplicaModules, options: ReplicaOptions) {
    const { ledger } = modules
    context.views.load(ledger, ledger.tip().header.height + 1, ledger.recoveries())
    const log = readLog(context, modules)
    this.context = context
    this.#log = log
    this.onHalt = options.onHalt ?? (() => undefined)
    this.#observe = options.observe
    this.#claim = options.divergence?.claim
    this.#parts = wire(context, modules, options, log, {
      report: (event) => this.#dispatch(event),
      rebase: (base) => this.#rebase(base),
    })
    this.#housekeeping = new Housekeeping(this.#parts)
  }

  /** Starts the core, the timers and the transport. May be called only once. */
  async start(): Promise<void> {
    const { announcer, frames, health, snapshots, transport } = this.#parts
    const log = this.#log
    if (log === undefined) throw new Error('the replica was started before')
    this.#log = undefined
    health.state = 'running'
    snapshots.start()
    await startCore(this.#parts, log)
    if (this.#claim !== undefined) this.#halt(new EtalonError(Diverged.code, this.#claim, EVIDENCE_SAVED))
    announcer.check()
    this.#housekeeping.start()
    await transport.start((from, traffic, frame) => frames.take(from, traffic, frame))
  }

  /** Shuts down gracefully (rule D4), and closes the log and the ledger. Further calls wait for the first one. */
  stop(): Promise<void> {
    this.#housekeeping.stop()
    this.#stopping ??= stopParts(this.#parts)
    return this.#stopping
  }

  /** Takes a client's encoded transaction. Calls back exactly once, with the receipt or a refusal. */
  submit(bytes: Uint8Array, submitter: Submitter, onOutcome: OnOutcome): void {
    this.#parts.submissions.submit(
      bytes,
      submitter,
      this.#shield('submit', (outcome) => onOutcome(outcome)),
    )
  }

  /** Like `submit`, with one callback for many transactions. */
  submitAll(transactions: readonly Uint8Array[], submitter: Submitter, onOutcome: OnEachOutcome): void {
    this.#parts.submissions.submitAll(transactions, submitter, this.#shield('submit', onOutcome))
  }

  /** Reserves a queue slot for an embedding program's call, behind that caller's earlier calls (rule L8). */
  enqueue(call: OrderedCall, onOutcome: OnOutcome): CallSlot {
    return this.#parts.calls.enqueue(call, this.#shield('submit', onOutcome))
  }

  /**
   * Calls back once the final blocks include every write that was acknowledged anywhere before now (rule F2), or with a
   * refusal if the replica halts or stops first.
   * @returns a function that cancels the read
   */
  awaitFresh(onFresh: OnFresh): () => void {
    return this.#parts.reads.begin(this.#shield('awaitFresh', onFresh))
  }

  /** Explains why fresh reads are waiting. */
  freshProblem(): string {
    return this.#parts.reads.problem
  }

  /**
   * Returns the read index: the highest height that may have become final with this replica's vote, or `undefined` if
   * that is unknown (rule F1).
   */
  readIndex(): Height | undefined {
    return this.#parts.cores.readIndex()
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
    this.#parts.chain.flush()
  }

  /** Returns the highest view id that any peer claims in its latest status. Read-only peers are ignored. */
  claimedView(): ViewId {
    const { peers, roles } = this.#parts
    return Math.max(0, ...[...peers.all].map(([id, { status }]) => (roles.onlyReads(id) ? 0 : status.view)))
  }

  /**
   * Connects with the members of a view that the ledger has not reached. The caller has verified its links (rule V5).
   */
  learnView(view: View): void {
    this.context.views.learn(view)
    if (this.#parts.health.isRunning) this.#parts.roles.update()
  }

  /** The peers' time budgets, for work that they cause outside the replica (rule P3). */
  get peerTime(): Pick<PeerTime, 'charge' | 'mayWork' | 'stopwatch'> {
    return this.#parts.time
  }

  /** Time of the network, by which transactions expire. */
  get timeMs(): TimeMs {
    return this.#parts.submissions.timeMs
  }

  /** Height of the newest final block, whose receipts have been released to clients. Cheaper than `status()`. */
  get finalHeight(): Height {
    return this.#parts.chain.final
  }

  /** Returns whether this replica is an observer. Cheaper than `status().observer`. */
  isObserver(): boolean {
    return this.#parts.observing.isObserver
  }

  /** Returns whether the replica has started, and has neither halted nor begun to stop. */
  isRunning(): boolean {
    return this.#parts.health.isRunning && this.#stopping === undefined
  }

  /** Returns whether this replica can order its clients' transactions, which requires a key in the current view. */
  hasLane(): boolean {
    return this.#parts.cores.signer !== undefined
  }

  /**
   * Returns the header of the first final block that contains a batch from this process. After that block, no batch
   * from an earlier run of this replica can be executed.
   */
  laneTakeover(): BlockHeader | undefined {
    return this.#laneTakeover
  }

  /** Makes an idle network produce a block, by ordering an expired transaction that every replica skips. */
  requestBlock(): void {
    const { lane } = this.#parts
    if (this.isRunning() && this.hasLane() && lane.isIdle) lane.add(expiredCall(this.context))
  }

  status(): ReplicaStatus {
    return statusOf(this.#parts)
  }

  /** Returns the other members of the view, as this replica sees them. */
  peers(): readonly PeerSummary[] {
    return peersOf(this.#parts)
  }

  /** Returns this replica's contract versions, and the members that lack a proposed or approved version. */
  releases(): Releases {
    return releasesOf(this.#parts)
  }

  /** Returns the open proposals on which this replica's organization may vote and has not, soonest expiry first. */
  awaitingVote(): readonly AwaitedVote[] {
    return awaitedVotes(this.#parts)
  }

  /** Returns how much of the daily budget each organization has used, or `undefined` if no budget is set. */
  budget(): BudgetStatus | undefined {
    return this.#parts.dailyBudget.status(this.timeMs)
  }

  /** Returns the quorum status as this replica sees it: how many members vote, and whether blocks can become final. */
  network(): NetworkView {
    return networkOf(this.#parts)
  }

  /**
   * Returns the newest ACCEPT and STOPDATA that a member signed in the current view, among those that this process has
   * received (rule T1).
   */
  votesHeld(of: ReplicaId): ReturnType<NewestVotes['of']> {
    return this.#parts.ownVotes.newest.of(of, this.context.views.current.view.id)
  }

  /** Describes the snapshots that this replica holds for others, newest first. */
  snapshots(): Promise<readonly SnapshotSummary[]> {
    return this.#parts.snapshots.describe()
  }

  /** Returns proofs of misbehaviour, newest last. */
  evidence(): readonly Evidence[] {
    return this.#parts.evidence.all()
  }

  /** Handles the events that the parts report. */
  #dispatch(event: ReplicaEvent): void {
    const { cores, health, ingress, runner, time } = this.#parts
    this.#observe?.(event)
    switch (event.kind) {
      case 'input':
        if (event.input.kind === 'adopted') time.refund([event.input.certificate.header])
        if (health.isRunning) runner.run(cores.step(event.input))
        break
      case 'effect':
        this.#onEffect(event.effect)
        break
      case 'batch-packed':
        this.#parts.counters.add('signatures-made')
        this.#parts.uplink.publish(event.batch)
        this.#onBatch(ingress.ownBatch(event.batch))
        break
      case 'batch-verified':
        this.#onBatch(event.batch, event.from)
        break
      case 'final':
        this.#onFinal(event.block, event.staged)
        break
      case 'written':
        this.#onWritten(event.certificate, event.before)
        break
      case 'view-ended':
        enterNextView(this.#parts).catch((error: unknown) => this.#dispatch({ kind: 'failed', error }))
        break
      case 'failed':
        this.#halt(event.error)
        break
      // Only the `observe` callback needs the following events.
      case 'decided':
      case 'adopted':
      case 'closing':
      case 'table-damaged':
        break
    }
  }

  #onBatch(batch: Verified<Batch>, from?: ReplicaId): void {
    const { chain, runtime, store, time, workers } = this.#parts
    store.add(batch)
    let [cost, expectedCost, codeCost] = [0, 0, 0]
    for (const transaction of batch.transactions) {
      const ofCode = chain.codeCostOf(transaction)
      cost += runtime.costOf(transaction)
      expectedCost += Math.max(runtime.highestCostOf(transaction), ofCode)
      codeCost += ofCode
    }
    this.#dispatch({ kind: 'input', input: { kind: 'batch', batch, from, cost, expectedCost, codeCost } })
    // Skip the look-ahead unless the store still holds the decoded batch. The core drops batches that were already
    // executed, such as most of those restored from the log, and the store keeps some only as bytes.
    if (store.get(batch.digest) !== batch || workers === undefined) return
    if (batch.lane === this.context.self || time.payTasks(batch, cost)) chain.lookAhead(batch)
  }

  #onEffect(effect: ForwardedEffect): void {
    const { chain, cores, counters, evidence, leaderChanges, logger, ownVotes, store } = this.#parts
    switch (effect.kind) {
      case 'execute':
        chain.execute(effect)
        break
      case 'final':
        chain.makeFinal(effect.certificate)
        break
      case 'drop-batches':
        // Keep any batch that the core has received again since it requested the drop.
        store.drop(effect.digests.filter((digest) => !cores.core.holdsBatch(digest)))
        break
      case 'regency-installed':
        counters.add('regency-changes')
        leaderChanges.note(effect)
        logger.warn({ regency: effect.regency, leader: effect.leader, cause: effect.cause }, 'regency installed')
        break
      case 'misbehaviour':
        evidence.add(effect.evidence)
        break
      case 'ask':
        ownVotes.ask(effect.to)
        break
      case 'execution-changed':
        logger.error({ height: effect.change.height }, problemText(changedError(effect.change)))
        break
      case 'unknown-vote':
      case 'abstention':
        reportAbstention(this.#parts, effect)
        break
    }
  }

  #onFinal(block: FinalBlock, { changes, heads, own, skipped, value }: StagedBlock): void {
    const { announcer, chain, cores, counters, lane, roles, snapshots, statuses, submissions } = this.#parts
    const { self, views } = this.context
    counters.add('transactions', block.transactions.length)
    this.#parts.time.refund(value.batches)
    const head = heads.find((one) => one.lane === self)
    if (this.#laneTakeover === undefined && lane.isOwnHead(head, value.batches))
      this.#laneTakeover = block.sealed.header
    if (head !== undefined) lane.taken(head)
    const changed = views.note(changes)
    const isLast = block.sealed.header.height === views.lastHeight()
    if (isLast && cores.changing === undefined) cores.beginChange('view')
    this.#parts.dailyBudget.onFinal(block.sealed.header, own)
    submissions.skipped(skipped)
    submissions.onFinal(block)
    this.#parts.calls.resume()
    this.#parts.reads.check()
    this.#announce(block)
    if (changed || snapshots.isDue(block.sealed.header.height)) chain.flush()
    statuses.tellObservers()
    if (changed || concernsPeers(changes)) roles.update()
    if (changed) announcer.check()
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
      this.#parts.counters.add('callback-errors')
      this.#parts.logger.error({ callback: name, problem }, 'a callback in the embedding program failed')
    })
  }

  #onWritten(certificate: FinalityCertificate, before: Height): void {
    const { clock, cores, snapshots } = this.#parts
    snapshots.written(before)
    const endsView = certificate.cid === this.context.views.lastHeight() && cores.changing === 'view'
    // Defer the view change, so that the chain can finish handling this write.
    if (endsView) clock.soon(() => this.#dispatch({ kind: 'view-ended' }))
    else this.#dispatch({ kind: 'input', input: { kind: 'written', certificate } })
  }

  async #rebase(base: NewBase): Promise<void> {
    if (base.kind === 'recovery') return await replaceView(this.#parts, base.link)
    const block = await adoptSnapshot(this.#parts, base.manifest, base.first)
    this.#dispatch({ kind: 'adopted' })
    this.#announce(block)
  }

  #halt(cause: unknown): void {
    const { comparison, disk, health, logger, submissions } = this.#parts
    if (health.state === 'halted') return
    const error = isDiskFull(cause) ? disk.problem(cause) : cause
    health.state = 'halted'
    health.problem = problemText(error)
    const height = error instanceof Diverged ? error.height : undefined
    logger.error({ problem: health.problem, height }, 'replica halted')
    const refusal = halted(health.problem)
    submissions.stop(refusal, isDiskFull(cause) ? diskFull() : refusal)
    this.#parts.calls.sweep()
    this.#parts.reads.stop(refusal)
    if (error instanceof Diverged) comparison.diverged(error)
    this.#shield('onHalt', () => this.onHalt(error))()
  }
}
