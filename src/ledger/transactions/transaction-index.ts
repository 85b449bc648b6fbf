import { EtalonError } from '../../base/errors.ts'
import type { NewBlock, TransactionLocation } from '../../protocol/ports.ts'
import { type Digest, type Height, type HeightRanges, hasHeight, nextHeight } from '../../protocol/types/index.ts'
import { missing, putRow, transactionsOf } from '../blocks/block-store.ts'
import { corrupt } from '../corrupt.ts'
import { describeKey, indexKey, indexRange, metaKey, readIndexKey } from '../keyspaces.ts'
import type { WriteBatch } from '../level/database.ts'
import { malformed, readRow } from '../level/rows.ts'
import { mergePages } from './index-merge.ts'
import { findEntry, GrowingPage, prefixOf, splitEntries } from './index-page.ts'
import { type IndexModules, IndexPages } from './index-pages.ts'
import { decodeRuns, encodeRuns, type IndexPage, type IndexRun, pagesOf } from './index-runs.ts'

export interface IndexSizes {
  /** A new run is written once this many transactions, or `blocksMax` blocks, have been indexed in memory. */
  readonly transactionsMax: number
  readonly blocksMax: number
  /** A new run has 2^`pageBits` pages. */
  readonly pageBits: number
  /** 2^`mergeBits` runs of equal size are merged into one. */
  readonly mergeBits: number
}

/** Number of transactions that are indexed in memory before they are written as a run of pages. */
const INDEXED_TRANSACTIONS_MAX = 8_192
/**
 * Number of blocks that are indexed in memory before a run is written. This limits how many blocks startup must read.
 * The threshold is higher while one of those blocks is damaged.
 */
const INDEXED_BLOCKS_MAX = 4_096

const DEFAULT_SIZES: IndexSizes = {
  transactionsMax: INDEXED_TRANSACTIONS_MAX,
  blocksMax: INDEXED_BLOCKS_MAX,
  pageBits: 6,
  mergeBits: 4,
}

/**
 * Number of merge levels (run sizes) that the merge budget of each write allows for. Each entry is merged once per
 * level, so to keep up, a write merges about this many entries for each transaction that it adds.
 */
const SIZES_MERGED = 4

/** A block with the ids of its executed transactions, in order. */
type IndexedBlock = Pick<NewBlock, 'sealed' | 'transactions'>

/**
 * Finds executed transactions by id. One row per transaction would be simpler, but ids are random, so LevelDB would
 * rewrite those rows in every compaction (ADR 15).
 *
 * The newest transactions are indexed in memory, and periodically written as a run of pages. Runs of equal size are
 * merged (the logarithmic method of Bentley and Saxe), a few pages per write, so that a lookup reads few pages.
 *
 * Invariants:
 * - The runs cover consecutive heights up to `end`, and `#newest` covers the later blocks.
 * - Pages are written only in the batches that append blocks, so a crash never leaves a partial change.
 * - If known damage could hide a transaction, a lookup throws instead of reporting it as unknown.
 */
export class TransactionIndex {
  readonly #paged: () => HeightRanges
  readonly #sizes: IndexSizes
  readonly #pages: IndexPages
  /** Ascending by height, without gaps. */
  #runs: readonly IndexRun[]
  /** Transactions of the blocks above the runs. */
  #newest = new GrowingPage()
  /**
   * Blocks whose receipts could not be read when the index was loaded, so that their transactions are unknown. Each
   * stays here until it is repaired, even if a run covers its height by then.
   */
  readonly #unread = new Set<Height>()

  /**
   * Reads the list of runs, and the newest transactions from their blocks.
   * @param tip height of the newest block
   * @throws EtalonError `ledger/corrupt`
   */
  constructor(tip: Height, modules: IndexModules, sizes: IndexSizes = DEFAULT_SIZES) {
    const { blocks, reader, paged } = modules
    this.#paged = paged
    this.#sizes = sizes
    this.#pages = new IndexPages(modules)
    const key = metaKey('index')
    const runs = decodeRuns(readRow(reader(), key) ?? Buffer.alloc(0))
    if (runs === undefined) throw malformed(key)
    this.#runs = runs
    for (let height = nextHeight(paged(), this.end + 1); height <= tip; height = nextHeight(paged(), height + 1)) {
      try {
        const receipts = blocks.receipts(height)
        if (receipts === undefined) throw missing('content', height)
        this.#newest.addAll(transactionsOf(receipts), height)
      } catch (error) {
        if (!(error instanceof EtalonError)) throw error
        this.#unread.add(height)
      }
    }
  }

  /** Last height whose transactions are in a run. */
  get end(): Height {
    return this.#runs.at(-1)?.last ?? 0
  }

  /** Number of pages that belong to the index. */
  get size(): number {
    return this.#held().reduce((sum, { bits }) => sum + 2 ** bits, 0)
  }

  /** The held blocks whose transactions are unknown, because their receipts are damaged. */
  get unread(): readonly Height[] {
    return [...this.#unread].filter((height) => hasHeight(this.#paged(), height))
  }

  #oldest(): Height {
    return nextHeight(this.#paged(), 1)
  }

  /** Returns the runs that have not been pruned entirely. */
  #held(): readonly IndexRun[] {
    return this.#runs.filter(({ last }) => last >= this.#oldest())
  }

  /**
   * Returns the location of a transaction. Its block may be pruned, or not written yet.
   * @param from damaged blocks below this height do not matter to the caller
   * @throws EtalonError `ledger/corrupt` if damage may hide the transaction. Wrongly reporting it as unknown could
   * cause it to be executed twice
   */
  locate(id: Digest, from: Height = 1): TransactionLocation | undefined {
    const location = findEntry(this.#newest.bytes, id)
    if (location !== undefined) return location
    for (const run of this.#held().toReversed()) {
      for (const page of pagesOf(run, prefixOf(id))) {
        const bytes = this.#read(page)
        if (bytes === undefined) throw corrupt(`the ${describeKey(indexKey(page)).text} is damaged.`)
        const found = findEntry(bytes, id)
        if (found !== undefined) return found
      }
    }
    const unread = this.unread.find((height) => height >= from)
    if (unread !== undefined) throw missing('content', unread)
    return undefined
  }

  /**
   * Reads a page. A damaged page in an unmerged run is rebuilt immediately, because execution needs it and it covers
   * few blocks. A damaged page in a larger run is left for the scrub to rebuild. Returns `undefined` for a damaged page
   * that has not been rebuilt yet.
   */
  #read(page: IndexPage): Buffer | undefined {
    try {
      return this.#pages.read(page)
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      this.#pages.plan(page)
      return page.bits === this.#sizes.pageBits ? this.#pages.repair(page) : undefined
    }
  }

  /** Indexes a repaired block's transactions, unless a run already contains them. */
  repaired(height: Height, transactions: readonly Digest[]): void {
    this.#unread.delete(height)
    if (height <= this.end || !hasHeight(this.#paged(), height)) return
    for (const [index, id] of transactions.entries()) {
      if (findEntry(this.#newest.bytes, id) === undefined) this.#newest.add(id, height, index)
    }
  }

  /**
   * Indexes new blocks, and adds all changes of the index to the batch that writes them.
   * @returns a function to call once the batch is written
   */
  stage(batch: WriteBatch, blocks: readonly IndexedBlock[]): () => void {
    for (const { sealed, transactions } of blocks) this.#newest.addAll(transactions, sealed.header.height)
    const repaired = this.#pages.unwritten()
    for (const { page, bytes } of repaired)
      if (this.pageOf(indexKey(page)) !== undefined) putRow(batch, indexKey(page), bytes)
    const merged = this.#merged(batch, blocks)
    const run = this.#newRun(blocks)
    if (run !== undefined) this.#putPages(batch, run)
    const runs = run === undefined ? merged : [...merged, run]
    if (runs !== this.#runs) putRow(batch, metaKey('index'), encodeRuns(runs))
    return () => {
      this.#runs = runs
      if (run !== undefined) this.#newest = new GrowingPage()
      this.#pages.written(repaired)
    }
  }

  /**
   * Drops the runs whose blocks are all pruned, and then continues any pending merge. The newest run is always kept,
   * because it records where the index ends.
   */
  #merged(batch: WriteBatch, blocks: readonly IndexedBlock[]): readonly IndexRun[] {
    const { transactionsMax, pageBits, mergeBits } = this.#sizes
    const held = this.#runs.findIndex(({ last }) => last >= this.#oldest())
    const runs = held === 0 || this.#runs.length < 2 ? this.#runs : this.#runs.slice(held)
    // If the blocks of every run are pruned, there is nothing to merge. Pruning removes the pages of those runs.
    if (held < 0) return runs
    const added = blocks.reduce((sum, { transactions }) => sum + transactions.length, 0)
    const filled = Math.min(1, added / transactionsMax)
    const pagesMax = 1 + Math.floor(filled * SIZES_MERGED * 2 ** (pageBits - mergeBits))
    return mergePages(batch, runs, { mergeBits, pagesMax, read: (page) => this.#read(page) })
  }

  /**
   * Returns the new run to write with these blocks, once enough transactions or blocks have accumulated. The thresholds
   * are higher while a block is damaged, because the run would miss its transactions. They are still finite, because
   * the block might never be repaired.
   */
  #newRun(blocks: readonly IndexedBlock[]): IndexRun | undefined {
    const { transactionsMax, blocksMax, pageBits, mergeBits } = this.#sizes
    const last = blocks.at(-1)?.sealed.header.height ?? 0
    const count = last - Math.max(this.end, this.#oldest() - 1)
    const patience = this.unread.length === 0 ? 1 : 2 ** mergeBits
    if (this.#newest.size < patience * transactionsMax && count < patience * blocksMax) return undefined
    return { first: this.end + 1, last, bits: pageBits }
  }

  #putPages(batch: WriteBatch, run: IndexRun): void {
    const pages = splitEntries([this.#newest.bytes], 0, run.bits)
    for (const [page, bytes] of pages.entries()) putRow(batch, indexKey({ ...run, page }), bytes)
  }

  /** Returns the key range of the index rows that belong only to pruned blocks. */
  prunedRange(): { readonly gte: Buffer; readonly lt: Buffer } {
    return indexRange(this.#held()[0]?.first ?? this.end + 1)
  }

  /**
   * Returns the index page that a row key identifies, or `undefined` if the index does not use that row, for example
   * because it is left over from pruned blocks.
   */
  pageOf(key: Buffer): IndexPage | undefined {
    const place = readIndexKey(key)
    if (place === undefined) return undefined
    const prefix = (place.page << (32 - place.bits)) >>> 0
    const pages = this.#held().flatMap((run) => pagesOf(run, prefix))
    return pages.find(({ first, bits, page }) => first === place.first && bits === place.bits && page === place.page)
  }

  /**
   * Checks that a block's transactions are indexed correctly, and schedules a repair of each page that is wrong.
   * Returns the first problem, or `undefined` if there is none or the affected pages were already scheduled for repair.
   * @param transactions ids of the executed transactions, in order
   */
  blockProblem(height: Height, transactions: readonly Digest[]): string | undefined {
    // Blocks above the last run need no check, because their in-memory index was built from the blocks themselves.
    if (height > this.end || !hasHeight(this.#paged(), height)) return undefined
    const covers = ({ first, last }: IndexRun | IndexPage) => first <= height && height <= last
    const run = this.#held().find(covers)
    const checked = new Map<string, Buffer>()
    let first: string | undefined
    for (const [index, id] of transactions.entries()) {
      const page = run && pagesOf(run, prefixOf(id)).find(covers)
      if (page === undefined) return `height ${height} is not in the index`
      const name = `${page.bits}/${page.page}`
      const problem = this.#problemOf(page, () => {
        const bytes = checked.get(name) ?? this.#pages.read(page)
        checked.set(name, bytes)
        const found = findEntry(bytes, id)
        if (found === undefined) return `transaction ${id} is not in the index`
        if (found.height === height && found.index === index) return undefined
        return `the index has transaction ${id} at height ${found.height}, position ${found.index}`
      })
      first ??= problem
    }
    return first
  }

  /**
   * Checks an index row. If it is damaged and not yet scheduled for repair, schedules the repair and returns the
   * problem.
   */
  rowProblem(key: Buffer): string | undefined {
    const page = this.pageOf(key)
    if (page === undefined) return undefined
    return this.#problemOf(page, () => {
      this.#pages.read(page)
      return undefined
    })
  }

  /**
   * Runs a check on a page, and schedules its repair if the check fails.
   * @returns the problem, unless the page was already scheduled for repair
   */
  #problemOf(page: IndexPage, check: () => string | undefined): string | undefined {
    let problem: string | undefined
    try {
      problem = check()
    } catch (error) {
      if (!(error instanceof EtalonError)) throw error
      problem = error.message
    }
    return problem !== undefined && this.#pages.plan(page) ? problem : undefined
  }

  /**
   * Continues the repair of damaged pages. They are saved with the next block write.
   * @param readMax number of blocks and receipts after which it pauses
   * @returns whether a page was completed
   */
  repair(readMax: number): boolean {
    return this.#pages.repairNext(readMax)
  }
}
