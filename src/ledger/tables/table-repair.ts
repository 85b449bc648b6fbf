import { existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { MIB } from '../../base/units.js'
import { syncFolderOf } from '../../platform/files.js'
import { createPrivateFolder } from '../../platform/private-files.js'
import { replaceFile } from '../../platform/replace-file.js'
import { corrupt } from '../corrupt.js'
import { ANY_BLOCK, type DamageMarks } from '../damage/marks.js'
import type { BothDatabases } from '../level/database.js'
import { inspectTable } from './inspect-table.js'
import { restoreRows } from './restore-rows.js'
import { salvageRows } from './salvage-rows.js'
import { CONTENTS_FOLDER, type DatabaseFolder, pathOf, type Table, tablesOf } from './table-list.js'
import { type DamagedTable, findDamage, lossText, type TableLoss } from './table-loss.js'

/**
 * Maximum total size of a database's table files whose checksums are verified at every startup, newest first.
 * @limit bytes. Beyond the limit: Older tables get only a size check, unless they are marked as damaged.
 */
const CHECKED_AT_START_BYTES_MAX = 32 * MIB

/** Folder that keeps the originals of replaced tables until their intact rows have been copied. */
export const ORIGINALS_FOLDER = 'damaged-tables'

export interface TableRepairOptions {
  /** Verifies the checksums of all tables. */
  readonly checksAll: boolean
  /**
   * Whether the ledger is a temporary copy. If so, damaged pages that hold state are dropped too, which would be unsafe
   * in the original.
   */
  readonly isCopy: boolean
}

/**
 * Replaces a ledger's damaged table files before it opens (ADR 23). A compaction that hit one would make all later
 * writes fail.
 *
 * Invariants:
 * - A table is replaced only after its original and its damage marks are durable, so a repair can resume after a crash.
 * - A table with damaged state is replaced only in a temporary copy.
 */
export class TableRepair {
  readonly replaced: TableLoss[] = []
  readonly #ledger: string
  readonly #marks: DamageMarks
  readonly #options: TableRepairOptions

  constructor(ledger: string, marks: DamageMarks, options: TableRepairOptions) {
    this.#ledger = ledger
    this.#marks = marks
    this.#options = options
  }

  /**
   * Finds and replaces one database's damaged tables. Call it before the database opens.
   * @param beforeChange throws if another process has the database open
   * @throws EtalonError `ledger/corrupt` if state is lost. That table is left unchanged
   */
  async replaceTables(database: DatabaseFolder, beforeChange?: () => Promise<void>): Promise<void> {
    let newerBytes = 0
    for (const table of tablesOf(this.#ledger, database)) {
      const isDue = newerBytes < CHECKED_AT_START_BYTES_MAX || this.#isSuspect(table)
      newerBytes += table.size
      const damage = isDue ? await findDamage(this.#ledger, table) : undefined
      if (damage === undefined) continue
      await beforeChange?.()
      if (damage.losesState && !this.#options.isCopy) throw corrupt(lossText(damage))
      await this.#replace(table, damage)
    }
  }

  /**
   * Marks all blocks as suspect. Call it before LevelDB rebuilds the content database's manifest, which may drop any
   * table.
   */
  async noteRebuilt({ message }: Error): Promise<void> {
    this.#marks.mark(ANY_BLOCK, message)
    await this.#marks.trySave()
    this.replaced.push({
      name: `${CONTENTS_FOLDER}/MANIFEST`,
      why: 'LevelDB cannot read it',
      heights: ANY_BLOCK,
      losesState: false,
    })
  }

  #isSuspect(table: Table): boolean {
    if (this.#options.checksAll || this.#marks.suspects(table.name)) return true
    return statSync(pathOf(this.#ledger, table), { throwIfNoEntry: false })?.size !== table.size
  }

  async #replace(table: Table, { name, why, heights, losesState, original, replacement }: DamagedTable): Promise<void> {
    const loss = { name, why, heights, losesState }
    const originals = join(this.#ledger, table.database, ORIGINALS_FOLDER)
    createPrivateFolder(originals)
    syncFolderOf(originals)
    // Use a unique name, because a crash may have left an earlier original of the same table.
    replaceFile(join(originals, `${readdirSync(originals).length}-${basename(name)}`), original)
    this.#marks.mark(heights, corrupt(lossText(loss)).message)
    await this.#marks.save()
    replaceFile(pathOf(this.#ledger, table), replacement)
    this.replaced.push(loss)
  }

  /** Copies the intact rows of the dropped pages into the open databases, and then deletes the originals. */
  async restoreRows(databases: BothDatabases): Promise<void> {
    for (const database of ['', CONTENTS_FOLDER]) {
      const originals = join(this.#ledger, database, ORIGINALS_FOLDER)
      if (!existsSync(originals)) continue
      for (const file of readdirSync(originals).filter((name) => name.endsWith('.ldb'))) {
        const { lost = [] } = (await inspectTable(readFileSync(join(originals, file)))) ?? {}
        const rows = lost.flatMap(({ bytes }) => [...salvageRows(bytes)])
        await restoreRows(databases, database === '' ? 'main' : 'contents', rows)
      }
      rmSync(originals, { recursive: true })
    }
  }
}
