import { readFileSync } from 'node:fs'
import { EtalonError } from '../../../base/errors.ts'
import { newerRelease, newerText, refuseNewer } from '../../../base/file-formats.ts'
import { fileText } from '../../../base/file-text.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { SCHEMA_VERSION, TABLE_NAMES, type TableName, tablesAfter } from './schema.ts'

export type FileFormat = 'parquet' | 'csv'

const FORMAT = 'etalon-tables-1'

/**
 * Describes the contents of an export folder. Any files for blocks above `to` are leftovers from an interrupted run.
 */
export interface Manifest {
  readonly format: typeof FORMAT
  readonly schemaVersion: number
  readonly network: string
  readonly fileFormat: FileFormat
  readonly from: Height
  /** Height of the last block in the folder, or `from - 1` while it has none. */
  readonly to: Height
  /** Hash of the block at `to`. Empty while there is none. */
  readonly hash: string
  /**
   * Set while a backfill is pending. The `LATER_TABLES` may lack rows or columns from this height on, and their counts in `tables`
   * may be too low.
   */
  readonly fillingFrom?: Height | undefined
  readonly tables: Readonly<Record<TableName, { readonly rows: number; readonly files: number }>>
}

export function emptyManifest(network: string, fileFormat: FileFormat, from: Height): Manifest {
  const tables = Object.fromEntries(TABLE_NAMES.map((name) => [name, { rows: 0, files: 0 }])) as Manifest['tables']
  return { format: FORMAT, schemaVersion: SCHEMA_VERSION, network, fileFormat, from, to: from - 1, hash: '', tables }
}

export const cannotContinue = (message: string): EtalonError => new EtalonError('export/cannot-continue', message)

/**
 * Reads a manifest. If it has an earlier schema version, it has no entries for the tables added since.
 * @throws EtalonError `export/cannot-continue`, `release/newer`
 */
export function readManifest(path: string): Manifest {
  const text = fileText(readFileSync(path))
  refuseNewer(newerText(text, path))
  const manifest = parsed(text)
  const { schemaVersion = 0 } = manifest ?? {}
  if (schemaVersion > SCHEMA_VERSION) throw newerRelease(`the schema of ${path}`, schemaVersion, SCHEMA_VERSION)
  if (manifest?.format !== FORMAT || !(schemaVersion >= 1) || !isWhole(manifest, tablesAfter(schemaVersion))) {
    throw cannotContinue(`${path} is not a manifest of tables with a schema version up to ${SCHEMA_VERSION}`)
  }
  return manifest
}

function parsed(text: string): Partial<Manifest> | undefined {
  try {
    return JSON.parse(text) as Partial<Manifest>
  } catch {
    return undefined
  }
}

function isWhole(manifest: Partial<Manifest>, lacking: readonly TableName[]): manifest is Manifest {
  const { network, fileFormat, hash, from, to, fillingFrom = 0, tables } = manifest
  const counts = TABLE_NAMES.filter((name) => !lacking.includes(name)).flatMap((name) => [
    tables?.[name]?.rows,
    tables?.[name]?.files,
  ])
  return (
    [network, fileFormat, hash].every((text) => typeof text === 'string') &&
    [from, to, fillingFrom, ...counts].every(Number.isSafeInteger)
  )
}
