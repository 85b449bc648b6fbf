import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { corrupt } from '../corrupt.js'
import { ByteCursor } from '../tables/byte-cursor.js'
import { userKey } from '../tables/table-format.js'

export interface KeyBounds {
  readonly smallest: Buffer
  readonly largest: Buffer
}

/** A LevelDB database's list of table files, read without opening the database. */
export interface LevelManifest {
  /** Name of the manifest file. */
  readonly name: string
  readonly bytes: Buffer
  /** Sizes of the tables in use, by file name. A table is complete before it is listed, and never changes. */
  readonly tables: ReadonlyMap<string, number>
  readonly bounds: ReadonlyMap<string, KeyBounds>
}

/**
 * Layout of a LevelDB log file (see its doc/log_format.md). A record header holds a checksum (4 bytes), a length (2)
 * and a type (1).
 */
const LAYOUT = { block: 32 * 1024, header: 7, whole: 1, last: 4 } as const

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
const REMOVED_TABLE = 6
const ADDED_TABLE = 7

/**
 * Reads the manifest of a database that may be open in another process. Checksums are left to LevelDB.
 * @throws EtalonError `ledger/corrupt`, or an error of the file system
 */
export function readManifest(folder: string): LevelManifest {
  const name = readFileSync(join(folder, 'CURRENT'), 'utf8').trim()
  if (!/^MANIFEST-[0-9]+$/.test(name)) throw corrupt(`${join(folder, 'CURRENT')} does not name a manifest.`)
  const bytes = readFileSync(join(folder, name))
  const tables = new Map<string, number>()
  const bounds = new Map<string, KeyBounds>()
  for (const record of recordsOf(bytes)) {
    if (!applyEdit(record, tables, bounds)) throw corrupt(`${join(folder, name)} is not a LevelDB manifest.`)
  }
  return { name, bytes, tables, bounds }
}

/** Yields a LevelDB log's records. Like LevelDB, it skips an incomplete last record. */
function* recordsOf(log: Buffer): Generator<Buffer> {
  let parts: Buffer[] = []
  for (let at = 0; ; ) {
    const left = LAYOUT.block - (at % LAYOUT.block)
    if (left < LAYOUT.header) at += left
    const start = at + LAYOUT.header
    if (start > log.length) return
    const type = log[start - 1]
    at = start + log.readUInt16LE(at + 4)
    if (at > log.length) return
    parts.push(log.subarray(start, at))
    if (type !== LAYOUT.whole && type !== LAYOUT.last) continue
    yield Buffer.concat(parts)
    parts = []
  }
}

/**
 * Applies a manifest edit to the table list. Removals come first in an edit, so a table that only changes level stays
 * listed.
 * @returns `false` if the edit is malformed
 */
function applyEdit(edit: Buffer, tables: Map<string, number>, bounds: Map<string, KeyBounds>): boolean {
  const cursor = new ByteCursor(edit)
  while (cursor.left > 0) {
    const tag = cursor.varint()
    const fields = FIELDS[tag]
    if (fields === undefined) return false
    const keys: Buffer[] = []
    const [, number = 0, size = 0] = [...fields].map((kind) => {
      const value = cursor.varint()
      if (kind === 's') keys.push(userKey(cursor.take(value)))
      return value
    })
    const name = `${String(number).padStart(6, '0')}.ldb`
    const [smallest, largest] = keys
    if (tag === REMOVED_TABLE) {
      tables.delete(name)
      bounds.delete(name)
    } else if (tag === ADDED_TABLE && smallest !== undefined && largest !== undefined) {
      tables.set(name, size)
      bounds.set(name, { smallest, largest })
    }
  }
  return cursor.left === 0
}
