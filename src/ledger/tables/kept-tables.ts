import { rmdirSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Logger } from '../../protocol/ports.ts'
import { type HeightRanges, hasHeight, heightsFrom, intersection } from '../../protocol/types/index.ts'
import { ANY_BLOCK, type DamageMarks } from '../damage/marks.ts'
import { describeKey } from '../keyspaces.ts'
import type { BothDatabases } from '../level/database.ts'
import { readTable } from './inspect-table.ts'
import { type KeptFile, keptFilesOf } from './kept-files.ts'
import { restoreRows } from './restore-rows.ts'
import { salvageTable } from './salvage-rows.ts'
import type { Entry } from './table-format.ts'
import { CONTENTS_FOLDER } from './table-list.ts'

interface Reading {
  readonly rows: readonly Entry[]
  /** Why the file may hold more rows than these. */
  readonly problem: string | undefined
}

/**
 * Recovers blocks from the files that repairs have kept, and deletes each file once it is no longer needed (ADR 23).
 *
 * Invariant: a file is deleted only after each block that may depend on it was marked, and has lost that mark by being
 * verified or pruned. Every start sets these marks again, so a lost damage note releases nothing.
 */
export class KeptTables {
  readonly #ledger: string
  readonly #marks: DamageMarks
  readonly #logger: Logger | undefined
  /** The blocks that may depend on each file, by its path inside the ledger. */
  readonly #kept = new Map<string, HeightRanges>()

  constructor(ledger: string, marks: DamageMarks, logger?: Logger) {
    this.#ledger = ledger
    this.#marks = marks
    this.#logger = logger
  }

  /** Reads every kept file again, and copies the rows that the open databases lack. */
  async recover(databases: BothDatabases): Promise<void> {
    for (const file of [...keptFilesOf(this.#ledger, ''), ...keptFilesOf(this.#ledger, CONTENTS_FOLDER)]) {
      const { rows, problem } = await this.#read(file)
      const heights = file.heights ?? (problem === undefined ? spanOf(rows) : ANY_BLOCK)
      this.#marks.mark(heights, `not verified since the file ${file.name} was kept`)
      const wanted = rows.filter((row) => hasHeight(heights, heightOf(row)))
      const recovered = await restoreRows(databases, file.database === '' ? 'main' : 'contents', wanted)
      this.#kept.set(file.name, heights)
      this.#logger?.warn(
        { file: file.name, recovered, problem },
        'table file kept until its blocks are verified or pruned; each start reads it again',
      )
    }
  }

  /** Deletes the files whose blocks have no damage marks left. */
  release(): void {
    for (const [name, heights] of this.#kept) {
      if (intersection(heights, this.#marks.blocks).length > 0) continue
      this.#kept.delete(name)
      const path = join(this.#ledger, name)
      try {
        rmSync(path, { force: true })
        this.#logger?.info({ file: name }, 'kept table file deleted, because its blocks are verified or pruned')
        rmdirSync(dirname(path))
      } catch {
        // The folder has other files, or the disk failed. A file that stays is released again after the next start.
      }
    }
  }

  async #read({ name, isMissing }: KeptFile): Promise<Reading> {
    if (isMissing) return { rows: [], problem: 'the table is missing' }
    const path = join(this.#ledger, name)
    try {
      const { bytes, problem } = await readTable(path, statSync(path).size)
      const { rows, isWhole } = salvageTable(bytes)
      return { rows, problem: problem ?? (isWhole ? undefined : 'it is partly damaged') }
    } catch (error) {
      // The ledger works without this file, so no error in reading it prevents a start.
      return { rows: [], problem: String(error) }
    }
  }
}

const heightOf = ({ key }: Entry): number => describeKey(key).height ?? 0

function spanOf(rows: readonly Entry[]): HeightRanges {
  const heights = rows.map(heightOf).sort((a, b) => a - b)
  return heightsFrom(Math.max(1, heights[0] ?? 1), heights.at(-1) ?? 0)
}
