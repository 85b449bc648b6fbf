import { isDamage } from '../../base/damage.ts'
import type { Damage, ScrubOptions, ScrubStep } from '../../protocol/ports.ts'
import {
  complement,
  type Height,
  type HeightRange,
  hasHeight,
  heightsFrom,
  LIMITS,
  nextHeight,
  union,
} from '../../protocol/types/index.ts'
import { missing } from '../blocks/block-store.ts'
import { asDamage } from '../corrupt.ts'
import { spaceRange } from '../keyspaces.ts'
import { freeze } from '../level/database.ts'
import type { Databases } from '../level/storage.ts'
import { filledProblem } from '../transactions/fill-index.ts'
import { RowCheck } from './row-check.ts'
import { type ScrubPosition, ScrubProgress } from './scrub-progress.ts'
import { type LiveLedger, verifyStoredBlock } from './stored-block.ts'

/** A scrub step ends early once it has read this many bytes of rows. */
const STEP_BYTES_MAX = 2 * 1024 * 1024
/** A scrub step pauses the repair of the transaction index once it has read this many blocks and receipts. */
const REPAIR_READS_MAX = 2_000
/** Maximum number of blocks marked as damaged that one step verifies again. */
const RECHECKED_BLOCKS_MAX = 64
/** Rows charged to a step's budget for each block: the header, plus a certificate or content row. */
const ROWS_PER_BLOCK = 2

interface Tally {
  rows: number
  bytes: number
  repaired: number
  readonly damage: Damage[]
}

const newTally = (): Tally => ({ rows: 0, bytes: 0, repaired: 0, damage: [] })

/**
 * Reads the whole ledger in small steps, to find damage while peers still have the data.
 *
 * Invariants:
 * - A block's damage mark is cleared only if it passes a full check, or the ledger does not hold that height.
 * - No iterator stays open between steps.
 */
export class Scrubber {
  readonly progress: ScrubProgress
  readonly #databases: Databases
  readonly #live: LiveLedger

  constructor(databases: Databases, live: LiveLedger) {
    this.#databases = databases
    this.#live = live
    this.progress = new ScrubProgress(databases.notes)
  }

  async step(rowsMax: number, { nowMs = 0, isQuick = false }: ScrubOptions): Promise<ScrubStep> {
    const tally = newTally()
    const { position } = this.progress
    let next: ScrubPosition | undefined
    if (position.phase === 'blocks') next = await this.#blocks(position, rowsMax, isQuick, tally)
    else if (position.phase === 'tables') next = await this.#table(position.after)
    else next = await this.#live.reading(this.#rows(position.after, rowsMax, tally))
    if (this.#databases.marks.stateDamage !== undefined) this.progress.stopSaving()
    this.progress.advance(next, Math.floor(nowMs))
    const index = this.#live.index()
    for (const height of index.unread.slice(0, 1))
      tally.damage.push({ height, detail: missing('content', height).message })
    const repaired = tally.repaired + Number(index.repair(REPAIR_READS_MAX))
    const failedSaves = this.#databases.notes.takeFailures()
    return { rows: tally.rows, wrapped: next === undefined, damage: tally.damage, repaired, failedSaves }
  }

  /**
   * Re-verifies the blocks in a range that are marked as damaged, lowest first, until one step's limits are reached.
   * Returns the next marked height, or `Infinity` if there is none.
   */
  async recheck({ from, to }: HeightRange): Promise<Height> {
    const { marks } = this.#databases
    this.dropNeedlessMarks()
    const tally = newTally()
    let height = nextHeight(marks.blocks, from)
    for (let count = 0; count < RECHECKED_BLOCKS_MAX && tally.bytes <= STEP_BYTES_MAX; count++) {
      if (height === Infinity || height > to) break
      await this.#block(height, false, tally)
      height = nextHeight(marks.blocks, height + 1)
    }
    return height
  }

  /** Verifies one block, and sets or clears its damage mark accordingly. */
  verify(height: Height): Promise<void> {
    return this.#block(height, false, newTally())
  }

  /** Verifies the blocks just below `height`, because their finality may depend on the certificate at `height`. */
  async verifyBelow(height: Height): Promise<void> {
    for (let below = Math.max(1, height - LIMITS.windowMax); below < height; below++)
      await this.#block(below, true, newTally())
  }

  /** Returns the damage found since the last call, after looking for its cause in LevelDB's tables. */
  async takeDamage(): Promise<readonly Damage[]> {
    const { kept, marks, tables } = this.#databases
    const found = marks.takeFindings()
    const heights = union(
      found.flatMap(({ height }) => (height === undefined ? [] : heightsFrom(height, height))),
      [],
    )
    // Ignore errors. If a table file cannot be opened now, the regular scrub checks it later.
    if (heights.length > 0) await tables?.checkBlocks(heights).catch(() => undefined)
    this.dropNeedlessMarks()
    await marks.trySave()
    kept?.release()
    return [...found, ...marks.takeFindings()]
  }

  /**
   * Clears the marks for heights that the ledger does not hold. A damaged table marks its whole key range, which can
   * include such heights.
   */
  dropNeedlessMarks(): void {
    const { extent, tip } = this.#live.chain()
    this.#databases.marks.clear(union(complement(extent.headers), heightsFrom(tip.header.height + 1)))
  }

  /** Checks the next index and state rows, reading from one consistent snapshot. */
  async #rows(after: string, rowsMax: number, tally: Tally): Promise<ScrubPosition> {
    const snapshot = freeze(this.#databases.main)
    const gt = after === '' ? spaceRange('index').gte : Buffer.from(after, 'hex')
    // Scan the index first and separately, because damage to it is not fatal.
    const isIndex = gt.compare(spaceRange('index').lt) < 0
    const lt = isIndex ? spaceRange('index').lt : spaceRange('fillIndex').gte
    let last: Buffer | undefined
    try {
      const check = new RowCheck(this.#databases, snapshot, this.#live, tally.damage)
      for await (const [key, value] of snapshot.iterator({ gt, lt, limit: rowsMax })) {
        check.row(key, value)
        last = key
        tally.rows += 1
        tally.bytes += value.length
        if (tally.bytes > STEP_BYTES_MAX) break
      }
    } catch (cause) {
      const error = asDamage(cause)
      if (!isDamage(error)) throw error
      if (!isIndex) this.#databases.marks.markState(error.message)
      tally.damage.push({ detail: error.message, isIndex })
      last = undefined
    } finally {
      await snapshot.close()
    }
    if (isIndex) last ??= lt
    if (last !== undefined) return { phase: 'rows', after: last.toString('hex') }
    return { phase: 'blocks', next: 0, last: this.#live.chain().tip.header.height }
  }

  async #blocks(
    { next, last }: { readonly next: Height; readonly last: Height },
    rowsMax: number,
    isQuick: boolean,
    tally: Tally,
  ): Promise<ScrubPosition | undefined> {
    const end = Math.min(last, this.#live.chain().tip.header.height)
    for (let height = next; height <= end; height = nextHeight(this.#live.chain().extent.headers, height + 1)) {
      if (tally.rows >= rowsMax || tally.bytes > STEP_BYTES_MAX) return { phase: 'blocks', next: height, last }
      await this.#block(height, isQuick, tally)
    }
    return this.#databases.tables && { phase: 'tables', after: '' }
  }

  async #table(after: string): Promise<ScrubPosition | undefined> {
    const name = await this.#databases.tables?.checkNext(after)
    return name === undefined ? undefined : { phase: 'tables', after: name }
  }

  async #block(height: Height, isQuick: boolean, tally: Tally): Promise<void> {
    const { marks } = this.#databases
    if (height > 0 && !hasHeight(this.#live.chain().extent.headers, height)) return
    tally.rows += ROWS_PER_BLOCK
    const isMarked = marks.has(height)
    try {
      const { bodyBytes, transactions } = verifyStoredBlock(this.#live, height, isQuick && !isMarked)
      tally.bytes += bodyBytes
      if (isMarked) this.#live.index().repaired(height, transactions ?? [])
      if (transactions !== undefined) await this.#checkIndex(height, transactions, tally)
      if (isMarked) marks.clear(heightsFrom(height, height))
    } catch (error) {
      if (!isDamage(error)) throw error
      marks.markBlock(height, error.message)
      tally.damage.push({ height, detail: error.message })
    }
  }

  async #checkIndex(height: Height, transactions: readonly string[], tally: Tally): Promise<void> {
    const { chain, index, reader, rewrite } = this.#live
    const isFilled = hasHeight(chain().extent.filled, height)
    const detail = isFilled ? filledProblem(reader(), height, transactions) : index().blockProblem(height, transactions)
    if (detail === undefined) return
    tally.damage.push({ detail, isIndex: true })
    const block = isFilled ? chain().whole(height) : undefined
    if (block === undefined) return
    await rewrite(height, block)
    tally.repaired += 1
  }
}
