import { copyFileSync, linkSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { copyFile, rm, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { errorCode } from '../../base/thrown.ts'
import { untilSuccess } from '../../base/until-success.ts'
import type { Database, RowReader } from './database.ts'

/** A point-in-time view of a database. Unlike a LevelDB snapshot, it can safely stay open for a long time (ADR 18). */
export interface Checkpoint {
  open(): Promise<RowReader>
  close(): Promise<void>
}

/** Name of the subfolder that holds a database's checkpoints. */
export const CHECKPOINTS_FOLDER = 'checkpoints'
/** Maximum attempts to link a database's files. An attempt fails if a compaction finishes in the middle of it. */
const ATTEMPTS_MAX = 16

const TABLE = /^([0-9]+)\.(?:ldb|sst)$/
export const LOG = /^[0-9]+\.log$/

/**
 * Returns the name to use when linking a table file, or `undefined` for any other file. The name ends in `.sst`, which
 * LevelDB reads but never writes, so it cannot modify the original through the link.
 */
export const tableLink = (name: string): string | undefined =>
  TABLE.test(name) ? name.replace(TABLE, '$1.sst') : undefined

/** The files that LevelDB still appends to: its manifest and its logs. */
interface Growing {
  readonly manifest: string
  /** Length of each file at the time of the checkpoint, in bytes. Anything appended later is not part of it. */
  readonly lengths: ReadonlyMap<string, number>
}

/**
 * Takes checkpoints of an open LevelDB by hard-linking its files, as RocksDB does. Checkpoints are not durable. Each
 * keeps superseded tables on disk, at worst a full copy of the database. If hard links are unavailable, the files are
 * copied, which blocks the replica.
 *
 * Invariant: a checkpoint never writes to a file that it shares with the live database.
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
   * Takes a checkpoint that includes all completed writes. A write in progress is included either entirely or not at
   * all.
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

  /** Removes all checkpoints, including those left by an earlier process. The caller must hold the database lock. */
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

/**
 * Links a database's files into a folder, or returns `undefined` if the manifest changed meanwhile. LevelDB deletes a
 * file only after recording that in the manifest, so an unchanged manifest means that no needed file was missed.
 */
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

/**
 * Hard-links a file, or copies it if linking fails, for example on a file system without hard links.
 * @returns `false` if the file no longer exists
 */
function link(from: string, to: string, how: (from: string, to: string) => void = linkSync): boolean {
  try {
    how(from, to)
    return true
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return false
    if (how === linkSync) return link(from, to, copyFileSync)
    throw error
  }
}

/**
 * Copies the manifest and logs, truncated to their lengths at checkpoint time. This is deferred until the checkpoint is
 * opened, because most checkpoints are never opened.
 */
async function copyGrowing(folder: string, { manifest, lengths }: Growing): Promise<void> {
  for (const [name, length] of lengths) {
    await copyFile(join(folder, `${name}.link`), join(folder, name))
    await truncate(join(folder, name), length)
  }
  await writeFile(join(folder, 'CURRENT'), `${manifest}\n`)
}

async function discard(folder: string, opened: Promise<Database> | undefined): Promise<void> {
  // Ignore a failure to open, which the caller of `open` has already seen.
  const database = await opened?.catch(() => undefined)
  await database?.close()
  await rm(folder, { recursive: true, force: true })
}
