import { createReadStream, statSync } from 'node:fs'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import { readManifest } from './level-manifest.js'
import { CONTENTS_FOLDER } from './storage.js'

/**
 * LevelDB maps its tables into memory. If the disk cannot deliver a page, the system ends the process with SIGBUS, which
 * Node cannot handle. An ordinary read of the same file returns an error instead.
 */

const READ_CHUNK_BYTES = 1024 * 1024
/** Errors that say nothing about the disk. LevelDB reports them itself. */
const NOT_OF_THE_DISK = ['ENOENT', 'EACCES', 'EPERM', 'EMFILE', 'ENFILE']

export interface TableCheck {
  /** The first table that cannot be read, and why. */
  readonly unreadable?: { readonly path: string; readonly why: string }
  /** Whether every table was read. */
  readonly isComplete: boolean
}

/**
 * Reads the tables of a ledger without mapping them, the newest first. It needs no lock and changes nothing.
 * @param msMax time after which no further table is read; all sizes are checked nevertheless
 * @param suspect path of a table to read first
 */
export async function checkTables(ledger: string, msMax: number, suspect?: string): Promise<TableCheck> {
  const deadline = performance.now() + msMax
  const tables = [ledger, join(ledger, CONTENTS_FOLDER)].flatMap(tablesIn)
  const failed = (path: string, why: string): TableCheck => ({ unreadable: { path, why }, isComplete: false })
  for (const { path, size } of tables) {
    const why = await problemOf(async () => {
      const found = statSync(path).size
      if (found < size) throw new Error(`it has only ${found} of its ${size} bytes`)
    })
    if (why !== undefined) return failed(path, why)
  }
  const paths = tables.map(({ path }) => path)
  for (const path of new Set([...paths.filter((path) => path === suspect), ...paths])) {
    if (path !== suspect && performance.now() >= deadline) return { isComplete: false }
    const why = await problemOf(() => finished(createReadStream(path, { highWaterMark: READ_CHUNK_BYTES }).resume()))
    if (why !== undefined) return failed(path, why)
  }
  return { isComplete: true }
}

function tablesIn(folder: string): readonly { readonly path: string; readonly size: number }[] {
  try {
    return [...readManifest(folder).tables].map(([name, size]) => ({ path: join(folder, name), size })).reverse()
  } catch {
    // There is no ledger yet, or LevelDB reports the damage: it does not map its manifest.
    return []
  }
}

async function problemOf(read: () => Promise<void>): Promise<string | undefined> {
  try {
    await read()
    return undefined
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException
    return NOT_OF_THE_DISK.includes(code) ? undefined : message
  }
}
