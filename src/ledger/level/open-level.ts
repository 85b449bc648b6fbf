import { readdir } from 'node:fs/promises'
import { type DatabaseOptions, Level } from 'level'
import { isDamage } from '../../base/damage.js'
import { EtalonError } from '../../base/errors.js'
import { corrupt } from '../corrupt.js'
import { tableLink } from './checkpoint.js'
import type { Database } from './database.js'

type LevelOptions = DatabaseOptions<Buffer, Buffer>

/**
 * Opens a LevelDB database.
 * @param name the folder name to show in errors
 * @throws EtalonError `ledger/locked`, `ledger/corrupt` or `ledger/unavailable`
 */
export async function openLevel(path: string, name: string, options: LevelOptions): Promise<Database> {
  // Without `CURRENT`, LevelDB would treat the folder as a new database and delete its tables.
  const files = await readdir(path).catch((): string[] => [])
  if (!files.includes('CURRENT') && files.some((file) => tableLink(file) !== undefined)) {
    throw corrupt(`${name} has LevelDB tables, but its CURRENT file is missing.`)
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
 * Opens a database, and runs LevelDB's repair if it is damaged. The repair can bring back deleted and overwritten rows.
 * That is harmless for block contents, which never change, but must never happen to a replica's state.
 */
export async function openRepairing(
  path: string,
  name: string,
  options: LevelOptions,
  onRepair?: (error: EtalonError) => Promise<void>,
): Promise<Database> {
  try {
    return await openLevel(path, name, options)
  } catch (error) {
    if (!isDamage(error)) throw error
    await onRepair?.(error)
    await (Level as unknown as { repair(path: string): Promise<void> }).repair(path).catch(() => Promise.reject(error))
    return await openLevel(path, name, options)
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
