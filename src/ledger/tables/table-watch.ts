import type { HeightRanges } from '../../protocol/types/index.ts'
import { corrupt } from '../corrupt.ts'
import type { DamageMarks } from '../damage/marks.ts'
import { heightKey } from '../keyspaces.ts'
import { BLOCK_SPACES } from './salvage-rows.ts'
import { allTables, type Table, tablesOf } from './table-list.ts'
import { findDamage, lossText } from './table-loss.ts'

/**
 * Number of consecutive scrub attempts, a minute apart, in which a table with state may fail with an I/O error.
 * @bound attempts. Beyond the limit: `ledger/state-damaged`
 */
const STATE_READ_FAILURES_MAX = 5

/**
 * Verifies an open ledger's table files, and marks damaged ones for replacement at the next startup.
 *
 * Invariant: it never modifies a table, and marks one only if the manifest still lists it.
 */
export class TableWatch {
  readonly #ledger: string
  readonly #marks: DamageMarks
  /** The tables that the current pass has yet to read, descending by name. */
  #unread: Table[] | undefined
  /** Number of attempts at the next of these tables. */
  #attempts = 0

  constructor(ledger: string, marks: DamageMarks) {
    this.#ledger = ledger
    this.#marks = marks
  }

  /**
   * Verifies the next table in name order after `after`. Returns its name, or `undefined` at the end of a pass.
   * @throws Error if the table cannot be read now. The next call tries it again
   */
  async checkNext(after: string): Promise<string | undefined> {
    this.#unread ??= allTables(this.#ledger)
      .filter(({ name }) => name > after)
      .sort((a, b) => (a.name < b.name ? 1 : -1))
    const table = this.#unread.at(-1)
    this.#attempts += 1
    const ioError = table && (await this.#check(table, this.#attempts <= STATE_READ_FAILURES_MAX))
    if (ioError !== undefined) throw new Error(ioError)
    this.#attempts = 0
    if (this.#unread.pop() === undefined) this.#unread = undefined
    return table?.name
  }

  /** Verifies the tables that may hold rows of these blocks. */
  async checkBlocks(heights: HeightRanges): Promise<void> {
    const keys = heights.flatMap(({ from, to }) =>
      BLOCK_SPACES.map((space) => ({ first: heightKey(space, from), last: heightKey(space, to) })),
    )
    for (const table of allTables(this.#ledger)) {
      if (keys.some(({ first, last }) => first.compare(table.largest) <= 0 && last.compare(table.smallest) >= 0))
        await this.#check(table, true)
    }
  }

  /**
   * @param mayPass returns an I/O error in a table with state instead of marking the table, which halts the replica
   */
  async #check(table: Table, mayPass: boolean): Promise<string | undefined> {
    if (this.#marks.suspects(table.name)) return undefined
    const loss = await findDamage(this.#ledger, table)
    // Skip an intact table, and one that a compaction has deleted in the meantime.
    if (loss === undefined || !tablesOf(this.#ledger, table.database).some(({ name }) => name === table.name))
      return undefined
    if (mayPass && loss.isIoError && loss.losesState) return `${table.name}: ${loss.why}`
    const { message } = corrupt(lossText(loss))
    this.#marks.markTable(table.name, message)
    if (loss.losesState) this.#marks.markState(message)
    else this.#marks.mark(loss.heights, message)
    return undefined
  }
}
