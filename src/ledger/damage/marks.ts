import { assert } from '../../base/assert.ts'
import { isDamage } from '../../base/damage.ts'
import { EtalonError } from '../../base/errors.ts'
import { SerialQueue } from '../../base/serial-queue.ts'
import type { Damage } from '../../protocol/ports.ts'
import {
  areHeightRanges,
  difference,
  type Height,
  type HeightRanges,
  hasHeight,
  heightsFrom,
  intersection,
  union,
} from '../../protocol/types/index.ts'
import { DAMAGE_NOTE, type Notes } from './notes.ts'

/**
 * Maximum number of separate ranges of blocks that are marked as damaged.
 * @bound ranges. Beyond the limit: The highest ones are merged. Their intact blocks stay readable.
 */
const MARKED_RANGES_MAX = 1_000
/** Once this many findings are queued for the log, further damaged blocks are still marked, but not logged. */
const FINDINGS_MAX = 100

/** Placeholder for a damaged table whose name LevelDB did not report. */
export const ANY_TABLE = '*'
/** An upper bound on all heights, used when the ledger is not open yet and its tip is unknown. */
export const HIGHEST = 2 ** 52
export const ANY_BLOCK = heightsFrom(1, HIGHEST)

/**
 * Durably records which blocks and table files are damaged, so that they can be repaired (rule H5).
 *
 * Invariants:
 * - A mark never deletes data or hides it from readers.
 * - There are at most `MARKED_RANGES_MAX` ranges. Merging them may mark intact blocks, but never unmarks a damaged one.
 * - Once state damage is found, it stays set until the ledger is reopened.
 */
export class DamageMarks {
  readonly #notes: Notes
  #blocks: HeightRanges
  readonly #tables: Set<string>
  #stateDamage: string | undefined
  readonly #findings: Damage[] = []
  #isSaved = true
  readonly #writes = new SerialQueue()

  constructor(notes: Notes) {
    this.#notes = notes
    const { blocks, tables } = notes.read(DAMAGE_NOTE)
    this.#blocks = Array.isArray(blocks) && blocks.every(Boolean) && areHeightRanges(blocks) ? blocks : []
    this.#tables = new Set(Array.isArray(tables) ? tables.map(String) : [])
  }

  get blocks(): HeightRanges {
    return this.#blocks
  }

  /** Description of the first state damage that was found since the ledger was opened, if any. */
  get stateDamage(): string | undefined {
    return this.#stateDamage
  }

  has(height: Height): boolean {
    return hasHeight(this.#blocks, height)
  }

  suspects(table: string): boolean {
    return this.#tables.has(table) || this.#tables.has(ANY_TABLE)
  }

  /** Runs a read of a block's rows, and marks the block if they are damaged. */
  readingBlock<T>(height: Height, read: () => T): T {
    try {
      return read()
    } catch (error) {
      if (isDamage(error)) this.markBlock(height, error.message)
      throw error
    }
  }

  /**
   * Runs an index read. If the index row is damaged, it marks all of `blocks`, because there is no way to tell which
   * block the row belongs to. Re-verifying those blocks rebuilds the row.
   */
  readingIndex<T>(blocks: HeightRanges, read: () => T): T {
    try {
      return read()
    } catch (error) {
      if (isDamage(error)) this.mark(blocks, error.message)
      throw error
    }
  }

  readingState<T>(read: () => T): T {
    try {
      return read()
    } catch (error) {
      throw this.stateReadFailed(error)
    }
  }

  /** @throws EtalonError `ledger/state-damaged` once damage to the state was found */
  refuseDamagedState(): void {
    if (this.#stateDamage !== undefined) throw new EtalonError('ledger/state-damaged', this.#stateDamage)
  }

  /** Marks the state as damaged if a read error indicates damage. Returns the same error, for the caller to throw. */
  stateReadFailed(error: unknown): unknown {
    if (isDamage(error)) this.markState(error.message)
    return error
  }

  /**
   * Marks a block as damaged. Damage to the genesis header is treated as state damage, because no peer serves that
   * header.
   */
  markBlock(height: Height, detail: string): void {
    if (height === 0) this.markState(detail)
    else if (!this.has(height)) this.mark(heightsFrom(height, height), detail)
  }

  mark(heights: HeightRanges, detail: string): void {
    assert(areHeightRanges(heights), 'marked heights must be finite and ascending')
    const [added] = difference(heights, this.#blocks)
    if (added === undefined) return
    this.#setBlocks(union(this.#blocks, heights))
    this.#report({ detail, height: added.from })
    void this.trySave()
  }

  markTable(table: string, detail: string): void {
    this.#tables.add(table)
    this.#isSaved = false
    this.#findings.push({ detail, table })
    void this.trySave()
  }

  markState(detail: string): void {
    if (this.#stateDamage === undefined) this.#findings.push({ detail })
    this.#stateDamage ??= detail
  }

  clear(heights: HeightRanges): void {
    if (intersection(this.#blocks, heights).length > 0) this.#setBlocks(difference(this.#blocks, heights))
  }

  /** Clears the marks on all table files. Call it once the suspect tables are verified or replaced. */
  clearTables(): void {
    if (this.#tables.size > 0) this.#isSaved = false
    this.#tables.clear()
  }

  /** Returns the damage that was found since the last call. */
  takeFindings(): readonly Damage[] {
    return this.#findings.splice(0)
  }

  /**
   * Resolves once all changes so far are durable. Changes made during a write are batched into the next one.
   * @throws Error if the write fails
   */
  save(): Promise<void> {
    return this.#writes.run(async () => {
      try {
        await this.#write()
      } catch (error) {
        this.#isSaved = false
        throw error
      }
    })
  }

  /** Like `save`, but ignores errors such as a full disk. The marks then stay in memory, and the next call retries. */
  trySave(): Promise<void> {
    return this.save().catch(() => undefined)
  }

  async #write(): Promise<void> {
    if (this.#isSaved) return
    this.#isSaved = true
    const isEmpty = this.#blocks.length + this.#tables.size === 0
    await this.#notes.write(DAMAGE_NOTE, isEmpty ? undefined : { blocks: this.#blocks, tables: [...this.#tables] })
  }

  #report(damage: Damage): void {
    if (this.#findings.length < FINDINGS_MAX) this.#findings.push(damage)
  }

  #setBlocks(blocks: HeightRanges): void {
    this.#blocks = union(blocks, heightsFrom(blocks[MARKED_RANGES_MAX - 1]?.from ?? Infinity, blocks.at(-1)?.to ?? 0))
    this.#isSaved = false
  }
}
