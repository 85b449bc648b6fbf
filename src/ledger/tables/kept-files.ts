import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { type HeightRanges, heightsFrom } from '../../protocol/types/index.ts'
import { isMissing } from '../level/keep-file.ts'
import type { DatabaseFolder } from './table-list.ts'

/**
 * The subfolder of a database that keeps the originals of replaced tables. LevelDB's repair moves the tables that it
 * cannot read there too.
 */
export const KEPT_FOLDER = 'lost'
/** Release 0.8.0 leaves its originals in the second folder if it crashes during a repair. */
export const KEPT_FOLDERS = [KEPT_FOLDER, 'damaged-tables']

/**
 * The name of a kept file, such as `1-37.0.000005.ldb`: the blocks that may depend on it, a number that makes the name
 * unique, and the table's own name. An empty file that ends in `.missing` stands for a table that could not be found.
 */
const KEPT_NAME = /^(?:([0-9]+)-([0-9]+)\.)?(?:[0-9]+[.-])?([0-9]+)\.(ldb|sst|missing)$/

export interface KeptFile {
  readonly database: DatabaseFolder
  /** Its path inside the ledger. */
  readonly name: string
  /** File name of the table that it was. */
  readonly table: string
  /** The blocks that may depend on it, if its name says so. */
  readonly heights: HeightRanges | undefined
  readonly isMissing: boolean
}

export const isKeptName = (name: string): boolean => KEPT_NAME.test(name)

/** Lists a database's kept files. It needs no lock. */
export function keptFilesOf(ledger: string, database: DatabaseFolder): readonly KeptFile[] {
  return KEPT_FOLDERS.flatMap((folder) =>
    namesIn(join(ledger, database, folder)).flatMap((file) => {
      const [, from, to, number, extension] = KEPT_NAME.exec(file) ?? []
      if (number === undefined) return []
      return {
        database,
        name: [database, folder, file].filter((part) => part !== '').join('/'),
        table: `${number}.ldb`,
        heights: from === undefined ? undefined : heightsFrom(Math.max(1, Number(from)), Number(to)),
        isMissing: extension === 'missing',
      }
    }),
  )
}

/** Returns an unused path for keeping a table. Separate ranges of blocks are recorded as one that covers them all. */
export function keptPath(folder: string, table: string, heights: HeightRanges | undefined): string {
  const range = heights === undefined ? '' : `${heights[0]?.from ?? 0}-${heights.at(-1)?.to ?? 0}.`
  const taken = namesIn(folder)
  let count = 0
  while (taken.includes(`${range}${count}.${table}`)) count += 1
  return join(folder, `${range}${count}.${table}`)
}

export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder)
  } catch (error) {
    if (isMissing(error)) return []
    throw error
  }
}
