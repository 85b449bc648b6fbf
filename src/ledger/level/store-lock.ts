import { existsSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { DatabaseSync } from 'node:sqlite'
import { StoreError } from './store-error.ts'

/**
 * Keeps a store's folder for one user (ADR 24). LevelDB's own lock comes too late, because LevelDB changes files before
 * it asks for it. And a second attempt from the same process releases it, as any `close` does with a POSIX lock. SQLite
 * tracks its locks by device and inode across threads, so an empty SQLite database serves as the lock.
 */

/** The empty file that is locked. Nothing else in this process may open it, or the lock would be released. */
export const LOCK_FILE = 'IN-USE'
export const LEVEL_LOCK_FILE = 'LOCK'

/** How long to wait for the lock, in ms. `refuseLocked` holds it for a moment, which must not fail a start. */
const WAIT_MS = 50
const SQLITE_BUSY = 5

export interface StoreLock {
  /** Can be called repeatedly. The operating system also releases the lock when the process ends. */
  release(): void
}

/** Garbage collection would close a database, and so release its lock. */
const held = new Set<DatabaseSync>()

/**
 * Locks a folder, and creates it if it is missing. A refusal changes nothing.
 * @throws StoreError `locked`, or an error of the file system
 */
export function lockStore(folder: string): StoreLock {
  refuseLocked(folder)
  mkdirSync(folder, { recursive: true })
  const file = join(folder, LOCK_FILE)
  const database = openFile(file, false, WAIT_MS)
  try {
    // With its journal in memory, SQLite writes nothing, so this works on a full disk. Node would ignore `OFF`.
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
    // If the file is not writable, SQLite reports success, but takes only a lock that others can share.
    if (!isLocked(file, 0)) throw new Error(`${file} cannot be locked against other processes: it must be writable`)
  } catch (error) {
    database.close()
    throw isBusy(error) ? lockedError(folder) : error
  }
  held.add(database)
  return {
    release() {
      if (held.delete(database)) database.close()
    },
  }
}

/**
 * Throws if a store is in use. It needs only read access, and changes nothing.
 * @throws StoreError `locked`
 */
export function refuseLocked(folder: string): void {
  if (isLocked(join(folder, LOCK_FILE), WAIT_MS)) throw lockedError(folder)
}

function isLocked(file: string, waitMs: number): boolean {
  if (!existsSync(file)) return false
  let database: DatabaseSync | undefined
  try {
    database = openFile(file, true, waitMs)
    database.exec('PRAGMA schema_version')
    return false
  } catch (error) {
    // A file that cannot be opened says nothing about its lock. Opening the store reports the cause.
    return isBusy(error)
  } finally {
    database?.close()
  }
}

function openFile(file: string, readOnly: boolean, waitMs: number): DatabaseSync {
  // An import would fail on an unsupported Node before etalon could refuse it.
  const sqlite = process.getBuiltinModule('node:sqlite')
  return new sqlite.DatabaseSync(file, { readOnly, timeout: waitMs })
}

const isBusy = (error: unknown): boolean => (error as { readonly errcode?: number }).errcode === SQLITE_BUSY

const lockedError = (folder: string): StoreError => new StoreError('locked', `${folder} is in use`)
