import { statSync } from 'node:fs'
import { isOwnFile } from '../../platform/private-files.ts'
import type { HeightRanges } from '../../protocol/types/index.ts'
import { DamageMarks } from '../damage/marks.ts'
import { notesIn } from '../damage/notes.ts'
import { orUnavailable } from '../level/open-database.ts'
import { allTables, pathOf } from './table-list.ts'
import { findDamage } from './table-loss.ts'

/**
 * The result of searching the table files for the cause of a crash. LevelDB maps its tables into memory, so a page that
 * the disk cannot deliver ends the process with SIGBUS, which Node cannot handle. A damaged page can also fail one of
 * LevelDB's assertions.
 */
export interface TableCheck {
  /** The first table that cannot be read and cannot be replaced, because it holds state. */
  readonly unreadable?: { readonly path: string; readonly why: string }
  /** False if the time limit or an unreadable table left some tables unchecked. */
  readonly isComplete: boolean
}

/**
 * Verifies the tables of a ledger, and marks the damaged ones for replacement. It reads the main database and then the
 * content database, each from its newest table, and stops at an unreadable table that holds state. It needs no lock.
 * @param msMax time limit, after which only truncated tables and `suspect` are read
 * @param suspect path of a table to read regardless of the time limit
 * @throws EtalonError `ledger/unavailable`
 */
export function checkTables(ledger: string, msMax: number, suspect?: string): Promise<TableCheck> {
  return orUnavailable(ledger, () => checkEach(ledger, msMax, suspect))
}

async function checkEach(ledger: string, msMax: number, suspect?: string): Promise<TableCheck> {
  const deadline = performance.now() + msMax
  let isComplete = true
  for (const table of allTables(ledger)) {
    const path = pathOf(ledger, table)
    const size = statSync(path, { throwIfNoEntry: false })?.size
    // Skip a missing table. A running replica may have deleted it, and otherwise the next startup handles it.
    if (size === undefined) continue
    const isDue = path === suspect || size < table.size || performance.now() < deadline
    isComplete &&= isDue
    // Ignore errors such as missing permissions or too many open files. Opening the ledger reports those.
    const damage = isDue ? await findDamage(ledger, table).catch(() => undefined) : undefined
    if (damage === undefined || statSync(path, { throwIfNoEntry: false }) === undefined) continue
    if (damage.isUnreadable && damage.losesState) return { unreadable: { path, why: damage.why }, isComplete: false }
    await markDamage(ledger, [], [table.name])
  }
  return { isComplete }
}

/**
 * Marks damage in the ledger of a stopped replica, so that the next startup repairs it. Nothing is marked if the folder
 * is read-only or belongs to another user.
 */
export async function markDamage(ledger: string, blocks: HeightRanges, tables: readonly string[]): Promise<void> {
  // Write only as the ledger's owner, because the replica could not read a file created by another user.
  if (!isOwnFile(ledger)) return
  const marks = new DamageMarks(notesIn(ledger))
  const detail = 'found while the replica was stopped'
  marks.mark(blocks, detail)
  for (const table of tables) marks.markTable(table, detail)
  await marks.trySave()
}

export const markedBlocks = (ledger: string): HeightRanges => new DamageMarks(notesIn(ledger)).blocks
