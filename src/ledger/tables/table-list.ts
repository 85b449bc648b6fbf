import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { tableLink } from '../level/checkpoint.ts'
import { type KeyBounds, usableManifest } from '../level/level-manifest.ts'

/** Name of the subfolder of the main database that holds the content database. */
export const CONTENTS_FOLDER = 'contents'

/** The folder of one of a ledger's databases, relative to the ledger's. */
export type DatabaseFolder = '' | typeof CONTENTS_FOLDER

export interface Table extends KeyBounds {
  readonly size: number
  readonly database: DatabaseFolder
  /** Its path inside the ledger, such as `contents/000005.ldb`. */
  readonly name: string
}

/**
 * Lists the tables that a database uses, the newest first, or none if it has no usable manifest. It needs no lock.
 * @throws Error if the disk cannot deliver the manifest
 */
export function tablesOf(ledger: string, database: DatabaseFolder): readonly Table[] {
  const manifest = usableManifest(join(ledger, database))
  if (manifest === undefined) return []
  const prefix = database === '' ? '' : `${database}/`
  return [...manifest.tables]
    .map(([file, size]) => ({ ...(manifest.bounds.get(file) as KeyBounds), size, database, name: prefix + file }))
    .reverse()
}

export const allTables = (ledger: string): readonly Table[] => [
  ...tablesOf(ledger, ''),
  ...tablesOf(ledger, CONTENTS_FOLDER),
]

/** Returns a table's file path, allowing for the `.sst` extension used in linked copies. */
export function pathOf(ledger: string, { name, database }: Table): string {
  const link = join(ledger, database, tableLink(name.slice(name.indexOf('/') + 1)) ?? name)
  return existsSync(link) ? link : join(ledger, name)
}
