import { assert } from '../../base/assert.ts'
import { toHex } from '../../base/bytes.ts'
import { MerkleTree } from '../../base/crypto/index.ts'
import { type ErrorOptions, EtalonError } from '../../base/errors.ts'
import type { Block, Runtime } from '../../contracts/index.ts'
import { selectTransactions, takeInOrder, transactionTree } from '../../protocol/chain/index.ts'
import { blockBodyParts, encodeReceipts, sealHeader } from '../../protocol/codec/block.ts'
import type { Ledger, StagedState, StateReader, TransactionLocation } from '../../protocol/ports.ts'
import type {
  Batch,
  BlockHeader,
  Digest,
  Height,
  LanePlace,
  ReplicaId,
  SealedHeader,
  TimeMs,
  Transaction,
  Value,
} from '../../protocol/types/index.ts'
import type { ReplicaContext, ReplicaModules } from '../context.ts'
import type { Measures } from '../peering/index.ts'
import { addedBytes, ownBytes } from './added-bytes.ts'
import { DedupWindow } from './dedup-window.ts'
import { FirstStage } from './first-stage.ts'
import { headChange, readHead } from './lane-heads.ts'
import { mergeChanges, recoveryChanges, withChanges } from './recovery-changes.ts'
import type { StagedBlock } from './staged-block.ts'
import { SLICE_MS_MAX } from './timing.ts'

/** A value to execute, with its batches. */
export interface Proposed {
  readonly height: Height
  readonly value: Value
  readonly batches: readonly Batch[]
}

/** The chain that a block executes on: the ledger plus any staged blocks before it (rule N4). */
export interface Below {
  readonly sealed: SealedHeader
  readonly staged: StagedState | undefined
  readonly state: StateReader
  /**
   * Returns whether a transaction has been executed. The result is reliable only for transactions that have not expired
   * yet.
   */
  readonly isExecuted: (id: Digest) => boolean
}

/**
 * Thrown when this replica executes a certified block's value on the same chain, but computes a different header (rule
 * N8).
 */
export class Diverged extends EtalonError {
  static readonly code = 'replica/diverged'
  readonly height: Height
  readonly own: StagedBlock
  readonly certified: SealedHeader

  constructor(own: StagedBlock, certified: SealedHeader, options: ErrorOptions = {}) {
    const { height } = certified.header
    super(
      Diverged.code,
      `This replica computed the header ${own.sealed.hash} for height ${height}, but a quorum certified ${certified.hash}.`,
      options,
    )
    this.height = height
    this.own = own
    this.certified = certified
  }
}

export interface ExecutorModules extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger' | 'runtime' | 'workers'> {
  readonly measures: Measures
}

/** Flattens the batches with `concat`, which is many times faster than `flatMap`. */
const transactionsOf = (batches: readonly Batch[]): readonly Transaction[] =>
  ([] as readonly Transaction[]).concat(...batches.map((batch) => batch.transactions))

/**
 * Builds a block from a value: runs the contracts, and computes the new state, the receipts and the header. Nothing is
 * written to disk.
 */
export async function executeBlock(
  { sha256, genesis, views }: Pick<ReplicaContext, 'sha256' | 'genesis' | 'views'>,
  { runtime, ledger }: { readonly runtime: Runtime; readonly ledger: Pick<Ledger, 'stage'> },
  { height, value, batches }: Proposed,
  below: Below,
  run = async (...args: Parameters<Runtime['execute']>) => runtime.execute(...args),
): Promise<StagedBlock> {
  assert(height === below.sealed.header.height + 1, 'a block must be executed on the one below it')
  const timeMs = Math.max(below.sealed.header.timeMs, value.timestampMs)
  const places = new Map<ReplicaId, LanePlace>()
  const taken = takeInOrder(batches, places, (lane) => readHead(below.state, lane))
  const heads = [...places].map(([lane, place]) => ({ lane, ...place })).sort((a, b) => a.lane - b.lane)
  const recovery = views.recoveryAt(height)
  const begun = recovery === undefined ? [] : recoveryChanges(below.state, recovery, views.at(height).bounds)
  const state = withChanges(below.state, begun)
  // Read the view from the speculative state. The final state may not contain this height's view yet, because a
  // certificate can decide a block more than a window above the final one.
  const { bounds, view } = views.inState(height, state)
  const { transactions, positions, skipped } = selectTransactions(transactionsOf(taken), {
    timeMs,
    dedupWindowMs: genesis.parameters.dedupWindowMs,
    costMax: bounds.costMax,
    costOf: runtime.inForce(height, state).costOf,
    isExecuted: below.isExecuted,
  })
  const { receipts, changes, contractSet, stateGrowth } = await run({ height, timeMs }, transactions, state)
  assert(receipts.length === transactions.length, 'each transaction must have one receipt')
  const encoded = encodeReceipts(receipts)
  const changed = mergeChanges(begun, changes, heads.map(headChange))
  const all = [...changed.values()]
  const staged = ledger.stage(all, below.staged)
  const growth = stateGrowth?.settle(staged.addedKeys?.() ?? new Set()) ?? []
  const receiptTree = MerkleTree.ofData(sha256, encoded)
  const header: BlockHeader = {
    height,
    previous: below.sealed.hash,
    value: value.digest,
    transactionRoot: toHex(transactionTree(sha256, transactions).root),
    receiptRoot: toHex(receiptTree.root),
    stateRoot: staged.root,
    timeMs,
    view: views.inState(height + 1, state).hash,
    contracts: contractSet,
    transactions: transactions.length,
  }
  const ids = transactions.map(({ id }) => id)
  const executed = { transactions, receipts: encoded, stateGrowth: growth }
  return {
    sealed: sealHeader(sha256, header),
    value,
    body: blockBodyParts(
      value.bytes,
      batches.map(({ bytes }) => bytes),
    ),
    transactions: ids,
    executed: transactions,
    positions,
    receipts: encoded,
    receiptTree,
    skipped,
    changes: all,
    changed,
    staged,
    heads,
    added: addedBytes(view, batches, executed),
    own: ownBytes(executed),
  }
}

/**
 * Executes blocks for a running replica. It wraps `executeBlock` with worker threads, duplicate detection, and time
 * slicing that keeps the event loop responsive.
 *
 * Invariants:
 * - Execution yields only between transactions and between tasks.
 * - The deduplication window contains only written blocks, so a rollback never affects it.
 */
export class Executor {
  readonly #context: ReplicaContext
  readonly #modules: ExecutorModules
  readonly #firstStage: FirstStage
  #window: DedupWindow
  #sliceMs: number | undefined

  constructor(context: ReplicaContext, modules: ExecutorModules) {
    this.#context = context
    this.#modules = modules
    const prefetch = (keys: readonly string[]): Promise<void> => modules.ledger.prefetch(keys)
    this.#firstStage = new FirstStage({ ...modules, prefetch, pause: () => this.#pause() })
    this.#window = this.#readWindow()
  }

  /** Reloads the deduplication window from the ledger. */
  restart(): void {
    this.#window = this.#readWindow()
  }

  /** Lets the workers, if there are any, start on transactions that a later block may contain. */
  lookAhead(transactions: readonly Transaction[], { sealed, state }: Below): void {
    if (this.#modules.workers !== undefined) this.#firstStage.begin(transactions, state, sealed.header.height + 1)
  }

  /** Drops any look-ahead work that has not started. */
  stop(): void {
    this.#firstStage.clear()
  }

  async execute(proposed: Proposed, below: Below): Promise<StagedBlock> {
    const { clock, measures } = this.#modules
    const startMs = clock.monotonicMs()
    const block = await executeBlock(this.#context, this.#modules, proposed, below, (...args) => this.#run(...args))
    assert(this.missingAt(block.sealed.header.timeMs) === undefined, 'execution needs every block of the dedup window')
    measures.executed(block.transactions.length, clock.monotonicMs() - startMs)
    return block
  }

  /**
   * Executes in time slices, so that votes can be sent and received in between. A slice can span several blocks,
   * because a replica that is catching up executes many short ones in a row.
   */
  async #run({ height, timeMs }: Block, transactions: readonly Transaction[], state: StateReader) {
    const steps = this.#modules.runtime.execution({ height, timeMs }, transactions, state)
    this.#firstStage.begin(transactions, state, height)
    const waitFor = this.#firstStage.waiter()
    for (let index = 0; ; index++) {
      const tasks = waitFor(transactions[index])
      if (tasks !== undefined) await tasks
      const pause = this.#pause()
      if (pause !== undefined) await pause
      const step = steps.next()
      if (step.done === true) return step.value
    }
  }

  /** Returns `undefined` while the time slice lasts, and otherwise a promise for the start of the next one. */
  #pause(): Promise<void> | undefined {
    return this.#isSliceOver() ? this.#nextSlice() : undefined
  }

  async #nextSlice(): Promise<void> {
    do await new Promise<void>((resolve) => this.#modules.clock.soon(resolve))
    while (this.#isSliceOver())
  }

  #isSliceOver(): boolean {
    return this.#modules.clock.monotonicMs() - this.#sliceStart() >= SLICE_MS_MAX
  }

  /** Returns when execution began in this turn of the event loop, in ms. */
  #sliceStart(): number {
    const { clock } = this.#modules
    if (this.#sliceMs === undefined) {
      this.#sliceMs = clock.monotonicMs()
      clock.soon(() => {
        this.#sliceMs = undefined
      })
    }
    return this.#sliceMs
  }

  /**
   * Adds a written block's transactions to the deduplication window. Never pass a speculative block: its timestamp may
   * be far ahead, and would expire ids that are still needed after a rollback.
   */
  noteWritten({ sealed, transactions }: StagedBlock): void {
    this.#window.add(transactions, sealed.header.timeMs)
  }

  /** Returns the location of a written transaction. Only covers the deduplication window. */
  locateWritten(id: Digest): TransactionLocation | undefined {
    return this.#window.locate(id)
  }

  /** Returns the height of a damaged block that prevents duplicate detection at `timeMs`, if any (rule H6). */
  missingAt(timeMs: TimeMs): Height | undefined {
    return this.#window.missingAt(timeMs)
  }

  #readWindow(): DedupWindow {
    return new DedupWindow(this.#modules.ledger, this.#context.genesis.parameters.dedupWindowMs)
  }
}
