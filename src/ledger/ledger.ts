import { assert } from '../base/assert.js'
import { equalBytes } from '../base/bytes.js'
import { EtalonError } from '../base/errors.js'
import { isCertificateOf } from '../chain/index.js'
import type { SnapshotManifest, WholeBlock } from '../codec/snapshot.js'
import { stateKeyHash, stateValueHash } from '../crypto/sparse-merkle.js'
import type { CryptoSuite } from '../crypto/suite.js'
import type {
  Ledger,
  NewBlock,
  ScrubStep,
  StagedState,
  StateChange,
  StateProof,
  TransactionLocation,
} from '../ports.js'
import {
  type BlockRecord,
  type Digest,
  type Finality,
  type FinalityCertificate,
  type Height,
  LIMITS,
  type SealedHeader,
  type ViewLink,
} from '../types/index.js'
import { adoptSnapshot } from './adopt-snapshot.js'
import { BlockStore, missing, type Oldest, transactionsOf } from './block-store.js'
import { checkRun } from './check-run.js'
import type { BlockContent } from './content-store.js'
import { corrupt } from './corrupt.js'
import { type Database, freeze, type RowReader, type WriteBatch } from './database.js'
import { FetchedSnapshot } from './fetched-snapshot.js'
import { keyText, metaKey, stateKey, statePrefixRange } from './keyspaces.js'
import { putFormat } from './ledger-format.js'
import { type JournalSizes, PageJournal } from './page-journal.js'
import { pruneBlocks } from './prune.js'
import { Recent } from './recent.js'
import { type RecoveredHeights, readRecoveries, recoveredHeights, writeRecovery } from './recoveries.js'
import { openRow, readRow } from './rows.js'
import { Scrubber } from './scrub.js'
import { mergedRows, StagedTree, type StateRows } from './staged-tree.js'
import { StateSnapshot } from './state-snapshot.js'
import { StateTree } from './state-tree.js'
import { putValues, StateValues } from './state-values.js'
import type { Databases } from './storage.js'
import { type IndexSizes, TransactionIndex } from './transaction-index.js'
import { Turns } from './turns.js'

/** Maximum number of headers, and of certificates, kept in memory. */
const RECENT_BLOCKS_MAX = 512
/** Blocks and receipts that one scrub step reads to repair the transaction index. */
const REPAIR_READS_MAX = 2_000

export interface LedgerModules {
  /** The ledger owns them from now on. */
  readonly databases: Databases
  readonly sha256: CryptoSuite['sha256']
}

export interface LedgerStart {
  readonly tip: SealedHeader
  readonly oldest: Oldest
  readonly journal: PageJournal
  readonly journalSizes?: JournalSizes | undefined
  /** Memory for pages of the state tree, bytes. */
  readonly treeCacheBytesMax?: number
  readonly indexSizes?: IndexSizes | undefined
  /** `false` disables durability, for measurements only. */
  readonly sync?: boolean
}

/**
 * The ledger on LevelDB. Readers always see the newest block whose write has been acknowledged. While later blocks are
 * being written, they read from a snapshot taken before.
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
  readonly #journalSizes: JournalSizes | undefined
  #journal: PageJournal
  /** The journal as of the run that is being written, else that of the tip. */
  #nextJournal: PageJournal
  #values = new StateValues(() => this.#reader)
  #headers = new Recent<SealedHeader>(RECENT_BLOCKS_MAX)
  #certificates = new Recent<FinalityCertificate>(RECENT_BLOCKS_MAX)
  #oldest: Oldest
  #recoveries: readonly ViewLink[]
  #recovered: RecoveredHeights
  #tip: SealedHeader
  readonly #turns = new Turns()
  /** Rows as of the tip: the main database itself, unless blocks or a peer's snapshot are being written. */
  #reader: RowReader
  #isAdopting = false
  /** After a failed write, the content of the disk is unknown. */
  #broken: EtalonError | undefined

  constructor(start: LedgerStart, { databases, sha256 }: LedgerModules) {
    const { tip, oldest, treeCacheBytesMax, indexSizes, sync = true } = start
    const database = databases.main
    this.#databases = databases
    this.#database = database
    this.#reader = database
    this.#sync = sync
    this.#sha256 = sha256
    this.#journalSizes = start.journalSizes
    this.#journal = start.journal
    this.#nextJournal = start.journal
    this.#blocks = new BlockStore(databases, sha256, () => this.#reader)
    this.staging = new FetchedSnapshot(database, sha256, this.#turns)
    this.#recoveries = readRecoveries(database, sha256)
    this.#recovered = recoveredHeights(sha256, this.#recoveries)
    this.#scrubber = new Scrubber(databases, sha256, {
      recovered: () => this.#recovered,
      index: () => this.#index,
      oldest: () => this.#oldest.block,
      journal: (height) => (height === this.#tip.header.height ? this.#journal : this.#nextJournal),
    })
    this.#treeCache = treeCacheBytesMax === undefined ? {} : { cacheBytesMax: treeCacheBytesMax }
    this.#tree = this.#treeOf(tip)
    this.#tip = tip
    this.#oldest = oldest
    this.#indexSizes = indexSizes
    this.#index = this.#indexUpTo(tip)
    this.#headers.set(tip.header.height, tip)
  }

  #indexUpTo({ header }: SealedHeader): TransactionIndex {
    const modules = { reader: () => this.#reader, blocks: this.#blocks, oldest: () => this.#oldest.block }
    return new TransactionIndex(header.height, modules, this.#indexSizes)
  }

  #treeOf({ header }: SealedHeader): StateTree {
    return new StateTree({
      sha256: this.#sha256,
      root: Buffer.from(header.stateRoot, 'hex'),
      load: (path) => this.#journal.load(this.#reader, path),
      ...this.#treeCache,
    })
  }

  oldest(): Height {
    return this.#oldest.block
  }

  tip(): SealedHeader {
    return this.#tip
  }

  get(key: string): Uint8Array | undefined {
    return this.#values.get(key)
  }

  prefetch(keys: readonly string[]): Promise<void> {
    return this.#turns.read(this.#values.prefetch(keys))
  }

  /**
   * May run while a run is being written. An abandoned state needs no clean-up.
   * @throws AssertionFailed if `on` belongs to another ledger, or to a branch that the written state has left
   */
  stage(changes: readonly StateChange[], on?: StagedState): StagedState {
    if (this.#broken !== undefined) throw this.#broken
    assert(on === undefined || on instanceof StagedTree, 'a state is staged on one that was not staged')
    return this.#tree.stage(changes, on)
  }

  /**
   * @throws AssertionFailed if the run does not continue the tip or was not staged
   * @throws EtalonError `ledger/write-failed`, and on every call after that
   */
  async append(run: readonly NewBlock[]): Promise<void> {
    // Not `#inTurn`: the caller must continue as soon as the tip has changed.
    const endTurn = await this.#turns.take()
    try {
      if (this.#broken !== undefined) throw this.#broken
      const staged = checkRun({ tip: this.#tip, stateRoot: this.#tree.root(), recovered: this.#recovered }, run)
      const state = mergedRows(staged)
      const batch = this.#batchOf(run, state)
      const indexed = this.#index.stage(batch, run)
      const frozen = freeze(this.#database)
      this.#reader = frozen
      await this.#writeBlocks(run, batch)
      this.#reader = this.#database
      void this.#turns.read(frozen.close())
      this.#advance(run, state)
      this.#tree.commit(...staged)
      indexed()
    } finally {
      endTurn()
    }
  }

  #advance(run: readonly NewBlock[], { changes }: StateRows): void {
    this.#values.written(changes)
    this.#journal = this.#nextJournal
    for (const { sealed, certificate } of run) {
      this.#headers.set(sealed.header.height, sealed)
      if (certificate !== undefined) this.#certificates.set(certificate.cid, certificate)
      this.#tip = sealed
    }
  }

  #inTurn(task: () => Promise<void>): Promise<void> {
    return this.#turns.write(() => (this.#broken === undefined ? task() : Promise.reject(this.#broken)))
  }

  #batchOf(run: readonly NewBlock[], state: StateRows): WriteBatch {
    const batch = this.#database.batch()
    for (const block of run) this.#blocks.putBlockRows(batch, block)
    this.#blocks.putTip(batch, (run.at(-1) as NewBlock).sealed)
    putValues(batch, state)
    this.#nextJournal = this.#journal.next(batch, state.pages, (path) => this.#tree.cached(path), this.#journalSizes)
    const { isEmpty } = this.#nextJournal
    if (isEmpty !== this.#journal.isEmpty) putFormat(batch, this.#database, !isEmpty)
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
      this.#broken = new EtalonError(
        'ledger/write-failed',
        `The ledger could not be written after height ${this.#tip.header.height}: ${String(cause)}.`,
        { cause },
      )
      throw this.#broken
    }
  }

  header(height: Height): SealedHeader | undefined {
    if (!this.#has(height) || (height > 0 && height < this.#oldest.header)) return undefined
    const recent = this.#headers.get(height)
    if (recent !== undefined) return recent
    const sealed = this.#blocks.header(height)
    if (sealed === undefined) throw missing('header', height)
    return sealed
  }

  receipts(height: Height): readonly Uint8Array[] | undefined {
    if (!this.#has(height)) return undefined
    if (height === 0) return []
    if (height < this.#oldest.block) return undefined
    const receipts = this.#blocks.receipts(height)
    if (receipts === undefined) throw missing('content', height)
    return receipts
  }

  certificate(height: Height): FinalityCertificate | undefined {
    if (!this.#has(height)) return undefined
    return this.#certificates.get(height) ?? this.#blocks.certificate(height)
  }

  finality(height: Height): Finality | undefined {
    if (height < 1 || this.header(height) === undefined) return undefined
    const headers: SealedHeader[] = []
    for (;;) {
      const certificate = this.certificate(height + headers.length)
      if (certificate !== undefined) return { headers, certificate }
      const above = headers.length < LIMITS.windowMax ? this.header(height + headers.length + 1) : undefined
      if (above === undefined) throw missing('certificate', height)
      headers.push(above)
    }
  }

  record(height: Height): BlockRecord | undefined {
    return this.whole(height)?.record
  }

  locate(transaction: Digest): TransactionLocation | undefined {
    const location = this.#index.locate(transaction)
    if (location === undefined || !this.#has(location.height)) return undefined
    return location.height < this.#oldest.block ? undefined : location
  }

  whole(height: Height): WholeBlock | undefined {
    const sealed = this.header(height)
    if (sealed === undefined || height < this.#oldest.block) return undefined
    const content = this.#blocks.contents.get(height)
    if (content === undefined) throw missing('content', height)
    const { body, receipts } = content
    const certificate = this.certificate(height)
    return { record: { sealed, body, ...(certificate === undefined ? {} : { certificate }) }, receipts }
  }

  /** Rows of a block that is being written may exist already. They are hidden until the write is acknowledged. */
  #has(height: Height): boolean {
    return height >= 0 && height <= this.#tip.header.height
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
    const rows = await this.#turns.read(this.#reader.iterator({ ...from, lt, limit }).all())
    return rows.map(([key, value]) => ({ key: keyText(key), value: openRow(key, value) }))
  }

  prove(key: string): { readonly value: Uint8Array | undefined; readonly proof: StateProof } {
    const keyHash = stateKeyHash(this.#sha256, key)
    const { siblings, leaf } = this.#tree.path(keyHash)
    const value = readRow(this.#reader, stateKey(key))
    const valueHash = value === undefined ? undefined : stateValueHash(this.#sha256, value)
    const own = leaf !== undefined && equalBytes(leaf.subarray(0, 32), keyHash)
    const same = own ? valueHash !== undefined && equalBytes(leaf.subarray(32), valueHash) : valueHash === undefined
    if (!same) throw corrupt(`the state row "${key}" is not what the state tree has for it.`)
    if (own || leaf === undefined) return { value, proof: { siblings } }
    return { value, proof: { siblings, other: { keyHash: leaf.slice(0, 32), valueHash: leaf.slice(32) } } }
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
    assert(this.#reader === this.#database, 'a snapshot is taken while blocks are being written')
    return new StateSnapshot(this.#tip, this.#sha256, this.#databases.checkpoint(), this.#journal)
  }

  /** @throws EtalonError `ledger/write-failed`, and on every call after that */
  adopt(manifest: SnapshotManifest, first: Height): Promise<void> {
    return this.#inTurn(async () => {
      const { sealed, finality } = manifest
      const { height } = sealed.header
      assert(height > this.#tip.header.height, `a snapshot of height ${height} is not above the tip`)
      assert(first >= 1 && first <= height, `the blocks of a snapshot begin at ${first}`)
      assert(isCertificateOf(finality, sealed), 'a snapshot comes without the certificate of its height')
      await this.#written(this.#adopt(manifest, first))
    })
  }

  async #adopt(manifest: SnapshotManifest, first: Height): Promise<void> {
    const before = this.#databases.checkpoint()
    this.#reader = await before.open()
    this.#isAdopting = true
    await this.#turns.readsEnded()
    await adoptSnapshot(this.#databases, this.#sha256, { manifest, first }, this.#indexSizes)
    this.#startFrom(manifest.sealed, first)
    await this.#turns.readsEnded()
    await before.close()
    await this.#blocks.contents.clearBelow(first)
    await this.#databases.reclaim(first)
  }

  #startFrom(sealed: SealedHeader, first: Height): void {
    this.#tip = sealed
    this.#oldest = { block: first, header: first }
    this.#headers = new Recent(RECENT_BLOCKS_MAX)
    this.#certificates = new Recent(RECENT_BLOCKS_MAX)
    this.#reader = this.#database
    this.#isAdopting = false
    this.#journal = PageJournal.EMPTY
    this.#nextJournal = PageJournal.EMPTY
    this.#tree = this.#treeOf(sealed)
    this.#values = new StateValues(() => this.#reader)
    this.#index = this.#indexUpTo(sealed)
    this.#readRecoveries()
  }

  async prune(below: Height): Promise<void> {
    await this.#inTurn(async () => {
      const oldest = this.#oldest
      if (below <= oldest.block) return
      assert(below <= this.#tip.header.height, `pruning below ${below} would take the tip`)
      // Hides the rows before they are removed.
      this.#oldest = { ...oldest, block: below }
      await this.#written(
        pruneBlocks(this.#database, this.#blocks, { oldest, below, pages: this.#index.prunedRange() }),
      )
    })
    await this.#databases.reclaim(this.#oldest.block)
  }

  async scrub(rows: number): Promise<ScrubStep> {
    if (this.#isAdopting) return { rows: 0, wrapped: false, damage: [], repaired: 0 }
    const step = await this.#turns.read(this.#scrubber.step(rows))
    const { unread } = this.#index
    if (unread !== undefined) step.damage.push({ height: unread, detail: missing('content', unread).message })
    return { ...step, repaired: this.#index.repair(REPAIR_READS_MAX) ? 1 : 0 }
  }

  expectedHash(height: Height): Digest | undefined {
    if (!this.#has(height)) return undefined
    return height === this.#tip.header.height ? this.#tip.hash : this.#blocks.header(height + 1)?.header.previous
  }

  async repair(height: Height, { record, receipts }: WholeBlock): Promise<void> {
    assert(record.sealed.header.height === height, `another block is to repair height ${height}`)
    await this.#inTurn(async () => {
      // A snapshot may have replaced this part of the chain meanwhile.
      if (height < this.#oldest.header) return
      const batch = this.#database.batch()
      this.#blocks.putBlockRows(batch, record)
      await this.#writeBlocks([{ ...record, receipts }], batch)
      const transactions = transactionsOf(receipts)
      this.#index.repaired(height, transactions)
      this.#index.blockProblem(height, transactions)
    })
  }

  async close(): Promise<void> {
    await this.#turns.write(async () => {
      // The journal is as good as the pages, so a full disk must not keep the ledger from closing.
      await this.#foldJournal().catch(() => undefined)
      await this.#databases.close()
    })
  }

  /** Leaves the ledger in the format that release 0.1.0 reads too. */
  async #foldJournal(): Promise<void> {
    if (this.#journal.isEmpty || this.#broken !== undefined) return
    const batch = this.#database.batch()
    const folded = this.#journal.fold(batch)
    putFormat(batch, this.#database, false)
    await batch.write({ sync: this.#sync })
    this.#journal = folded
  }
}
