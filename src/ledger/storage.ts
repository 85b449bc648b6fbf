import { open, readdir, readFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { Level } from 'level'
import { EtalonError } from '../base/errors.js'
import { syncFolderInBackground } from '../platform/files.js'
import type { Digest, Height } from '../protocol/types/index.js'
import { type Checkpoint, Checkpoints, tableLink } from './checkpoint.js'
import { corrupt } from './corrupt.js'
import { type Database, freeze } from './database.js'
import { heightRange } from './keyspaces.js'

/** The open databases of a ledger (ADR 17). Their key spaces are disjoint, so one database can serve as both. */
export interface Databases {
  /** Everything except contents. It alone decides which blocks the ledger has. */
  readonly main: Database
  /** Bodies and receipts of the blocks. */
  readonly contents: Database
  /** Captures the main database. @throws Error if the disk fails */
  checkpoint(): Checkpoint
  /** Frees the disk space of the removed contents below a height, once it is worth the work. Writes may continue. */
  reclaim(below: Height): Promise<void>
  close(): Promise<void>
}

/** Location of a ledger: a folder on disk, or a database of the caller with `buffer` encodings. */
export type LedgerLocation =
  | {
      readonly path: string
      /** Files that both databases keep open together. */
      readonly openFilesMax?: number
      /** Named in errors instead of the path. */
      readonly copyOf?: string
    }
  | { readonly database: Database }

/**
 * Option of every write. LevelDB syncs only the file that it currently writes to, so after a power failure a synced
 * write may survive while an earlier unsynced one is lost.
 */
export const SYNCED = { sync: true } as const

export const DELETED_AT_ONCE = 1_000

/** Removes the rows of a range. LevelDB's own `clear` does not sync. */
export async function clearSynced(
  database: Database,
  range: { readonly gte: Buffer; readonly lt: Buffer },
): Promise<void> {
  for (;;) {
    const keys = await database.keys({ ...range, limit: DELETED_AT_ONCE }).all()
    if (keys.length === 0) return
    const batch = database.batch()
    for (const key of keys) batch.del(key)
    await batch.write(SYNCED)
  }
}

/** While one buffer is written out, a second one fills. A smaller one causes more compaction. */
const WRITE_BUFFER_BYTES_MAX = 32 * 1024 * 1024
/**
 * Reads make LevelDB merge each new table into all tables below it. It skips a range of keys without changes, such as the
 * records of instruments, only if that range fills ten tables.
 */
const TABLE_BYTES_MAX = 2 * 1024 * 1024
/** Contents are not compacted, so their buffer only decides the size of a table. */
const CONTENT_BUFFER_BYTES_MAX = 8 * 1024 * 1024
/** The system caches the tables, and the state tree caches its pages, so this cache only saves decompression. */
const BLOCK_CACHE_BYTES_MAX = 8 * 1024 * 1024

/** Size of removed contents from which their space is freed. Each time, LevelDB also rewrites some live tables. */
const RECLAIMED_BYTES_MIN = 128 * 1024 * 1024

const MAIN_OPTIONS = {
  writeBufferSize: WRITE_BUFFER_BYTES_MAX,
  maxFileSize: TABLE_BYTES_MAX,
  cacheSize: BLOCK_CACHE_BYTES_MAX,
}
/** The same content is seldom read twice in a row, so a cache would only take memory. */
const CONTENT_OPTIONS = { writeBufferSize: CONTENT_BUFFER_BYTES_MAX, maxFileSize: 4 * 1024 * 1024, cacheSize: 0 }

/** A checkpoint is only read, and LevelDB keeps no fewer files open. */
const CHECKPOINT_OPTIONS = { ...MAIN_OPTIONS, cacheSize: 1024 * 1024, maxOpenFiles: 74 }

/** Folder of the database of contents, inside that of the main database. */
export const CONTENTS_FOLDER = 'contents'

/** Stored beside LevelDB's own files, which LevelDB ignores. Contains the network id in hexadecimal. */
export const MARKER_FILE = 'NETWORK'

export interface Storage {
  /**
   * @param check may refuse the main database by throwing, before anything is added to its folder
   * @throws EtalonError `ledger/locked`, `ledger/corrupt` or `ledger/unavailable`
   */
  open(check?: (main: Database) => void): Promise<Databases>
  /**
   * Returns the network of the ledger that was created here before, if there is one. LevelDB may open a damaged folder
   * as an empty database. It must not be mistaken for a new one, because this replica would forget its votes.
   * @throws EtalonError `ledger/corrupt`
   */
  network(): Promise<Digest | undefined>
  /** Called once the genesis is on disk. */
  markCreated(networkId: Digest): Promise<void>
}

export function storageOf(location: LedgerLocation): Storage {
  return 'path' in location ? diskStorage(location.path, location) : givenStorage(location.database)
}

function givenStorage(database: Database): Storage {
  return {
    async open() {
      await database.open()
      const checkpoint = (): Checkpoint => {
        const frozen = freeze(database)
        return { open: async () => frozen, close: frozen.close }
      }
      return { main: database, contents: database, checkpoint, reclaim: async () => {}, close: () => database.close() }
    },
    network: async () => undefined,
    markCreated: async () => {},
  }
}

function diskStorage(
  path: string,
  { openFilesMax = 1_000, copyOf = path }: { readonly openFilesMax?: number; readonly copyOf?: string },
): Storage {
  const marker = join(path, MARKER_FILE)
  return {
    open: (check) => openFolder(path, copyOf, Math.floor(openFilesMax / 2), check),
    network: () => markedNetwork(path),
    async markCreated(networkId) {
      await writeSynced(`${marker}.new`, `${networkId}\n`)
      await rename(`${marker}.new`, marker)
      await syncFolderInBackground(marker)
    },
  }
}

/** @param name of the folder in errors */
async function openFolder(
  path: string,
  name: string,
  maxOpenFiles: number,
  check?: (main: Database) => void,
): Promise<Databases> {
  const main = await openLevel(path, name, { ...MAIN_OPTIONS, maxOpenFiles })
  try {
    check?.(main)
    const checkpoints = new Checkpoints(path, (folder) => openLevel(folder, folder, CHECKPOINT_OPTIONS))
    await checkpoints.clear().catch((error: unknown) => Promise.reject(unavailable(name, error)))
    const options = { ...CONTENT_OPTIONS, maxOpenFiles }
    const contents = await openLevel(join(path, CONTENTS_FOLDER), join(name, CONTENTS_FOLDER), options)
    // The main database closes last, because its lock stands for the whole ledger.
    const close = () =>
      checkpoints
        .clear()
        .finally(() => contents.close())
        .finally(() => main.close())
    return { main, contents, checkpoint: () => checkpoints.take(), reclaim: (below) => reclaim(contents, below), close }
  } catch (error) {
    await main.close()
    throw error
  }
}

/** Methods that `level` has in Node, but not in browsers, so its types omit them. */
interface Compactable {
  approximateSize(start: Buffer, end: Buffer): Promise<number>
  compactRange(start: Buffer, end: Buffer): Promise<void>
}

/** LevelDB compacts each level from low keys to high ones. While higher ones arrive, it never returns to the low ones. */
async function reclaim(contents: Database, below: Height): Promise<void> {
  const level = contents as Database & Compactable
  const { gte, lt } = heightRange('content', 0, below)
  if ((await level.approximateSize(gte, lt)) >= RECLAIMED_BYTES_MIN) await level.compactRange(gte, lt)
}

async function openLevel(path: string, name: string, options: typeof CHECKPOINT_OPTIONS): Promise<Database> {
  // LevelDB would take the folder for a new one, and delete its tables.
  const files = await readdir(path).catch((): string[] => [])
  if (!files.includes('CURRENT') && files.some((file) => tableLink(file) !== undefined)) {
    throw corrupt(`${name} has tables of LevelDB, but its file CURRENT is missing.`)
  }
  const database = new Level<Buffer, Buffer>(path, { ...options, keyEncoding: 'buffer', valueEncoding: 'buffer' })
  try {
    await database.open()
  } catch (error) {
    throw openingError(name, error)
  }
  return database as unknown as Database
}

/**
 * Returns the network that the folder of a ledger is marked with, if it is marked.
 * @throws EtalonError `ledger/corrupt`, `ledger/unavailable`
 */
export async function markedNetwork(path: string): Promise<Digest | undefined> {
  const marker = join(path, MARKER_FILE)
  const text = await readFile(marker, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw unavailable(path, error)
  })
  if (text === undefined || /^[0-9a-f]{64}\n$/.test(text)) return text?.trimEnd()
  throw new EtalonError('ledger/corrupt', `The ledger is damaged: ${marker} does not hold the id of a network.`, {
    remedy:
      'Check the disk. Then delete this file and run `etalon ledger verify`, because other files may be damaged too. The next start creates the file again.',
  })
}

async function writeSynced(path: string, text: string): Promise<void> {
  const file = await open(path, 'w')
  try {
    await file.writeFile(text)
    await file.sync()
  } finally {
    await file.close()
  }
}

function openingError(path: string, error: unknown): EtalonError {
  const cause = error instanceof Error && error.cause !== undefined ? error.cause : error
  const code = (cause as { readonly code?: unknown }).code
  if (code === 'LEVEL_LOCKED') {
    return new EtalonError('ledger/locked', `The data folder ${path} is open in another process.`, { cause })
  }
  if (code === 'LEVEL_CORRUPTION') return corrupt(`LevelDB cannot read ${path}: ${String(cause)}.`, cause)
  return unavailable(path, cause)
}

export const unavailable = (path: string, cause: unknown): EtalonError =>
  new EtalonError('ledger/unavailable', `The data folder ${path} cannot be opened: ${String(cause)}.`, { cause })

/** Runs a task that reads the database. LevelDB reports a damaged file only when it reads that file. */
export async function reading<T>(task: () => Promise<T>): Promise<T> {
  try {
    return await task()
  } catch (error) {
    // Errors of reads have no code.
    const isDamage = error instanceof Error && /^(?:IO error|Corruption): /.test(error.message)
    throw isDamage ? corrupt(`LevelDB cannot read its files: ${error.message}.`, error) : error
  }
}
