import { EtalonError } from '../../base/errors.ts'
import { type Digest, type Height, type HeightRanges, nextHeight } from '../../protocol/types/index.ts'
import { type BlockStore, transactionsOf } from '../blocks/block-store.ts'
import { corrupt } from '../corrupt.ts'
import { describeKey, indexKey } from '../keyspaces.ts'
import type { RowReader } from '../level/database.ts'
import { readRow } from '../level/rows.ts'
import { GrowingPage, prefixOf } from './index-page.ts'
import type { IndexPage } from './index-runs.ts'

export interface IndexModules {
  /** Returns the current source for reading index rows. */
  readonly reader: () => RowReader
  readonly blocks: Pick<BlockStore, 'receipts'>
  /**
   * Returns the heights that this index covers. The range of an `IndexRun` may also span pruned, missing or backfilled
   * heights, which are not covered.
   */
  readonly paged: () => HeightRanges
}

interface Repair {
  readonly page: IndexPage
  readonly entries: GrowingPage
  /** Next height to read. */
  next: Height
}

/** An index page that was rebuilt from the blocks. */
export interface RepairedPage {
  readonly page: IndexPage
  readonly bytes: Buffer
}

const nameOf = (key: Buffer): string => key.toString('latin1')

/**
 * Reads the pages of the transaction index, and rebuilds damaged ones from the blocks' receipts.
 *
 * Invariant: a partly rebuilt page is never returned. Reads of it throw until its repair is complete.
 */
export class IndexPages {
  readonly #modules: IndexModules
  readonly #repairs = new Map<string, Repair>()
  /**
   * Rebuilt pages, kept in memory until the next block write. Index pages are written only in the batches that append
   * blocks.
   */
  readonly #repaired = new Map<string, RepairedPage>()

  constructor(modules: IndexModules) {
    this.#modules = modules
  }

  /** @throws EtalonError `ledger/corrupt` if the page is missing, damaged, or under repair */
  read(page: IndexPage): Buffer {
    const key = indexKey(page)
    const name = nameOf(key)
    const repaired = this.#repaired.get(name)
    if (repaired !== undefined) return repaired.bytes
    if (this.#repairs.has(name)) throw corrupt(`the ${describeKey(key).text} is under repair.`)
    const bytes = readRow(this.#modules.reader(), key)
    if (bytes === undefined) throw corrupt(`the ${describeKey(key).text} is missing.`)
    return bytes
  }

  /** Returns the repaired pages that are not written yet. */
  unwritten(): readonly RepairedPage[] {
    return [...this.#repaired.values()]
  }

  written(pages: readonly RepairedPage[]): void {
    for (const { page } of pages) this.#repaired.delete(nameOf(indexKey(page)))
  }

  /** Schedules a page for repair. @returns `false` if it is already scheduled */
  plan(page: IndexPage): boolean {
    const name = nameOf(indexKey(page))
    if (this.#repairs.has(name)) return false
    this.#repaired.delete(name)
    this.#repairs.set(name, { page, entries: new GrowingPage(), next: page.first })
    return true
  }

  /** Rebuilds a page immediately. Returns its bytes, or `undefined` if one of its blocks is damaged or missing. */
  repair(page: IndexPage): Buffer | undefined {
    this.plan(page)
    const repair = this.#repairs.get(nameOf(indexKey(page)))
    if (repair !== undefined) this.#continue(repair, Number.POSITIVE_INFINITY)
    return this.#repaired.get(nameOf(indexKey(page)))?.bytes
  }

  /**
   * Continues the first scheduled repair, if there is one.
   * @param readMax number of blocks and receipts to read before pausing
   * @returns whether that repair was completed
   */
  repairNext(readMax: number): boolean {
    const [repair] = this.#repairs.values()
    return repair !== undefined && this.#continue(repair, readMax)
  }

  #continue(repair: Repair, readMax: number): boolean {
    const { page, entries } = repair
    const name = nameOf(indexKey(page))
    this.#repairs.delete(name)
    const paged = this.#modules.paged()
    repair.next = nextHeight(paged, repair.next)
    for (let read = 0; repair.next <= page.last; repair.next = nextHeight(paged, repair.next + 1)) {
      const transactions = read < readMax ? this.#transactionsAt(repair.next) : undefined
      if (transactions === undefined) {
        // Move this repair to the back of the queue, because it may be waiting for a block from a peer.
        this.#repairs.set(name, repair)
        return false
      }
      for (const [index, id] of transactions.entries()) {
        if (prefixOf(id) >>> (32 - page.bits) === page.page) entries.add(id, repair.next, index)
      }
      read += 1 + transactions.length
    }
    this.#repaired.set(name, { page, bytes: entries.bytes })
    return true
  }

  /** Returns a block's transaction ids, or `undefined` if the block is damaged or missing. */
  #transactionsAt(height: Height): readonly Digest[] | undefined {
    try {
      const receipts = this.#modules.blocks.receipts(height)
      return receipts && transactionsOf(receipts)
    } catch (error) {
      if (error instanceof EtalonError) return undefined
      throw error
    }
  }
}
