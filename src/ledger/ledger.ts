import { assert } from '../base/assert.js'
import type { CryptoSuite } from '../base/crypto/suite.js'
import { unlessDamaged } from '../base/damage.js'
import { EtalonError } from '../base/errors.js'
import { isCertificateOf } from '../protocol/chain/index.js'
import type { SnapshotManifest, WholeBlock } from '../protocol/codec/snapshot.js'
import type {
  Damage,
  Ledger,
  NewBlock,
  PinnedState,
  ScrubOptions,
  ScrubStep,
  ScrubTimes,
  StagedState,
  StateChange,
  StateProof,
  TransactionLocation,
} from '../protocol/ports.js'
import {
  type BlockRecord,
  type Digest,
  type Finality,
  type FinalityCertificate,
  type Height,
  type HeightRange,
  type HeightRanges,
  hasHeight,
  heightsFrom,
  intersection,
  type SealedHeader,
  type ViewLink,
} from '../protocol/types/index.js'
import { BlockStore, putRow, transactionsOf } from './blocks/block-store.js'
import type { BlockContent } from './blocks/content-store.js'
import { Extent } from './blocks/extent.js'
import { stageFill } from './blocks/fill.js'
import { pruneBlocks } from './blocks/prune.js'
import { type RecoveredHeights, readRecoveries, recoveredHeights, writeRecovery } from './blocks/recoveries.js'
import { WrittenChain } from './blocks/written-chain.js'
import { asDamage, isFailedCompaction } from './corrupt.js'
import { ANY_TABLE } from './damage/marks.js'
import { Scrubber } from './damage/scrub.js'
import { keyText, metaKey, stateKey, statePrefixRange } from './keyspaces.js'
import { AccessQueue } from './level/access-queue.js'
import { type Database, freeze, type RowReader, type WriteBatch } from './level/database.js'
import { openRow, readRow } from './level/rows.js'
import type { Databases } from './level/storage.js'
import { adoptSnapshot } from './snapshots/adopt-snapshot.js'
import { FetchedSnapshot } from './snapshots/fetched-snapshot.js'
import { StateSnapshot } from './snapshots/state-snapshot.js'
import { LiveJournal } from './state/live-journal.js'
import type { JournalSizes, PageJournal } from './state/page-journal.js'
import { PinnedStates } from './state/pinned-states.js'
import { checkValue, proveKey } from './state/prove-key.js'
import { mergedRows, StagedTree, type StateRows } from './state/staged-tree.js'
import { StateTree } from './state/state-tree.js'
import { putValues, StateValues } from './state/state-values.js'
import { locateFilled, putFilled } from './transactions/fill-index.js'
import { type IndexSizes, TransactionIndex } from './transactions/transaction-index.js'
import { checkRun } from './verify/check-run.js'

export interface LedgerModules {
  /** The open databases. The ledger takes ownership, and closes them. */
  readonly databases: Databases
  readonly sha256: CryptoSuite['sha256']
}

export interface LedgerStart {
  readonly tip: SealedHeader
  readonly extent: Extent
  readonly journal: PageJournal
  readonly journalSizes?: JournalSizes | undefined
  /** Size of the in-memory cache for pages of the state tree, in bytes. */
  readonly treeCacheBytesMax?: number
  readonly indexSizes?: IndexSizes | undefined
  /** `false` disables durability, for measurements only. */
  readonly sync?: boolean
}

/**
 * Implements `Ledger` on LevelDB: the final blocks, the state with its Merkle tree, and the transaction index.
 *
 * Invariants:
 * - Readers see the last completed write. While later blocks are being written, they read from a snapshot.
 * - Writes are serialized, and one atomic batch advances the tip, the state and the index together.
 * - The tip has its own certificate, unless it is the genesis.
 * - After a write fails, all further writes are refused.
 */
export class LevelLedger implements Ledger {
  readonly #databases: Databases
  readonly #database: Database
  readonly #sync: boolean
  readonly #sha256: CryptoSuite['sha256']
  readonly #blocks: BlockStore
  readonly staging: FetchedSnapshot
  readonly #scrubber: Scrubber
  readonly #treeCache: { readonly cacheBytesMax?: number }
  readonly #indexSizes: IndexSizes | undefined
  #index: TransactionIndex
  #tree: StateTree
  readonly #journal: LiveJournal
  #values = this.#newValues()
  #chain: WrittenChain
  #recoveries: readonly ViewLink[]
  #recovered: RecoveredHeights
  readonly #access = new AccessQueue()
  readonly #pinned = new PinnedStates(this)
  /**
   * The source for reads at the tip: the main database, or a frozen view of it while blocks or a snapshot are being
   * written.
   */
  #reader: RowReader
  #isAdopting = false
  /** Set when a write fails. The disk's contents are then unknown, so every later write fails with this error. */
  #broken: EtalonError | undefined

  constructor(start: LedgerStart, { databases, sha256 }: LedgerModules) {
    const { tip, extent, treeCacheBytesMax, indexSizes, sync = true } = start
    const database = databases.main
    this.#databases = databases
    this.#database = database
    this.#reader = database
    this.#sync = sync
    this.#sha256 = sha256
    this.#journal = new LiveJournal(database, start.journal, start.journalSizes)
    this.#blocks = new BlockStore(databases, sha256, () => this.#reader)
    this.staging = new FetchedSnapshot(database, sha256, (task) => this.#inTurn(() => this.#written(task())))
    this.#recoveries = readRecoveries(database, sha256)
    this.#recovered = recoveredHeights(sha256, this.#recoveries)
    this.#scrubber = new Scrubber(databases, {
      sha256,
      blocks: this.#blocks,
      reader: () => this.#reader,
      reading: (read) => this.#access.read(read),
      rewrite: (height, block) => this.#rewrite(height, block),
      recovered: () => this.#recovered,
      index: () => this.#index,
      chain: () => this.#chain,
      journal: (height) => (height === this.#chain.tip.header.height ? this.#journal.ofTip : this.#journal.ofRun),
    })
    this.#treeCache = treeCacheBytesMax === undefined ? {} : { cacheBytesMax: treeCacheBytesMax }
    this.#tree = this.#treeOf(tip)
    this.#chain = new WrittenChain(this.#blocks, databases.marks, tip, extent)
    this.#scrubber.dropNeedlessMarks()
    this.#indexSizes = indexSizes
    this.#index = this.#indexUpTo(tip)
  }

  #indexUpTo({ header }: SealedHeader): TransactionIndex {
    const modules = { reader: () => this.#reader, blocks: this.#chain, paged: () => this.#chain.extent.paged }
    return new TransactionIndex(header.height, modules, this.#indexSizes)
  }

  #newValues(): StateValues {
    return new StateValues(
      () => this.#reader,
      (key, value) => checkValue(this.#sha256, this.#tree, key, value),
    )
  }

  #treeOf({ header }: SealedHeader): StateTree {
    return new StateTree({
      sha256: this.#sha256,
      root: Buffer.from(header.stateRoot, 'hex'),
      load: (path) => this.#journal.ofTip.load(this.#reader, path),
      ...this.#treeCache,
    })
  }

  oldest(): Height {
    return this.#chain.extent.oldest
  }

  held(): HeightRanges {
    return this.#chain.extent.blocks
  }

  floor(): Height {
    return this.#chain.extent.floor
  }

  tip(): SealedHeader {
    return this.#chain.tip
  }

  get(key: string): Uint8Array | undefined {
    return this.#databases.marks.readingState(() => this.#values.get(key))
  }

  prefetch(keys: readonly string[]): Promise<void> {
    return this.#access.read(this.#values.prefetch(keys))
  }

  /**
   * Applies changes in memory, and may be called during a write. A staged state that is abandoned needs no cleanup.
   * @throws AssertionFailed if `on` does not extend this ledger's written state
   */
  stage(changes: readonly StateChange[], on?: StagedState): StagedState {
    if (this.#broken !== undefined) throw this.#broken
    // Check for state damage here, because a contract may have caught the error from the failed read.
    this.#databases.marks.refuseDamagedState()
    assert(on === undefined || on instanceof StagedTree, 'a state must be staged on a state from this ledger')
    return this.#tree.stage(changes, on)
  }

  /**
   * @throws AssertionFailed if the run does not continue the tip or was not staged
   * @throws EtalonError `ledger/write-failed`, and on every call after that
   */
  async append(run: readonly NewBlock[]): Promise<void> {
    // Take the lock directly instead of using `#inTurn`, whose extra promise steps would delay the caller after the tip
    // has changed.
    const endTurn = await this.#access.take()
    try {
      if (this.#broken !== undefined) throw this.#broken
      const staged = checkRun({ tip: this.#chain.tip, stateRoot: this.#tree.root(), recovered: this.#recovered }, run)
      const state = mergedRows(staged)
      const batch = this.#batchOf(run, state)
      const indexed = this.#index.stage(batch, run)
      const frozen = freeze(this.#database)
      this.#reader = frozen
      await this.#writeBlocks(run, batch)
      this.#reader = this.#database
      const kept = this.#pinned.written(state.changes, frozen)
      void this.#access.read(kept.then(() => frozen.close()))
      this.#advance(run, state)
      this.#tree.commit(...staged)
      indexed()
    } finally {
      endTurn()
    }
  }

  #advance(run: readonly NewBlock[], { changes }: StateRows): void {
    this.#values.written(changes)
    this.#journal.written()
    this.#chain.advance(run)
  }

  #inTurn(task: () => Promise<void>): Promise<void> {
    return this.#access.write(() => (this.#broken === undefined ? task() : Promise.reject(this.#broken)))
  }

  #batchOf(run: readonly NewBlock[], state: StateRows): WriteBatch {
    const batch = this.#database.batch()
    for (const block of run) this.#blocks.putBlockRows(batch, block)
    this.#blocks.putTip(batch, (run.at(-1) as NewBlock).sealed)
    putValues(batch, state)
    this.#journal.stage(batch, state.pages, (path) => this.#tree.cached(path))
    return batch
  }

  /** Writes the contents of blocks, and then the batch that refers to them. */
  #writeBlocks(blocks: readonly BlockContent[], batch: WriteBatch): Promise<void> {
    const options = { sync: this.#sync }
    return this.#written(this.#blocks.contents.write(blocks, options).then(() => batch.write(options)))
  }

  async #written(write: Promise<void>): Promise<void> {
    try {
      await write
    } catch (cause) {
      if (isFailedCompaction(cause)) this.#databases.marks.markTable(ANY_TABLE, String(cause))
      this.#broken = new EtalonError(
        'ledger/write-failed',
        `The ledger could not be written after height ${this.#chain.tip.header.height}: ${String(cause)}.`,
        { cause },
      )
      throw this.#broken
    }
  }

  header(height: Height): SealedHeader | undefined {
    return this.#chain.header(height)
  }

  receipts(height: Height): readonly Uint8Array[] | undefined {
    return this.#chain.receipts(height)
  }

  certificate(height: Height): FinalityCertificate | undefined {
    return this.#chain.certificate(height)
  }

  finality(height: Height): Finality | undefined {
    return this.#chain.finality(height)
  }

  record(height: Height): BlockRecord | undefined {
    return this.whole(height)?.record
  }

  locate(transaction: Digest, from?: Height): TransactionLocation | undefined {
    const { blocks, filled } = this.#chain.extent
    let location = this.#index.locate(transaction, from)
    if (filled.length > 0)
      location ??= this.#databases.marks.readingIndex(filled, () => locateFilled(this.#reader, transaction))
    return location && this.#chain.has(location.height) && hasHeight(blocks, location.height) ? location : undefined
  }

  whole(height: Height): WholeBlock | undefined {
    return this.#chain.whole(height)
  }

  async list(
    prefix: string,
    limit: number,
    after?: string,
  ): Promise<readonly { readonly key: string; readonly value: Uint8Array }[]> {
    if (limit <= 0) return []
    const { gte, lt } = statePrefixRange(prefix)
    const gt = after === undefined ? undefined : stateKey(after)
    const from = gt === undefined || Buffer.compare(gt, gte) < 0 ? { gte } : { gt }
    try {
      const rows = await this.#access.read(this.#reader.iterator({ ...from, lt, limit }).all())
      return rows.map(([key, value]) => ({ key: keyText(key), value: openRow(key, value) }))
    } catch (error) {
      throw this.#databases.marks.stateReadFailed(asDamage(error))
    }
  }

  pin(): PinnedState {
    return this.#pinned.pin()
  }

  prove(key: string): { readonly value: Uint8Array | undefined; readonly proof: StateProof } {
    return this.#databases.marks.readingState(() => proveKey(this.#sha256, this.#tree, this.#reader, key))
  }

  path(keyHash: Uint8Array): ReturnType<Ledger['path']> {
    return this.#tree.path(keyHash)
  }

  executedFrom(): Height | undefined {
    return this.#chain.extent.executedFrom
  }

  viewLinks(): Uint8Array {
    return readRow(this.#database, metaKey('views')) ?? new Uint8Array()
  }

  recoveries(): readonly ViewLink[] {
    return this.#recoveries
  }

  /** @throws EtalonError `ledger/write-failed`, and on every call after that */
  recover(link: ViewLink): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#recoveries.some(({ view }) => view.id === link.view.id)) return
      await this.#written(writeRecovery(this.#database, this.#sha256, link))
      this.#readRecoveries()
    })
  }

  #readRecoveries(): void {
    this.#recoveries = readRecoveries(this.#database, this.#sha256)
    this.#recovered = recoveredHeights(this.#sha256, this.#recoveries)
  }

  snapshot(): StateSnapshot {
    assert(this.#reader === this.#database, 'a snapshot must not be taken while blocks are being written')
    return new StateSnapshot(this.#chain.tip, this.#sha256, this.#databases.checkpoint(), this.#journal.ofTip)
  }

  /** @throws EtalonError `ledger/write-failed`, and on every call after that */
  adopt(manifest: SnapshotManifest, first: Height): Promise<void> {
    return this.#inTurn(async () => {
      const { sealed, finality } = manifest
      const { height } = sealed.header
      assert(height > this.#chain.tip.header.height, `a snapshot must be above the tip, got height ${height}`)
      assert(first >= 1 && first <= height, `a snapshot's first block must be between 1 and its height, got ${first}`)
      assert(isCertificateOf(finality, sealed), 'a snapshot must come with the certificate for its height')
      await this.#written(this.#adopt(manifest, first))
    })
  }

  async #adopt(manifest: SnapshotManifest, first: Height): Promise<void> {
    const before = this.#databases.checkpoint()
    this.#reader = await before.open()
    this.#isAdopting = true
    await this.#access.readsEnded()
    await adoptSnapshot(this.#databases, this.#sha256, { manifest, first }, this.#indexSizes)
    this.#startFrom(manifest.sealed)
    await this.#access.readsEnded()
    await before.close()
  }

  #startFrom(sealed: SealedHeader): void {
    this.#chain = new WrittenChain(this.#blocks, this.#databases.marks, sealed, Extent.read(this.#database))
    this.#reader = this.#database
    this.#isAdopting = false
    this.#pinned.dropAll()
    this.#journal.clear()
    this.#tree = this.#treeOf(sealed)
    this.#values = this.#newValues()
    this.#index = this.#indexUpTo(sealed)
    this.#readRecoveries()
  }

  async prune(below: Height): Promise<void> {
    await this.#inTurn(async () => {
      const before = this.#chain.extent
      if (below <= before.lowest) return
      assert(below <= this.#chain.tip.header.height, `pruning below ${below} must not remove the tip`)
      const after = before.pruned(below)
      this.#chain.extent = after
      await this.#written(
        pruneBlocks(this.#database, this.#blocks, { before, after, pages: this.#index.prunedRange() }),
      )
    })
    await this.#databases.reclaim(this.#chain.extent.lowest)
  }

  setFloor(floor: Height): Promise<void> {
    return this.#inTurn(() => this.#writeExtent(this.#chain.extent.withFloor(floor), this.#database.batch()))
  }

  fill(descending: readonly WholeBlock[]): Promise<void> {
    return this.#inTurn(async () => {
      const batch = this.#database.batch()
      const { contents, extent } = stageFill(batch, this.#blocks, this.#chain, descending)
      await this.#writeExtent(extent, batch, contents)
    })
  }

  async #writeExtent(extent: Extent, batch: WriteBatch, contents: readonly BlockContent[] = []): Promise<void> {
    extent.put(batch, this.#database)
    await this.#writeBlocks(contents, batch)
    this.#chain.extent = extent
  }

  peerNotes(): Uint8Array | undefined {
    return readRow(this.#database, metaKey('peers'))
  }

  savePeerNotes(notes: Uint8Array): Promise<void> {
    return this.#inTurn(() => {
      const batch = this.#database.batch()
      putRow(batch, metaKey('peers'), notes)
      return this.#writeBlocks([], batch)
    })
  }

  async scrub(rows: number, options: ScrubOptions = {}): Promise<ScrubStep> {
    return this.#isAdopting
      ? { rows: 0, wrapped: false, damage: [], repaired: 0 }
      : await this.#scrubber.step(rows, options)
  }

  scrubTimes(): ScrubTimes {
    return this.#scrubber.progress.times
  }

  damaged(): HeightRanges {
    return intersection(this.#databases.marks.blocks, heightsFrom(1, this.#chain.tip.header.height))
  }

  takeDamage(): Promise<readonly Damage[]> {
    return this.#scrubber.takeDamage()
  }

  recheck(range: HeightRange): Promise<Height> {
    return this.#scrubber.recheck(range)
  }

  expectedHash(height: Height): Digest | undefined {
    return this.#chain.expectedHash(height)
  }

  async repair(height: Height, block: WholeBlock): Promise<void> {
    assert(
      block.record.sealed.header.height === height,
      `the block that repairs height ${height} must have that height`,
    )
    const wasReadable =
      unlessDamaged(() => [this.#blocks.header(height), this.#blocks.certificate(height)]) !== undefined
    await this.#rewrite(height, block)
    await this.#scrubber.verify(height)
    if (!wasReadable) await this.#scrubber.verifyBelow(height)
  }

  #rewrite(height: Height, { record, receipts }: WholeBlock): Promise<void> {
    return this.#inTurn(async () => {
      const { blocks, headers, filled } = this.#chain.extent
      if (!hasHeight(headers, height)) return
      const transactions = transactionsOf(receipts)
      const batch = this.#database.batch()
      this.#blocks.replaceBlockRows(batch, record)
      if (hasHeight(filled, height)) putFilled(batch, height, transactions)
      await this.#writeBlocks(hasHeight(blocks, height) ? [{ ...record, receipts }] : [], batch)
      this.#index.repaired(height, transactions)
    })
  }

  async close(): Promise<void> {
    await this.#access.write(async () => {
      await this.#scrubber.progress.save()
      await this.#databases.close()
    })
  }
}
