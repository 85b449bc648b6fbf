import { existsSync } from 'node:fs'
import { open, readFile, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { assert } from '../../base/assert.ts'
import { EtalonError } from '../../base/errors.ts'
import { syncFolderInBackground } from '../../platform/files.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { Digest, Height } from '../../protocol/types/index.ts'
import { asDamage, corrupt, isFailedCompaction } from '../corrupt.ts'
import { restoreLoggedHeaders } from '../damage/logged-headers.ts'
import { ANY_BLOCK, ANY_TABLE, DamageMarks } from '../damage/marks.ts'
import { MonitoredNotes } from '../damage/monitored-notes.ts'
import { notesIn, notesOf } from '../damage/notes.ts'
import { heightRange } from '../keyspaces.ts'
import { KeptTables } from '../tables/kept-tables.ts'
import { CONTENTS_FOLDER } from '../tables/table-list.ts'
import type { TableLoss } from '../tables/table-loss.ts'
import { TableRepair } from '../tables/table-repair.ts'
import { TableWatch } from '../tables/table-watch.ts'
import { type Checkpoint, Checkpoints } from './checkpoint.ts'
import { damagedLogsOf, type HolePolicy, type LogHole } from './damaged-logs.ts'
import { type BothDatabases, type Database, freeze } from './database.ts'
import { lockLedger, openDatabase, openingError, orUnavailable } from './open-database.ts'
import type { StoreLock } from './store-lock.ts'

/** The open storage of a ledger. */
export interface Databases extends BothDatabases {
  readonly marks: DamageMarks
  readonly notes: MonitoredNotes
  /** Checks LevelDB's table files for damage. Absent for a database that has no files, such as an in-memory one. */
  readonly tables?: TableWatch
  /** The files that repairs have kept. Absent like `tables`. */
  readonly kept?: KeptTables
  /** The damaged tables that were replaced while opening the ledger. */
  readonly replaced: readonly TableLoss[]
  /** The hole before which the main database continues, if opening it has found one. */
  readonly hole?: LogHole | undefined
  /** Whether the main database may lack any number of its newest writes, because it has continued before a hole. */
  readonly mayBeReverted?: boolean
  /** Takes a checkpoint of the main database. @throws Error if the disk fails */
  checkpoint(): Checkpoint
  /**
   * Reclaims the disk space of pruned blocks below a height, once enough has accumulated. Writes may continue
   * meanwhile.
   */
  reclaim(below: Height): Promise<void>
  close(): Promise<void>
}

export interface FolderOptions {
  /** Maximum number of open files for both databases together. */
  readonly openFilesMax?: number
  /**
   * If this folder is a temporary copy: the original ledger's path, for error messages. A copy opens even if its state
   * is damaged.
   */
  readonly copyOf?: string
  /**
   * Whether to verify the checksums of all tables before the databases are opened. By default, only the newest tables
   * and suspect ones are verified.
   */
  readonly checksAll?: boolean
  /**
   * Allows LevelDB's repair on the main database, and replays its logs past a hole. Both can bring back old rows, which
   * is safe only for a copy whose reader ignores the state and verifies every block.
   */
  readonly isUntrusted?: boolean
  /**
   * Whether the newest blocks can be fetched or imported again. If so, the ledger continues from before a hole in the
   * main database's log. Otherwise it does not open.
   */
  readonly canRefetch?: boolean
  /** The result of `claimLedger`, if the caller has called it. Closing the ledger releases it. */
  readonly lock?: StoreLock
}

/**
 * Location of a ledger: a folder on disk, or a database that the caller supplies, which must use `buffer` encodings.
 */
export type LedgerLocation = ({ readonly path: string } & FolderOptions) | { readonly database: Database }

/**
 * Size of the main database's write buffer. Two can exist at once, while one is being flushed. A smaller buffer causes
 * more compaction.
 */
const WRITE_BUFFER_BYTES_MAX = 32 * 1024 * 1024
/**
 * Size of the main database's table files. It is small so that compactions rewrite less data.
 *
 * Reads trigger compactions, which merge each new table into all the tables that it overlaps. LevelDB leaves an
 * unchanged key range, such as the instrument records, out of a compaction only if that range spans at least ten
 * tables. The smaller the tables, the more ranges qualify.
 */
const TABLE_BYTES_MAX = 2 * 1024 * 1024
/**
 * Size of the content database's write buffer. Appending blocks does not make LevelDB rewrite that database's tables,
 * so the buffer size determines how large each table is.
 */
const CONTENT_BUFFER_BYTES_MAX = 8 * 1024 * 1024
/**
 * Size of LevelDB's block cache. It only saves decompression, because the OS caches the files and the state tree caches
 * its pages.
 */
const BLOCK_CACHE_BYTES_MAX = 8 * 1024 * 1024

/** Minimum amount of pruned data worth reclaiming, because each compaction also rewrites some live tables. */
const RECLAIMED_BYTES_MIN = 128 * 1024 * 1024

const MAIN_OPTIONS = {
  writeBufferSize: WRITE_BUFFER_BYTES_MAX,
  maxFileSize: TABLE_BYTES_MAX,
  cacheSize: BLOCK_CACHE_BYTES_MAX,
}
/** The content database has no cache, because the same block is seldom read twice in a row. */
export const CONTENT_OPTIONS = { writeBufferSize: CONTENT_BUFFER_BYTES_MAX, maxFileSize: 4 * 1024 * 1024, cacheSize: 0 }

/** Checkpoints are only read, so they get a small cache and LevelDB's minimum of 74 open files. */
const CHECKPOINT_OPTIONS = { ...MAIN_OPTIONS, cacheSize: 1024 * 1024, maxOpenFiles: 74 }

/** A file in the ledger folder that contains the network id in hexadecimal. LevelDB ignores it. */
export const MARKER_FILE = 'NETWORK'

export interface Storage {
  /**
   * Opens the databases.
   * @param check can reject an on-disk main database by throwing, before the content database is opened or created. It
   * is not called for a database that the caller supplied
   * @throws EtalonError `ledger/locked`, `ledger/corrupt` or `ledger/unavailable`
   */
  open(check?: (main: Database) => void): Promise<Databases>
  /**
   * Returns the network of the ledger that was created here before, if there is one. LevelDB may open a damaged folder
   * as an empty database. Such a folder must not be mistaken for a new ledger, because this replica would forget its
   * votes.
   * @throws EtalonError `ledger/corrupt`
   */
  network(): Promise<Digest | undefined>
  /** Records that this location holds a ledger of the network. Called once the genesis is on disk. */
  markCreated(networkId: Digest): Promise<void>
}

export function storageOf(location: LedgerLocation, logger?: Logger): Storage {
  return 'path' in location ? diskStorage(location.path, location, logger) : givenStorage(location.database, logger)
}

function givenStorage(database: Database, logger?: Logger): Storage {
  return {
    async open() {
      await database.open()
      const checkpoint = (): Checkpoint => {
        const frozen = freeze(database)
        return { open: async () => frozen, close: frozen.close }
      }
      const notes = new MonitoredNotes(notesOf(database), logger)
      const marks = new DamageMarks(notes)
      return {
        main: database,
        contents: database,
        marks,
        notes,
        replaced: [],
        checkpoint,
        reclaim: async () => {},
        close: () => marks.trySave().then(() => database.close()),
      }
    },
    network: async () => undefined,
    markCreated: async () => {},
  }
}

function diskStorage(path: string, options: FolderOptions, logger?: Logger): Storage {
  const marker = join(path, MARKER_FILE)
  return {
    async open(check) {
      const lock = options.lock ?? (await lockLedger(path, options.copyOf))
      try {
        return await openFolder(path, { ...options, lock }, logger, check)
      } catch (error) {
        lock.release()
        throw error
      }
    },
    network: () => markedNetwork(path),
    async markCreated(networkId) {
      await writeSynced(`${marker}.new`, `${networkId}\n`)
      await rename(`${marker}.new`, marker)
      await syncFolderInBackground(marker)
    },
  }
}

async function openFolder(
  path: string,
  options: FolderOptions & { readonly lock: StoreLock },
  logger: Logger | undefined,
  check?: (main: Database) => void,
): Promise<Databases> {
  const { openFilesMax = 1_000, copyOf, checksAll = false, isUntrusted = false, canRefetch = false, lock } = options
  assert(copyOf !== undefined || !isUntrusted, 'only a temporary copy may have its main database repaired')
  const name = copyOf ?? path
  const isTemporary = copyOf !== undefined
  const maxOpenFiles = Math.floor(openFilesMax / 2)
  const notes = new MonitoredNotes(notesIn(path), logger)
  const marks = new DamageMarks(notes)
  const kept = new KeptTables(path, marks, logger)
  const repair = new TableRepair(path, marks, { checksAll, isCopy: isTemporary })
  await orUnavailable(name, () => repair.replaceTables(''))
  let hole: LogHole | undefined
  const onHole = (found: LogHole): void => {
    hole = found
  }
  const holes: HolePolicy = isUntrusted ? { laterWrites: 'replay' } : { laterWrites: 'drop', onHole }
  const main = await openDatabase(path, name, {
    level: { ...MAIN_OPTIONS, maxOpenFiles },
    holes: isUntrusted || canRefetch ? holes : undefined,
    repair: isUntrusted ? {} : undefined,
    isTemporary,
    lock,
    logger,
  })
  const checkpoints = new Checkpoints(path, (folder) =>
    openDatabase(folder, folder, { level: CHECKPOINT_OPTIONS, isTemporary: true }),
  )
  let contents: Database | undefined
  const closeBoth = (): Promise<void> =>
    marks
      .trySave()
      .then(() => contents?.close())
      .finally(() => main.close())
      .finally(lock.release)
  try {
    check?.(main)
    await orUnavailable(name, () => checkpoints.clear())
    const hasLostContents = existsSync(join(path, MARKER_FILE)) && !existsSync(join(path, CONTENTS_FOLDER, 'CURRENT'))
    if (hasLostContents) marks.mark(ANY_BLOCK, corrupt('the database of block contents is missing.').message)
    await orUnavailable(name, () => repair.replaceTables(CONTENTS_FOLDER))
    contents = await openDatabase(join(path, CONTENTS_FOLDER), join(name, CONTENTS_FOLDER), {
      level: { ...CONTENT_OPTIONS, maxOpenFiles },
      holes: { laterWrites: 'replay', onHole: (found) => repair.noteHole(found) },
      repair: { before: (error) => repair.noteRebuilt(openingError(name, error)), after: () => repair.keepUnlisted() },
      isTemporary,
      lock,
      logger,
    })
    const both = { main, contents }
    await orUnavailable(name, () => kept.recover(both))
    if (isUntrusted) await orUnavailable(name, () => restoreLoggedHeaders(path, both))
    marks.clearTables()
    return {
      ...both,
      marks,
      notes,
      tables: new TableWatch(path, marks),
      kept,
      replaced: repair.replaced,
      hole,
      mayBeReverted: canRefetch && damagedLogsOf(path).length > 0,
      checkpoint: () => checkpoints.take(),
      reclaim: (below) => reclaim(both.contents, below),
      close() {
        kept.release()
        return checkpoints.clear().finally(closeBoth)
      },
    }
  } catch (error) {
    if (isFailedCompaction(error)) marks.markTable(ANY_TABLE, String(error))
    await closeBoth()
    throw error
  }
}

/** Methods that `level` has in Node, but not in browsers, so its types omit them. */
interface Compactable {
  approximateSize(start: Buffer, end: Buffer): Promise<number>
  compactRange(start: Buffer, end: Buffer): Promise<void>
}

/**
 * Compacts the key range of pruned blocks explicitly. LevelDB works through each level from low keys to high, so it
 * never gets back to the low ones while new blocks keep arriving.
 */
export async function reclaim(contents: Database, below: Height, bytesMin = RECLAIMED_BYTES_MIN): Promise<void> {
  const level = contents as Database & Compactable
  const { gte, lt } = heightRange('content', 0, below)
  if ((await level.approximateSize(gte, lt)) >= bytesMin) await level.compactRange(gte, lt)
}

/**
 * Returns the network id from a ledger's `NETWORK` file, or `undefined` if there is none.
 * @throws EtalonError `ledger/corrupt`, `ledger/unavailable`
 */
export async function markedNetwork(path: string): Promise<Digest | undefined> {
  const marker = join(path, MARKER_FILE)
  const text = await readFile(marker, 'utf8').catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT') return undefined
    throw openingError(path, error)
  })
  if (text === undefined || /^[0-9a-f]{64}\n$/.test(text)) return text?.trimEnd()
  throw new EtalonError('ledger/corrupt', `The ledger is damaged: ${marker} does not contain a network id.`, {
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

/**
 * Runs a task that reads the database, and converts LevelDB's errors to `ledger/corrupt` or `ledger/unavailable`.
 * LevelDB notices a damaged file only when it reads it.
 */
export async function reading<T>(task: () => Promise<T>): Promise<T> {
  try {
    return await task()
  } catch (cause) {
    const error = asDamage(cause)
    if (!(error instanceof Error && error.message.startsWith('IO error: '))) throw error
    throw new EtalonError('ledger/unavailable', `The ledger cannot be read: ${error.message}.`, { cause })
  }
}
