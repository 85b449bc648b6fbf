import { EtalonError } from '../../base/errors.ts'
import { corrupt } from '../corrupt.ts'
import type { Database } from './database.ts'
import { type OpenOptions, openLevel } from './open-level.ts'
import { isStoreError } from './store-error.ts'
import { lockStore, refuseLocked, type StoreLock } from './store-lock.ts'

/** Locks and opens the databases of a ledger, and reports failures with the ledger's error codes. */

/**
 * Opens one of a ledger's databases.
 * @param name the folder name to show in errors
 * @throws EtalonError `ledger/locked`, `ledger/corrupt` or `ledger/unavailable`
 */
export function openDatabase(path: string, name: string, options: OpenOptions<Buffer, Buffer>): Promise<Database> {
  const level = { ...options.level, keyEncoding: 'buffer', valueEncoding: 'buffer' }
  return orUnavailable(name, async () => (await openLevel(path, { ...options, level })) as unknown as Database)
}

/**
 * Locks both databases of a ledger. Call it before anything in the ledger's folder is changed.
 * @throws EtalonError `ledger/locked` or `ledger/unavailable`
 */
export const lockLedger = (path: string, name = path): Promise<StoreLock> =>
  orUnavailable(name, async () => lockStore(path))

/** Returns whether a ledger is open, in this or another process. The check changes nothing. */
export function isLedgerOpen(path: string): boolean {
  try {
    refuseLocked(path)
    return false
  } catch (error) {
    if (isStoreError(error, 'locked')) return true
    throw error
  }
}

/** @throws EtalonError `ledger/locked` if the ledger is open */
export function refuseOpenLedger(path: string): void {
  if (isLedgerOpen(path)) throw locked(path)
}

const locked = (path: string): EtalonError =>
  new EtalonError('ledger/locked', `The data folder ${path} is already open, in this or another process.`)

/** Converts an error from opening a ledger's files. */
export function openingError(path: string, cause: unknown): EtalonError {
  if (cause instanceof EtalonError) return cause
  if (isStoreError(cause, 'locked')) return locked(path)
  if (isStoreError(cause, 'damaged')) return corrupt(`LevelDB cannot read ${path}: ${cause.message}.`, cause)
  if (isStoreError(cause, 'damaged-log')) {
    return new EtalonError('ledger/corrupt', `The ledger is damaged: in ${path}, ${cause.message}.`, {
      remedy:
        'Nothing was changed. If the network has other voters, start the replica, and it fetches its newest blocks again. Otherwise copy the folder `ledger`, and pass the copy to `etalon ledger import`. See "A damaged log" in docs/how-to/recover.md.',
      cause,
    })
  }
  return new EtalonError('ledger/unavailable', `The data folder ${path} cannot be opened: ${String(cause)}.`, { cause })
}

/** Runs a task on a ledger's files, and reports an error of the file system as `ledger/unavailable`. */
export async function orUnavailable<T>(path: string, task: () => Promise<T>): Promise<T> {
  try {
    return await task()
  } catch (error) {
    throw openingError(path, error)
  }
}
