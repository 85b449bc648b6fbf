import { mkdir, readdir } from 'node:fs/promises'
import { type DatabaseOptions, Level } from 'level'
import { isDamage } from '../../base/damage.ts'
import { errorMessage } from '../../base/thrown.ts'
import type { Logger } from '../../protocol/ports.ts'
import { tableLink } from './checkpoint.ts'
import { markCleanStop, removeCleanStop } from './clean-stop.ts'
import { checkLogs, damagedLogsOf, type HolePolicy } from './damaged-logs.ts'
import { isMissing } from './keep-file.ts'
import { KeptLogs } from './kept-logs.ts'
import { readManifest } from './level-manifest.ts'
import { isStoreError, StoreError } from './store-error.ts'
import { lockStore, type StoreLock } from './store-lock.ts'
import { keepTornBytes } from './torn-bytes.ts'
import { watchWrites } from './watched-level.ts'

/** Attempts to open a database before an error that may have passed is reported. */
const OPEN_ATTEMPTS_MAX = 2

export interface OpenOptions<K, V> {
  /** LevelDB's own options. By default, a database is created only in a folder that has none. */
  readonly level: DatabaseOptions<K, V>
  /** A lock that the caller holds on this folder or its parent. By default, the folder is locked while it is open. */
  readonly lock?: StoreLock
  /** Whether the folder is deleted once the database has closed, so that its stop needs no mark. */
  readonly isTemporary?: boolean
  readonly holes?: HolePolicy | undefined
  /**
   * Runs LevelDB's repair if the database is damaged. That can bring back deleted and overwritten rows, which is
   * harmless for block contents, but must never happen to state.
   */
  readonly repair?: { before?(error: StoreError): Promise<void>; after?(): void } | undefined
  readonly logger?: Pick<Logger, 'warn'> | undefined
}

/**
 * Opens a LevelDB database. Nothing else may, because LevelDB alone loses writes after a read error, a damaged log or a
 * second attempt to open it (ADR 24).
 * @throws StoreError, or an error of the file system or of LevelDB
 */
export async function openLevel<K, V>(path: string, options: OpenOptions<K, V>): Promise<Level<K, V>> {
  const ownLock = options.lock === undefined ? lockStore(path) : undefined
  try {
    const database = await openOrRepair(path, options)
    if (options.isTemporary !== true) watchWrites(database, () => tryToMark(path, options.logger))
    database.once('closed', () => ownLock?.release())
    return database
  } catch (error) {
    ownLock?.release()
    throw error
  }
}

/** A store must be able to stop on a full disk. Without the mark, the next start treats the stop as a crash. */
function tryToMark(path: string, logger: Pick<Logger, 'warn'> | undefined): void {
  try {
    markCleanStop(path)
  } catch (error) {
    logger?.warn({ folder: path, problem: errorMessage(error) }, 'could not mark the stop as clean')
  }
}

async function openOrRepair<K, V>(path: string, options: OpenOptions<K, V>): Promise<Level<K, V>> {
  const { repair } = options
  try {
    return await openLossless(path, options)
  } catch (error) {
    if (repair === undefined || !isStoreError(error, 'damaged')) throw error
    await repair.before?.(error)
    // The repair ignores read errors in the logs too. The failed open has kept them, so the next one replays them.
    await (Level as unknown as { repair(path: string): Promise<void> }).repair(path).catch(() => Promise.reject(error))
    repair.after?.()
    return await openLossless(path, options)
  }
}

/** Opens a database without losing the writes in a log that is damaged, or that LevelDB fails to read. */
async function openLossless<K, V>(path: string, { level, holes, logger }: OpenOptions<K, V>): Promise<Level<K, V>> {
  const logs = new KeptLogs(path)
  await filesOf(path)
  for (let attempt = 1; ; attempt++) {
    const isLast = attempt === OPEN_ATTEMPTS_MAX
    logs.putBack()
    const { gap, torn } = await checkLogs(path, holes)
    const kept = damagedLogsOf(path)
    logs.keep()
    let database: Level<K, V> | undefined
    try {
      if (gap !== undefined) throw new StoreError('damaged', gap)
      database = await openFiles(path, level)
      const problem = logs.problem(!isLast)
      if (problem !== undefined) throw new Error(`LevelDB did not read its newest writes: ${problem}`)
      removeCleanStop(path)
      logs.release()
      if (torn !== undefined) {
        // Only now, so that these bytes cannot take the room that LevelDB needs to open.
        const keptIn = keepTornBytes(path, torn.bytes) ?? 'no file'
        logger?.warn({ folder: path, log: torn.log, keptIn }, 'discarded a torn write at the end of a log')
      }
      if (kept.length > 0) logger?.warn({ files: kept.join(', ') }, 'damaged logs are kept until you delete them')
      return database
    } catch (error) {
      // Retry after a skipped log, and after apparent damage: LevelDB reports missing tables if it fails to list the
      // folder. Its other errors are reported as they are.
      const mayBeMisread = database !== undefined || isStoreError(error, 'damaged')
      if (database !== undefined) {
        await database.close()
        logs.putBack()
      }
      if (isLast || !mayBeMisread) throw error
    }
  }
}

async function openFiles<K, V>(path: string, options: DatabaseOptions<K, V>): Promise<Level<K, V>> {
  const files = await filesOf(path)
  // If LevelDB does not find `CURRENT`, even because of a passing error, it creates a new database and deletes the
  // tables. So it may create one only in a folder that is known to have none.
  const isNew = !files.includes('CURRENT')
  if (isNew && files.some((file) => tableLink(file) !== undefined))
    throw new StoreError('damaged', 'it has LevelDB tables, but its CURRENT file is missing')
  if (!isNew) checkManifest(path)
  const database = new Level<K, V>(path, { ...options, createIfMissing: isNew && options.createIfMissing !== false })
  await database.open().catch((error: Error) => {
    const cause = (error.cause ?? error) as NodeJS.ErrnoException
    if (cause.code === 'LEVEL_LOCKED') throw new StoreError('locked', `${path} is in use`, cause)
    throw cause.code === 'LEVEL_CORRUPTION' ? new StoreError('damaged', cause.message, cause) : cause
  })
  return database
}

/** LevelDB would skip zeros in the manifest without an error, and then delete the tables that were listed there. */
function checkManifest(path: string): void {
  try {
    readManifest(path)
  } catch (error) {
    if (isDamage(error)) throw new StoreError('damaged', 'its manifest is damaged', error)
    // LevelDB reports a missing file itself.
    if (!isMissing(error)) throw error
  }
}

/** Lists a folder, and creates it if it is missing. It is then listed again, in case it was missing only briefly. */
async function filesOf(path: string): Promise<readonly string[]> {
  try {
    return await readdir(path)
  } catch (error) {
    if (!isMissing(error)) throw error
    await mkdir(path, { recursive: true })
    return await readdir(path)
  }
}
