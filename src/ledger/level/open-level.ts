import { mkdir, readdir } from 'node:fs/promises'
import { type DatabaseOptions, Level } from 'level'
import { isDamage } from '../../base/damage.js'
import { EtalonError } from '../../base/errors.js'
import { corrupt } from '../corrupt.js'
import { tableLink } from './checkpoint.js'
import type { Database } from './database.js'
import { isMissing } from './keep-file.js'
import { KeptLogs } from './kept-logs.js'

type LevelOptions = DatabaseOptions<Buffer, Buffer>

/** Attempts to open a database before an error that may have passed is reported. */
const OPEN_ATTEMPTS_MAX = 2

/**
 * Opens a LevelDB database.
 * @param name the folder name to show in errors
 * @throws EtalonError `ledger/locked`, `ledger/corrupt` or `ledger/unavailable`
 */
export async function openLevel(path: string, name: string, options: LevelOptions): Promise<Database> {
  const files = await orUnavailable(name, () => filesOf(path))
  // If LevelDB does not find `CURRENT`, even because of a passing error, it creates a new database and deletes the
  // tables. So it may create one only in a folder that is known to have none.
  const isNew = !files.includes('CURRENT')
  if (isNew && files.some((file) => tableLink(file) !== undefined)) {
    throw corrupt(`${name} has LevelDB tables, but its CURRENT file is missing.`)
  }
  const database = new Level<Buffer, Buffer>(path, {
    createIfMissing: isNew,
    ...options,
    keyEncoding: 'buffer',
    valueEncoding: 'buffer',
  })
  try {
    await database.open()
  } catch (error) {
    throw openingError(name, error)
  }
  return database as unknown as Database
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

/**
 * Like `openLevel`, but never loses the writes in a log that LevelDB fails to read. Use it for every database that is
 * the only copy of its data.
 */
export function openLossless(path: string, name: string, options: LevelOptions): Promise<Database> {
  return orUnavailable(name, async () => {
    const logs = new KeptLogs(path)
    await filesOf(path)
    for (let attempt = 1; ; attempt++) {
      const isLast = attempt === OPEN_ATTEMPTS_MAX
      if (!logs.isEmpty) {
        await refuseLocked(path, name)
        logs.putBack()
      }
      logs.keep()
      try {
        return await checkedForLogs(await openLevel(path, name, options), logs, !isLast)
      } catch (error) {
        if (error instanceof EtalonError && error.code === 'ledger/locked') logs.release()
        // Retry after a skipped log, and after apparent damage: LevelDB reports missing tables if it fails to list the
        // folder. Its other errors are reported as they are.
        const mayBeMisread = isDamage(error) || !(error instanceof EtalonError)
        if (isLast || !mayBeMisread) throw error
      }
    }
  })
}

/** Returns a database that was just opened if it has read its logs. Otherwise, closes it and puts them back. */
async function checkedForLogs(database: Database, logs: KeptLogs, needsProof: boolean): Promise<Database> {
  try {
    const problem = logs.problem(needsProof)
    if (problem !== undefined) throw new Error(`LevelDB did not read its newest writes: ${problem}`)
    logs.release()
    return database
  } catch (error) {
    await database.close()
    logs.putBack()
    throw error
  }
}

/**
 * Opens a database, and runs LevelDB's repair if it is damaged. The repair can bring back deleted and overwritten rows.
 * That is harmless for block contents, which never change, but must never happen to a replica's state.
 */
export async function openRepairing(
  path: string,
  name: string,
  options: LevelOptions,
  hooks?: { before(error: EtalonError): Promise<void>; after(): void },
): Promise<Database> {
  try {
    return await openLossless(path, name, options)
  } catch (error) {
    if (!isDamage(error)) throw error
    await hooks?.before(error)
    // The repair ignores read errors in the logs too. The failed open has kept them, so the next one replays them.
    await (Level as unknown as { repair(path: string): Promise<void> }).repair(path).catch(() => Promise.reject(error))
    await orUnavailable(name, async () => hooks?.after())
    return await openLossless(path, name, options)
  }
}

/**
 * Throws if another process has the database open. With `errorIfExists`, LevelDB tests the lock and then fails without
 * reading any table.
 * @throws EtalonError `ledger/locked`
 */
export async function refuseLocked(path: string, name: string): Promise<void> {
  await openLevel(path, name, { createIfMissing: false, errorIfExists: true }).catch((error: EtalonError) => {
    if (error.code === 'ledger/locked') throw error
  })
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

/** Runs a task on a ledger's files, and reports an error of the file system as `ledger/unavailable`. */
export async function orUnavailable<T>(path: string, task: () => Promise<T>): Promise<T> {
  try {
    return await task()
  } catch (error) {
    throw error instanceof EtalonError ? error : unavailable(path, error)
  }
}
