import { assert } from '../../base/assert.js'
import type { Effect, ExecutedHeight, Input } from '../../consensus/index.js'
import type { NewBlock, StateChange, StateReader, TransactionLocation } from '../../ports.js'
import type { Batch, BlockRecord, Digest, FinalityCertificate, Height, SealedHeader } from '../../types/index.js'
import type { ReplicaContext, ReplicaModules } from '../context.js'
import type { Report } from '../events.js'
import type { BatchStore } from '../intake/batch-store.js'
import type { Ingress } from '../intake/ingress.js'
import type { Measures } from '../ordering/measures.js'
import { otherContracts } from '../status/problem-text.js'
import type { CarriedRun } from '../transfer/block-transfer.js'
import type { ExecutedBlock } from './block-difference.js'
import { type Below, Diverged, type Executor } from './executor.js'
import { type FinalBlock, loadFinalBlock } from './final-block.js'
import type { StagedBlock } from './staged-block.js'

type Execute = Extract<Effect, { kind: 'execute' }>
type Job =
  | { readonly kind: 'execute'; readonly effect: Execute }
  | { readonly kind: 'carried'; readonly run: CarriedRun }

/** Number of written blocks whose state changes stay in memory, for comparison with other replicas (rule N8). */
const CHANGES_KEPT_MAX = 64
/** The changes of a block are not kept if they are larger. Short transactions can rewrite long values. */
const CHANGES_KEPT_BYTES_MAX = 1024 * 1024

/** Blocks of one write to the ledger. A run exceeds it only to reach a certificate (rule N7). */
const RUN_BLOCKS_MAX = 64
/** The same limit in bytes of bodies and state changes. */
const RUN_BYTES_MAX = 16 * 1024 * 1024
/** After a write has begun, final blocks gather for this time, so that they share the next one, ms (rule N7). */
const RUN_GATHER_MS = 200
/** Larger blocks are written at once, because their batches take room in the lanes until then. */
const RUN_GATHER_BYTES_MAX = 1024 * 1024

export interface ChainModules extends Pick<ReplicaModules, 'clock' | 'counters' | 'ledger'> {
  readonly executor: Executor
  readonly ingress: Pick<Ingress, 'finality'>
  readonly measures: Measures
  readonly report: Report
  readonly store: BatchStore
}

/**
 * The blocks above the ledger. They are executed in order, speculatively (rule N4), become final by a certificate, and
 * are written in runs (rule N7). A speculative block is rolled back if another value takes its height or one below.
 */
export class Chain {
  readonly #context: ReplicaContext
  readonly #modules: ChainModules
  readonly #jobs: Job[] = []
  /** Ascending. The first one follows the tip of the ledger. */
  #staged: StagedBlock[] = []
  readonly #located = new Map<Digest, TransactionLocation>()
  /** Certificates of staged heights. Not every height has its own. */
  readonly #certificates = new Map<Height, FinalityCertificate>()
  /** State changes of the newest written blocks, ascending by height. */
  readonly #changes = new Map<Height, readonly StateChange[]>()
  #final: Height
  #running: Promise<void> | undefined
  #writing: Promise<void> | undefined
  /** Present while final blocks gather. */
  #cancelGather: (() => void) | undefined
  /** Final blocks up to this height do not gather, because somebody waits for them. */
  #awaited: Height = 0
  /** Execution has ended. Final blocks are still written, because a halted replica answers reads. */
  #stopped = false
  #mayWrite = true
  #state: StateReader
  #finalState: StateReader

  constructor(context: ReplicaContext, modules: ChainModules) {
    this.#context = context
    this.#modules = modules
    this.#final = modules.ledger.tip().header.height
    this.#state = this.#reader()
    this.#finalState = this.#finalReader()
  }

  /** Starts over from the ledger as it is, after `stop`. */
  restart(): void {
    this.#modules.executor.restart()
    this.#staged = []
    this.#located.clear()
    this.#certificates.clear()
    this.#changes.clear()
    this.#final = this.#modules.ledger.tip().header.height
    // New objects are needed, because the runtime caches by the reader object.
    this.#state = this.#reader()
    this.#finalState = this.#finalReader()
    this.#stopped = false
    this.#mayWrite = true
  }

  /** Returns a reader of the state that execution sees: the staged blocks on top of the ledger. */
  #reader = (): StateReader => ({ get: (key) => this.#get(key) })

  #finalReader = (): StateReader => ({ get: (key) => this.#get(key, this.#final) })

  /** State after the newest final block, written or not. Clients that hold a receipt rely on it. */
  get finalState(): StateReader {
    return this.#finalState
  }

  /** Executes a value for the core. */
  execute(effect: Execute): void {
    this.#push({ kind: 'execute', effect })
  }

  /** Begins the first stage of a batch that has arrived. */
  lookAhead({ transactions }: Batch): void {
    if (!this.#stopped) this.#modules.executor.lookAhead(transactions, this.#below())
  }

  /** Queues blocks of a peer for execution. */
  adopt(run: CarriedRun): void {
    this.#push({ kind: 'carried', run })
  }

  /** Highest final height that is executed here. */
  get final(): Height {
    return this.#final
  }

  get length(): number {
    return this.#jobs.length
  }

  /** Returns where a transaction was executed, final or not. Knows only transactions that may still be valid. */
  locate(id: Digest): TransactionLocation | undefined {
    return this.#located.get(id) ?? this.#modules.executor.locateWritten(id)
  }

  /** Returns a final block with its proof, written or not. */
  finalBlock(height: Height): FinalBlock | undefined {
    const staged = height > this.#final ? undefined : this.#at(height)
    if (staged !== undefined) return this.#asFinal(staged)
    return loadFinalBlock(this.#modules.ledger, this.#context.sha256, height)
  }

  /** Returns a block as it was executed here, final or not. */
  executed(height: Height): ExecutedBlock | undefined {
    const staged = this.#at(height)
    if (staged !== undefined) return staged
    const written = loadFinalBlock(this.#modules.ledger, this.#context.sha256, height)
    const changes = this.#changes.get(height)
    return written && { ...written, ...(changes === undefined ? {} : { changes }) }
  }

  /**
   * Returns final blocks for a peer, up to one with its own certificate. The first block is always whole. If the
   * blocks up to the first certificate do not fit, the rest of them have no body (long-run.ts).
   */
  records(from: Height, to: Height, fits: (record: BlockRecord) => boolean): readonly BlockRecord[] {
    const records: BlockRecord[] = []
    let end = 0
    for (let height = from; height <= this.#final; height++) {
      const record = this.#record(height)
      if (record === undefined) break
      if (!fits(record) && height > from) return end > 0 ? records.slice(0, end) : [...records, ...this.#proof(height)]
      records.push(record)
      if (record.certificate !== undefined) end = records.length
      if (height >= to && end === records.length) break
    }
    return records.slice(0, end)
  }

  /** Returns records without bodies, from a final height up to the next certificate. */
  #proof(height: Height): readonly BlockRecord[] {
    const block = this.finalBlock(height)
    if (block === undefined) return []
    const { headers, certificate } = block.finality
    const body = new Uint8Array()
    return [block.sealed, ...headers].map((sealed) =>
      sealed.header.height === certificate.cid ? { sealed, body, certificate } : { sealed, body },
    )
  }

  #record(height: Height): BlockRecord | undefined {
    const staged = this.#at(height)
    if (staged === undefined) return this.#modules.ledger.record(height)
    const certificate = this.#certificates.get(height)
    return { sealed: staged.sealed, body: staged.body, ...(certificate === undefined ? {} : { certificate }) }
  }

  /** The newest certificate of a final height that is executed here. */
  certificate(): FinalityCertificate | undefined {
    return this.#certificates.get(this.#final) ?? this.#modules.ledger.certificate(this.#final)
  }

  /** Drops queued work and writes the final blocks. Settles when nothing is being executed or written. */
  async stop(): Promise<void> {
    this.#stopped = true
    this.#jobs.length = 0
    this.#modules.executor.stop()
    await this.#running
    await this.flushed()
    this.#mayWrite = false
    this.#endGathering()
    await this.#writing
  }

  /** Writes the blocks that are final now, without waiting for more. */
  flush(): void {
    this.#awaited = this.#final
    this.#write()
  }

  /** Waits until all final blocks are in the ledger. */
  async flushed(): Promise<void> {
    for (this.flush(); this.#writing !== undefined; this.flush()) await this.#writing
  }

  /** Drops the speculative blocks and the queued work of the view that ends. */
  async leaveView(): Promise<void> {
    this.#jobs.length = 0
    await this.#running
    this.#truncate(this.#final + 1)
  }

  #push(job: Job): void {
    if (this.#stopped) return
    this.#jobs.push(job)
    this.#running ??= this.#run()
  }

  async #run(): Promise<void> {
    try {
      for (let job = this.#jobs.shift(); job !== undefined && !this.#stopped; job = this.#jobs.shift()) {
        if (job.kind === 'execute') await this.#execute(job.effect)
        else await this.#adopt(job.run)
      }
    } catch (error) {
      this.#stopped = true
      this.#modules.report({ kind: 'failed', error })
    } finally {
      this.#running = undefined
    }
  }

  async #execute({ height, value, token }: Execute): Promise<void> {
    const { executor, store, ledger } = this.#modules
    if (height <= ledger.tip().header.height) return
    const known = this.#at(height)
    if (known !== undefined && known.value.digest === value.digest) {
      this.#report({ kind: 'executed', token, block: this.#summary(known) })
      return
    }
    if (height <= this.#final) return
    this.#truncate(height)
    if (height !== this.#top().header.height + 1) return
    const batches = value.batches.flatMap((digest) => store.get(digest) ?? [])
    if (batches.length < value.batches.length) return
    const block = await executor.execute({ height, value, batches }, this.#below())
    this.#add(block)
    this.#report({ kind: 'executed', token, block: this.#summary(block) })
  }

  /** Marks a block and all below it as final. The certificate must name the block that is executed here. */
  makeFinal(certificate: FinalityCertificate): void {
    const { cid: top, header } = certificate
    if (top <= this.#final) return
    assert(this.#at(top)?.sealed.hash === header, `height ${top} became final with another block than the one executed`)
    const { report } = this.#modules
    const from = this.#final + 1
    this.#certificates.set(top, certificate)
    this.#final = top
    for (let height = from; height <= top; height++) {
      const staged = this.#at(height)
      if (staged !== undefined) report({ kind: 'final', block: this.#asFinal(staged), staged })
    }
    this.#write()
  }

  #asFinal({ sealed, transactions, receipts, receiptTree }: StagedBlock): FinalBlock {
    const headers: SealedHeader[] = []
    let { height } = sealed.header
    while (!this.#certificates.has(height)) {
      height += 1
      const above = this.#at(height)
      assert(above !== undefined, `expected a certificate that covers the final height ${sealed.header.height}`)
      headers.push(above.sealed)
    }
    const certificate = this.#certificates.get(height) as FinalityCertificate
    return { sealed, finality: { certificate, headers }, certificate, transactions, receipts, receiptTree }
  }

  /** Executes blocks of a peer, in segments that each end with a certificate. */
  async #adopt({ segments }: CarriedRun): Promise<void> {
    const { executor, counters, ledger } = this.#modules
    for (const { blocks, certificate: carried } of segments) {
      if (this.#stopped || carried.cid <= this.#final) continue
      // Blocks of the next view need the core of that view. It requests them again.
      if (carried.view !== this.#context.views.current.view.id) return
      const needed = blocks.filter(({ sealed }) => sealed.header.height > this.#final)
      const first = needed[0]?.sealed.header
      if (first?.previous !== this.#hashAt(this.#final)) {
        // The hash of the genesis header covers the contract set.
        if (first?.height === 1 && this.#modules.ingress.finality(carried) !== undefined)
          throw otherContracts(first.contracts)
        return
      }
      const certificate = this.#modules.ingress.finality(carried)
      if (certificate === undefined) return
      const transactions = needed.flatMap(({ batches }) => batches.flatMap((batch) => batch.transactions))
      executor.lookAhead(transactions, this.#below())
      let kept = true
      for (const { sealed, value, batches } of needed) {
        const { height } = sealed.header
        const known = this.#at(height)
        if (known?.sealed.hash === sealed.hash) continue
        // Execution of the same value on the same chain produced another header, so this replica computes differently
        // from a quorum (rule N8).
        if (known?.value.digest === value.digest) throw new Diverged(known, sealed)
        if (known !== undefined) kept = false
        this.#truncate(height)
        const block = await executor.execute({ height, value, batches }, this.#below())
        if (block.sealed.hash !== sealed.hash) throw new Diverged(block, sealed)
        this.#add(block)
        counters.add('blocks-from-peers')
      }
      if (this.#stopped) return
      assert(ledger.tip().header.height <= this.#final, 'the tip of the ledger must not lie above the final height')
      const run = needed.flatMap(({ sealed }) => this.#at(sealed.header.height) ?? [])
      this.makeFinal(certificate)
      const heights = run.map((block) => this.#summary(block))
      this.#report({ kind: 'adopted', blocks: heights, certificate, kept })
    }
  }

  #report(input: Extract<Input, { kind: 'executed' | 'adopted' }>): void {
    this.#modules.report({ kind: 'input', input })
  }

  #summary({ sealed, value, heads, changes }: StagedBlock): ExecutedHeight {
    const lastHeight = this.#context.views.endSetBy(changes)
    return {
      height: sealed.header.height,
      digest: value.digest,
      header: sealed.hash,
      heads,
      ...(lastHeight === undefined ? {} : { lastHeight }),
    }
  }

  #add(block: StagedBlock): void {
    const { height } = block.sealed.header
    this.#staged.push(block)
    for (const [index, id] of block.transactions.entries()) this.#located.set(id, { height, index })
    this.#modules.counters.add('blocks-executed')
    this.#write()
  }

  /** Rolls back the blocks from a height on. */
  #truncate(from: Height): void {
    const first = this.#staged.findIndex(({ sealed }) => sealed.header.height >= from)
    if (first < 0) return
    assert(from > this.#final, `expected to roll back speculative blocks only, got the final height ${from}`)
    for (const block of this.#staged.splice(first)) {
      for (const id of block.transactions) this.#located.delete(id)
      this.#modules.counters.add('rollbacks')
    }
  }

  #at(height: Height): StagedBlock | undefined {
    const first = this.#staged[0]
    return first === undefined ? undefined : this.#staged[height - first.sealed.header.height]
  }

  #hashAt(height: Height): Digest | undefined {
    return this.#at(height)?.sealed.hash ?? this.#modules.ledger.header(height)?.hash
  }

  #top(): SealedHeader {
    return this.#staged.at(-1)?.sealed ?? this.#modules.ledger.tip()
  }

  #below(): Below {
    const staged = this.#staged.at(-1)
    return { sealed: this.#top(), staged: staged?.staged, state: this.#state, locate: (id) => this.locate(id) }
  }

  #get(key: string, upTo = Number.POSITIVE_INFINITY): Uint8Array | undefined {
    for (let i = this.#staged.length - 1; i >= 0; i--) {
      const { sealed, changed } = this.#staged[i] as StagedBlock
      const change = sealed.header.height > upTo ? undefined : changed.get(key)
      if (change !== undefined) return change.value
    }
    return this.#modules.ledger.get(key)
  }

  #write(): void {
    if (this.#writing !== undefined || !this.#mayWrite || this.#mayGather()) return
    const run = this.#nextRun()
    if (run.length === 0) return
    this.#endGathering()
    this.#cancelGather = this.#modules.clock.after(RUN_GATHER_MS, () => {
      this.#cancelGather = undefined
      this.#write()
    })
    this.#writing = this.#append(run).catch((error: unknown) => {
      this.#stopped = true
      this.#mayWrite = false
      this.#writing = undefined
      this.#modules.report({ kind: 'failed', error })
    })
  }

  /** ACCEPTs stop a window above the ledger (rule N5), and a view ends with a write. Neither must wait for a timer. */
  #mayGather(): boolean {
    const { genesis, views } = this.#context
    return (
      this.#cancelGather !== undefined &&
      this.#awaited <= this.#modules.ledger.tip().header.height &&
      this.#staged.length <= genesis.parameters.window / 2 &&
      this.#staged.reduce((bytes, { body }) => bytes + body.length, 0) < RUN_GATHER_BYTES_MAX &&
      views.lastHeight() === undefined
    )
  }

  #endGathering(): void {
    this.#cancelGather?.()
    this.#cancelGather = undefined
  }

  async #append(run: readonly NewBlock[]): Promise<void> {
    const { clock, executor, ledger, counters, measures } = this.#modules
    const before = ledger.tip().header.height
    const startMs = clock.monotonicMs()
    await ledger.append(run)
    const tookMs = clock.monotonicMs() - startMs
    measures.synced(tookMs)
    counters.add('ledger-syncs')
    counters.add('ledger-sync-seconds', tookMs / 1_000)
    counters.add('blocks', run.length)
    for (const block of this.#staged.splice(0, run.length)) {
      executor.noteWritten(block)
      for (const id of block.transactions) this.#located.delete(id)
      this.#certificates.delete(block.sealed.header.height)
      this.#keepChanges(block)
    }
    const certificate = run.at(-1)?.certificate as FinalityCertificate
    this.#modules.report({ kind: 'written', certificate, before })
    this.#writing = undefined
    this.#write()
  }

  #keepChanges({ sealed, changes }: StagedBlock): void {
    const { height } = sealed.header
    if (bytesOf(changes) <= CHANGES_KEPT_BYTES_MAX) this.#changes.set(height, changes)
    this.#changes.delete(height - CHANGES_KEPT_MAX)
  }

  /** Returns the next blocks to write. The last one has its own certificate. */
  #nextRun(): readonly NewBlock[] {
    const run: NewBlock[] = []
    let [end, bytes] = [0, 0]
    for (const block of this.#staged) {
      const { sealed, body, receipts, transactions, staged } = block
      const { height } = sealed.header
      if (height > this.#final) break
      const certificate = this.#certificates.get(height)
      run.push({ sealed, body, receipts, transactions, staged, ...(certificate === undefined ? {} : { certificate }) })
      bytes += body.length + bytesOf(block.changes)
      if (certificate !== undefined) end = run.length
      if (end > 0 && (run.length >= RUN_BLOCKS_MAX || bytes >= RUN_BYTES_MAX)) break
    }
    return run.slice(0, end)
  }
}

const bytesOf = (changes: readonly StateChange[]): number =>
  changes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
