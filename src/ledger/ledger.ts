import { assert } from '../base/assert.ts'
import type { CryptoSuite } from '../base/crypto/suite.ts'
import { unlessDamaged } from '../base/damage.ts'
import { isCertificateOf } from '../protocol/chain/index.ts'
import type { SnapshotManifest, WholeBlock } from '../protocol/codec/snapshot.ts'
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
  StateEntry,
  TransactionLocation,
} from '../protocol/ports.ts'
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
} from '../protocol/types/index.ts'
import { BlockStore, putRow, transactionsOf } from './blocks/block-store.ts'
import type { BlockContent } from './blocks/content-store.ts'
import { Extent } from './blocks/extent.ts'
import { stageFill } from './blocks/fill.ts'
import { pruneBlocks } from './blocks/prune.ts'
import { type Recoveries, readRecoveries, writeRecovery } from './blocks/recoveries.ts'
import { WrittenChain } from './blocks/written-chain.ts'
import { Scrubber } from './damage/scrub.ts'
import { metaKey } from './keyspaces.ts'
import { LedgerWriter } from './ledger-writer.ts'
import { AccessQueue } from './level/access-queue.ts'
import { type Database, freeze, type RowReader, type WriteBatch } from './level/database.ts'
import { readRow } from './level/rows.ts'
import type { Databases } from './level/storage.ts'
import { adoptSnapshot } from './snapshots/adopt-snapshot.ts'
import { FetchedSnapshot } from './snapshots/fetched-snapshot.ts'
import { StateSnapshot } from './snapshots/state-snapshot.ts'
import { LiveJournal } from './state/live-journal.ts'
import type { JournalSizes, PageJournal } from './state/page-journal.ts'
import { PinnedStates } from './state/pinned-states.ts'
import { type StateModules, WrittenState } from './state/written-state.ts'
import { locateFilled, putFilled } from './transactions/fill-index.ts'
import { type IndexSizes, TransactionIndex } from './transactions/transaction-index.ts'
import { checkRun } from './verify/check-run.ts'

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
 * Implements `Ledger` on LevelDB, by keeping the final blocks, the state and the transaction index at the same tip.
 *
 * Invariants:
 * - Readers see the last completed write. While later blocks are being written, they read from a snapshot.
 * - Writes are serialized, and one atomic batch advances the tip, the state and the index together.
 * - The tip has its own certificate, unless it is the genesis.
 */
export class LevelLedger implements Ledger {
  readonly #databases: Databases
  readonly #database: Database
  readonly #sha256: CryptoSuite['sha256']
  readonly #blocks: BlockStore
  readonly staging: FetchedSnapshot
  readonly #scrubber: Scrubber
  readonly #writer: LedgerWriter
  readonly #stateModules: StateModules
  readonly #indexSizes: IndexSizes | undefined
  #index: TransactionIndex
  readonly #journal: LiveJournal
  #state: WrittenState
  #chain: WrittenChain
  #recoveries: Recoveries
  readonly #access = new AccessQueue()
  readonly #pinned = new PinnedStates(this)
  /**
   * The source for reads at the tip: the main database, or a frozen view of it while blocks or a snapshot are being
   * written.
   */
  #reader: RowReader
  #isAdopting = false

  constructor(start: LedgerStart, { databases, sha256 }: LedgerModules) {
    const { tip, extent, treeCacheBytesMax, indexSizes, sync = true } = start
    const { main: database, marks } = databases
    const access = this.#access
    const reader = (): RowReader => this.#reader
    this.#databases = databases
    this.#database = database
    this.#reader = database
    this.#sha256 = sha256
    this.#journal = new LiveJournal(database, start.journal, start.journalSizes)
    this.#blocks = new BlockStore(databases, sha256, reader)
    const tipHeight = (): Height => this.#chain.tip.header.height
    const writer = new LedgerWriter({ access, blocks: this.#blocks, marks, sync, tipHeight })
    this.#writer = writer
    this.staging = new FetchedSnapshot(database, sha256, (task) => writer.inTurn(() => writer.watch(task())))
    this.#recoveries = readRecoveries(database, sha256)
    this.#scrubber = new Scrubber(databases, {
      sha256,
      blocks: this.#blocks,
      reader,
      reading: (read) => access.read(read),
      rewrite: (height, block) => this.#rewrite(height, block),
      recovered: () => this.#recoveries.heights,
      index: () => this.#index,
      chain: () => this.#chain,
      journal: (height) => (height === tipHeight() ? this.#journal.ofTip : this.#journal.ofRun),
    })
    this.#stateModules = { sha256, access, marks, journal: this.#journal, reader, treeCacheBytesMax }
    this.#state = new WrittenState(this.#stateModules, tip)
    this.#chain = new WrittenChain(this.#blocks, marks, tip, extent)
    this.#scrubber.dropNeedlessMarks()
    this.#indexSizes = indexSizes
    this.#index = this.#indexUpTo(tip)
  }

  #indexUpTo({ header }: SealedHeader): TransactionIndex {
    const modules = { reader: () => this.#reader, blocks: this.#chain, paged: () => this.#chain.extent.paged }
    return new TransactionIndex(header.height, modules, this.#indexSizes)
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
    return this.#state.get(key)
  }

  getTextOrBytes(key: string): string | Uint8Array | undefined {
    return this.#state.getTextOrBytes(key)
  }

  prefetch(keys: readonly string[]): Promise<void> {
    return this.#state.prefetch(keys)
  }

  /**
   * Applies changes in memory, and may be called during a write. A staged state that is abandoned needs no cleanup.
   * @throws AssertionFailed if `on` does not extend this ledger's written state
   */
  stage(changes: readonly StateChange[], on?: StagedState): StagedState {
    this.#writer.refuseIfBroken()
    return this.#state.stage(changes, on)
  }

  /**
   * @throws AssertionFailed if the run does not continue the tip or was not staged
   * @throws EtalonError `ledger/write-failed`, and on every call after that
   */
  async append(run: readonly NewBlock[]): Promise<void> {
    // Take the lock directly instead of using `inTurn`, whose extra promise steps would delay the caller after the tip
    // has changed.
    const endTurn = await this.#access.take()
    try {
      this.#writer.refuseIfBroken()
      const end = { tip: this.#chain.tip, stateRoot: this.#state.tree.root(), recovered: this.#recoveries.heights }
      const staged = checkRun(end, run)
      const batch = this.#database.batch()
      for (const block of run) this.#blocks.putBlockRows(batch, block)
      this.#blocks.putTip(batch, (run.at(-1) as NewBlock).sealed)
      const state = this.#state.put(batch, staged)
      const indexed = this.#index.stage(batch, run)
      const frozen = freeze(this.#database)
      this.#reader = frozen
      await this.#writer.write(batch, run)
      this.#reader = this.#database
      const kept = this.#pinned.written(state.changes, frozen)
      void this.#access.read(kept.then(() => frozen.close()))
      this.#chain.advance(run)
      state.commit()
      indexed()
    } finally {
      endTurn()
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

  list(prefix: string, limit: number, after?: string): Promise<readonly StateEntry[]> {
    return this.#state.list(prefix, limit, after)
  }

  pin(): PinnedState {
    return this.#pinned.pin()
  }

  prove(key: string): ReturnType<Ledger['prove']> {
    return this.#state.prove(key)
  }

  path(keyHash: Uint8Array): ReturnType<Ledger['path']> {
    return this.#state.tree.path(keyHash)
  }

  executedFrom(): Height | undefined {
    return this.#chain.extent.executedFrom
  }

  viewLinks(): Uint8Array {
    return readRow(this.#database, metaKey('views')) ?? new Uint8Array()
  }

  recoveries(): readonly ViewLink[] {
    return this.#recoveries.links
  }

  /** @throws EtalonError `ledger/write-failed`, and on every call after that */
  recover(link: ViewLink): Promise<void> {
    return this.#writer.inTurn(async () => {
      if (this.#recoveries.links.some(({ view }) => view.id === link.view.id)) return
      await this.#writer.watch(writeRecovery(this.#database, this.#sha256, link))
      this.#recoveries = readRecoveries(this.#database, this.#sha256)
    })
  }

  snapshot(): StateSnapshot {
    assert(this.#reader === this.#database, 'a snapshot must not be taken while blocks are being written')
    return new StateSnapshot(this.#chain.tip, this.#sha256, this.#databases.checkpoint(), this.#journal.ofTip)
  }

  /** @throws EtalonError `ledger/write-failed`, and on every call after that */
  adopt(manifest: SnapshotManifest, first: Height): Promise<void> {
    return this.#writer.inTurn(async () => {
      const { sealed, finality } = manifest
      const { height } = sealed.header
      assert(height > this.#chain.tip.header.height, `a snapshot must be above the tip, got height ${height}`)
      assert(first >= 1 && first <= height, `a snapshot's first block must be between 1 and its height, got ${first}`)
      assert(isCertificateOf(finality, sealed), 'a snapshot must come with the certificate for its height')
      await this.#writer.watch(this.#adopt(manifest, first))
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
    this.#state = new WrittenState(this.#stateModules, sealed)
    this.#index = this.#indexUpTo(sealed)
    this.#recoveries = readRecoveries(this.#database, this.#sha256)
  }

  async prune(below: Height): Promise<void> {
    await this.#writer.inTurn(async () => {
      const before = this.#chain.extent
      if (below <= before.lowest) return
      assert(below <= this.#chain.tip.header.height, `pruning below ${below} must not remove the tip`)
      const after = before.pruned(below)
      this.#chain.extent = after
      await this.#writer.watch(
        pruneBlocks(this.#database, this.#blocks, { before, after, pages: this.#index.prunedRange() }),
      )
    })
    await this.#databases.reclaim(this.#chain.extent.lowest)
  }

  setFloor(floor: Height): Promise<void> {
    return this.#writer.inTurn(() => this.#writeExtent(this.#chain.extent.withFloor(floor), this.#database.batch()))
  }

  fill(descending: readonly WholeBlock[]): Promise<void> {
    return this.#writer.inTurn(async () => {
      const batch = this.#database.batch()
      const { contents, extent } = stageFill(batch, this.#blocks, this.#chain, descending)
      await this.#writeExtent(extent, batch, contents)
    })
  }

  async #writeExtent(extent: Extent, batch: WriteBatch, contents: readonly BlockContent[] = []): Promise<void> {
    extent.put(batch, this.#database)
    await this.#writer.write(batch, contents)
    this.#chain.extent = extent
  }

  peerNotes(): Uint8Array | undefined {
    return readRow(this.#database, metaKey('peers'))
  }

  savePeerNotes(notes: Uint8Array): Promise<void> {
    return this.#saveNotes('peers', notes)
  }

  logNotes(): Uint8Array | undefined {
    return readRow(this.#database, metaKey('logs'))
  }

  saveLogNotes(notes: Uint8Array): Promise<void> {
    return this.#saveNotes('logs', notes)
  }

  #saveNotes(name: 'logs' | 'peers', notes: Uint8Array): Promise<void> {
    return this.#writer.inTurn(() => {
      const batch = this.#database.batch()
      putRow(batch, metaKey(name), notes)
      return this.#writer.write(batch)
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
    return this.#writer.inTurn(async () => {
      const { blocks, headers, filled } = this.#chain.extent
      if (!hasHeight(headers, height)) return
      const transactions = transactionsOf(receipts)
      const batch = this.#database.batch()
      this.#blocks.replaceBlockRows(batch, record)
      if (hasHeight(filled, height)) putFilled(batch, height, transactions)
      await this.#writer.write(batch, hasHeight(blocks, height) ? [{ ...record, receipts }] : [])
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
