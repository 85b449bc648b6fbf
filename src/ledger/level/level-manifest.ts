import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDamage } from '../../base/damage.ts'
import { corrupt } from '../corrupt.ts'
import { ByteCursor } from '../tables/byte-cursor.ts'
import { userKey } from '../tables/table-format.ts'
import { isMissing } from './keep-file.ts'
import { readLog } from './log-records.ts'

export interface KeyBounds {
  readonly smallest: Buffer
  readonly largest: Buffer
}

/** A LevelDB database's list of table files, read without opening the database. */
export interface LevelManifest {
  /** Name of the manifest file. */
  readonly name: string
  readonly bytes: Buffer
  /** Length without a torn last record. */
  readonly intactLength: number
  /** Sizes of the tables in use, by file name. A table is complete before it is listed, and never changes. */
  readonly tables: ReadonlyMap<string, number>
  readonly bounds: ReadonlyMap<string, KeyBounds>
  /** Logs with lower numbers are obsolete, because their writes are in the tables. */
  readonly logNumber: number
  /** Sequence number of the last write before the manifest last changed. */
  readonly lastSequence: number
}

/** What the edits of a manifest have added up to so far. */
interface Version {
  readonly tables: Map<string, number>
  readonly bounds: Map<string, KeyBounds>
  logNumber: number
  lastSequence: number
}

/**
 * The field types of each tag in a `VersionEdit`, which is LevelDB's manifest record. `n` is a varint, and `s` a
 * length-prefixed string.
 */
const FIELDS: Readonly<Record<number, string>> = {
  1: 's',
  2: 'n',
  3: 'n',
  4: 'n',
  5: 'ns',
  6: 'nn',
  7: 'nnnss',
  9: 'n',
}
const LOG_NUMBER = 2
const LAST_SEQUENCE = 4
const REMOVED_TABLE = 6
const ADDED_TABLE = 7

/**
 * Reads the manifest of a database that may be open in another process. Like LevelDB, it ignores a torn last record.
 * @throws EtalonError `ledger/corrupt`, or an error of the file system
 */
export function readManifest(folder: string): LevelManifest {
  const name = readFileSync(join(folder, 'CURRENT'), 'utf8').trim()
  if (!/^MANIFEST-[0-9]+$/.test(name)) throw corrupt(`${join(folder, 'CURRENT')} does not name a manifest.`)
  const bytes = readFileSync(join(folder, name))
  const version: Version = { tables: new Map(), bounds: new Map(), logNumber: 0, lastSequence: 0 }
  const { before, after, badAt } = readLog(bytes)
  if (after.length > 0) throw corrupt(`${join(folder, name)} has a bad record at byte ${badAt}.`)
  for (const record of before) {
    if (!applyEdit(record, version)) throw corrupt(`${join(folder, name)} is not a LevelDB manifest.`)
  }
  return { name, bytes, intactLength: badAt ?? bytes.length, ...version }
}

/**
 * Like `readManifest`, but returns `undefined` if there is no database yet or its manifest is damaged, which
 * `openLevel` reports. A read error says nothing about the manifest, so it is thrown.
 */
export function usableManifest(folder: string): LevelManifest | undefined {
  try {
    return readManifest(folder)
  } catch (error) {
    if (isDamage(error) || isMissing(error)) return undefined
    throw error
  }
}

/**
 * Applies a manifest edit to the table list. Removals come first in an edit, so a table that only changes level stays
 * listed.
 * @returns `false` if the edit is malformed
 */
function applyEdit(edit: Buffer, version: Version): boolean {
  const { tables, bounds } = version
  const cursor = new ByteCursor(edit)
  while (cursor.left > 0) {
    const tag = cursor.varint()
    const fields = FIELDS[tag]
    if (fields === undefined) return false
    const keys: Buffer[] = []
    const [first = 0, number = 0, size = 0] = [...fields].map((kind) => {
      const value = cursor.varint()
      if (kind === 's') keys.push(userKey(cursor.take(value)))
      return value
    })
    const name = `${String(number).padStart(6, '0')}.ldb`
    const [smallest, largest] = keys
    if (tag === LOG_NUMBER) version.logNumber = first
    else if (tag === LAST_SEQUENCE) version.lastSequence = first
    else if (tag === REMOVED_TABLE) {
      tables.delete(name)
      bounds.delete(name)
    } else if (tag === ADDED_TABLE && smallest !== undefined && largest !== undefined) {
      tables.set(name, size)
      bounds.set(name, { smallest, largest })
    }
  }
  return cursor.left === 0
}
