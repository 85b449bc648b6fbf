import { copyFileSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { copyFile, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { untilSuccess } from '../base/until-success.js'
import type { Database, RowReader } from './database.js'

/** The rows of a database as they were at some time. Unlike a snapshot of LevelDB, it may live long (ADR 18). */
export interface Checkpoint {
  open(): Promise<RowReader>
  close(): Promise<void>
}

/** Folder of the checkpoints, inside that of their database. */
export const CHECKPOINTS_FOLDER = 'checkpoints'
/** Maximum number of attempts to link the files between the ends of two compactions. */
const ATTEMPTS_MAX = 16

const TABLE = /^([0-9]+)\.(?:ldb|sst)$/
export const LOG = /^[0-9]+\.log$/

/**
 * Returns the name for a link to a table, or `undefined` for another file. LevelDB reads tables named `.sst` and writes
 * only `.ldb`, so it never writes through such a link.
 */
export const tableLink = (name: string): string | undefined =>
  TABLE.test(name) ? name.replace(TABLE, '$1.sst') : undefined

/** Files to which LevelDB still appends: its list of tables and its logs. */
interface Growing {
  readonly manifest: string
  /** Bytes of each file that belong to the checkpoint. */
  readonly lengths: ReadonlyMap<string, number>
}

/**
 * Takes checkpoints of an open LevelDB by hard links to its files, as RocksDB does. They are not durable. Each keeps
 * replaced tables on disk, at worst one copy of the database. Without hard links, the copying blocks the replica.
 */
export class Checkpoints {
  readonly #path: string
  readonly #openLevel: (path: string) => Promise<Database>
  readonly #held = new Set<Checkpoint>()
  #count = 0

  constructor(path: string, openLevel: (path: string) => Promise<Database>) {
    this.#path = path
    this.#openLevel = openLevel
  }

  /**
   * Captures all writes that have ended. One in progress is whole or absent.
   * @throws Error if the files cannot be linked
   */
  take(): Checkpoint {
    this.#count += 1
    const folder = join(this.#path, CHECKPOINTS_FOLDER, `${this.#count}`)
    const growing = linkDatabase(this.#path, folder)
    let opened: Promise<Database> | undefined
    let closed: Promise<void> | undefined
    const checkpoint: Checkpoint = {
      open: untilSuccess(async () => {
        if (closed !== undefined) throw new Error('the checkpoint is closed')
        opened = copyGrowing(folder, growing).then(() => this.#openLevel(folder))
        return await opened
      }),
      close: () => {
        closed ??= discard(folder, opened).finally(() => this.#held.delete(checkpoint))
        return closed
      },
    }
    this.#held.add(checkpoint)
    return checkpoint
  }

  /** Removes all checkpoints, also those of an earlier process. The caller must hold the lock of the database. */
  async clear(): Promise<void> {
    for (const checkpoint of this.#held) await checkpoint.close()
    await rm(join(this.#path, CHECKPOINTS_FOLDER), { recursive: true, force: true })
  }
}

function linkDatabase(from: string, to: string): Growing {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    let growing: Growing | undefined
    try {
      growing = linkFiles(from, to)
      if (growing !== undefined) return growing
    } finally {
      if (growing === undefined) rmSync(to, { recursive: true, force: true })
    }
  }
  throw new Error(`the files in ${from} change faster than they can be linked`)
}

/** LevelDB deletes a file only after its manifest says so. If that has not grown, no needed file is missing. */
function linkFiles(from: string, to: string): Growing | undefined {
  const manifest = readFileSync(join(from, 'CURRENT'), 'utf8').trim()
  const { size } = statSync(join(from, manifest))
  const lengths = new Map<string, number>()
  mkdirSync(to, { recursive: true })
  for (const name of readdirSync(from)) {
    const table = tableLink(name)
    const target = join(to, table ?? `${name}.link`)
    if (table !== undefined) link(join(from, name), target)
    else if ((name === manifest || LOG.test(name)) && link(join(from, name), target))
      lengths.set(name, statSync(target).size)
  }
  return statSync(join(from, manifest)).size === size ? { manifest, lengths } : undefined
}

/** Links a file, or copies it if the file system has no hard links. @returns `false` if the file is gone */
function link(from: string, to: string, how: (from: string, to: string) => void = linkSync): boolean {
  try {
    how(from, to)
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    if (how === linkSync) return link(from, to, copyFileSync)
    throw error
  }
}

/** Most checkpoints are never read, so these copies wait until one is. */
async function copyGrowing(folder: string, { manifest, lengths }: Growing): Promise<void> {
  for (const [name, length] of lengths) {
    await copyFile(join(folder, `${name}.link`), join(folder, name))
    await truncate(join(folder, name), length)
  }
  await writeFile(join(folder, 'CURRENT'), `${manifest}\n`)
}

async function discard(folder: string, opened: Promise<Database> | undefined): Promise<void> {
  // If it did not open, its reader got the error.
  const database = await opened?.catch(() => undefined)
  await database?.close()
  await rm(folder, { recursive: true, force: true })
}
