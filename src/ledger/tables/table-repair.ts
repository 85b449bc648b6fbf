import { renameSync, rmSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { EtalonError } from '../../base/errors.ts'
import { MIB } from '../../base/units.ts'
import { syncFolderOf } from '../../platform/files.ts'
import { createPrivateFolder, writeNewSynced } from '../../platform/private-files.ts'
import type { HeightRanges } from '../../protocol/types/index.ts'
import { corrupt } from '../corrupt.ts'
import { ANY_BLOCK, type DamageMarks } from '../damage/marks.ts'
import { tableLink } from '../level/checkpoint.ts'
import type { LogHole } from '../level/damaged-logs.ts'
import { isMissing, linkOrCopy } from '../level/keep-file.ts'
import { KEPT_FOLDER, keptFilesOf, keptPath, namesIn } from './kept-files.ts'
import { CONTENTS_FOLDER, type DatabaseFolder, pathOf, type Table, tablesOf } from './table-list.ts'
import { type DamagedTable, findDamage, lossText, type TableLoss } from './table-loss.ts'

/**
 * Maximum total size of a database's table files whose checksums are verified at every startup, newest first.
 * @bound bytes. Beyond the limit: Older tables get only a size check, unless they are marked as damaged.
 */
const CHECKED_AT_START_BYTES_MAX = 32 * MIB

/**
 * Maximum number of damaged table files that a database keeps until their blocks are verified again.
 * @limit files. Beyond the limit: The replica replaces no further table, and does not start (`ledger/unavailable`).
 */
export const KEPT_TABLES_MAX = 256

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
 * - A table is replaced only after the file itself is kept, never a copy of what could be read from it, and after its
 *   damage marks are durable. A repair can therefore resume after a crash, and a read error that passes loses nothing.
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
   * Finds and replaces one database's damaged tables. Call it with the ledger's lock, before the database opens.
   * @throws EtalonError `ledger/corrupt` if state is lost, `ledger/unavailable` if it cannot be read or too many files
   * are kept. That table is left unchanged
   */
  async replaceTables(database: DatabaseFolder): Promise<void> {
    this.#keepReturned(database)
    let newerBytes = 0
    for (const table of tablesOf(this.#ledger, database)) {
      const isDue = newerBytes < CHECKED_AT_START_BYTES_MAX || this.#isSuspect(table)
      newerBytes += table.size
      const damage = isDue ? await findDamage(this.#ledger, table) : undefined
      if (damage === undefined) continue
      if (damage.losesState && !this.#options.isCopy) throw stateError(damage)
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

  /** Marks all blocks as suspect, durably. Call it before a log of the content database is replayed past a hole. */
  async noteHole({ log, why }: LogHole): Promise<void> {
    const loss = { name: `${CONTENTS_FOLDER}/${log}`, why, heights: ANY_BLOCK, losesState: false }
    this.#marks.mark(ANY_BLOCK, corrupt(lossText(loss)).message)
    await this.#marks.save()
    this.replaced.push(loss)
  }

  #isSuspect(table: Table): boolean {
    if (this.#options.checksAll || this.#marks.suspects(table.name)) return true
    return statSync(pathOf(this.#ledger, table), { throwIfNoEntry: false })?.size !== table.size
  }

  /**
   * Keeps the tables that LevelDB's repair has left out of the new manifest, which the next open would delete. The
   * repair moves the tables that it cannot read to the kept files by itself.
   */
  keepUnlisted(): void {
    for (const file of this.#unlisted(CONTENTS_FOLDER)) this.#keep(CONTENTS_FOLDER, file, undefined)
  }

  /** Keeps each table that was missing and has come back, if a compaction has dropped its replacement since. */
  #keepReturned(database: DatabaseFolder): void {
    for (const { table, heights } of keptFilesOf(this.#ledger, database).filter((file) => file.isMissing))
      if (this.#unlisted(database).includes(table)) this.#keep(database, table, heights)
  }

  #unlisted(database: DatabaseFolder): readonly string[] {
    const listed = new Set(tablesOf(this.#ledger, database).map(({ name }) => tableLink(basename(name))))
    return namesIn(join(this.#ledger, database)).filter((file) => {
      const link = tableLink(file)
      return link !== undefined && !listed.has(link)
    })
  }

  async #replace(table: Table, { name, why, heights, losesState, replacement }: DamagedTable): Promise<void> {
    const loss = { name, why, heights, losesState }
    if (!this.#options.isCopy) this.#refuseTooMany(table.database)
    this.#marks.mark(heights, corrupt(lossText(loss)).message)
    await this.#marks.save()
    const path = pathOf(this.#ledger, table)
    const staged = `${path}.new`
    rmSync(staged, { force: true })
    writeNewSynced(staged, replacement)
    try {
      if (this.#keep(table.database, basename(path), heights)) renameSync(staged, path)
      // A rename would overwrite the table if it was missing only for a moment.
      else linkOrCopy(staged, path)
    } finally {
      rmSync(staged, { force: true })
    }
    syncFolderOf(path)
    this.replaced.push(loss)
  }

  /** Adds a table to the kept files, durably. If it is missing, notes that instead, and returns false. */
  #keep(database: DatabaseFolder, file: string, heights: HeightRanges | undefined): boolean {
    const folder = join(this.#ledger, database, KEPT_FOLDER)
    createPrivateFolder(folder)
    syncFolderOf(folder)
    let isFound = true
    try {
      linkOrCopy(join(this.#ledger, database, file), keptPath(folder, file, heights))
    } catch (error) {
      if (!isMissing(error)) throw error
      isFound = false
      writeNewSynced(keptPath(folder, file.replace(/\w+$/, 'missing'), heights), '')
    }
    syncFolderOf(join(folder, file))
    return isFound
  }

  #refuseTooMany(database: DatabaseFolder): void {
    if (keptFilesOf(this.#ledger, database).filter((file) => !file.isMissing).length < KEPT_TABLES_MAX) return
    const folder = join(this.#ledger, database, KEPT_FOLDER)
    const message = `another table is damaged, but ${folder} already keeps the maximum of ${KEPT_TABLES_MAX} files`
    throw new EtalonError('ledger/unavailable', message, {
      remedy:
        'Check the disk. To start anyway, move those files to another folder. If blocks stay damaged, move them back, and the next start reads them.',
    })
  }
}

/** Returns the error for a table with state that cannot be used. After an I/O error, the state may well be intact. */
function stateError(damage: DamagedTable): EtalonError {
  if (!damage.isIoError) return corrupt(lossText(damage))
  return new EtalonError(
    'ledger/unavailable',
    `the disk cannot deliver ${damage.name}, which holds state: ${damage.why}`,
  )
}
