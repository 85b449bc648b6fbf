import type { EtalonError } from '../../../base/errors.ts'
import type { Counts } from './counts.ts'
import type { Range } from './keys.ts'

/** The database interface behind a gateway's store: key-value rows in key order, with one writer at a time. */

/** A row's value: a JSON string, or bytes if `isBinary` is true for its key. */
export type Value = string | Uint8Array

export interface Transaction {
  readonly counts: Counts
  /** Synchronous read, available only in an embedded database. */
  readonly getSync?: (key: string) => Value | undefined
  getMany(keys: readonly string[]): Promise<readonly (Value | undefined)[]>
  /** Returns the first keys of a range. */
  keys(range: Range<unknown>, limit: number): Promise<readonly string[]>
  /** Returns the first rows of a range, with their values as JSON strings. */
  list(range: Range<unknown>, limit: number): Promise<readonly (readonly [key: string, value: string])[]>
}

export interface Written {
  readonly counts: Counts
  /** The changed rows. A value of `undefined` deletes its row. */
  readonly written: ReadonlyMap<string, Value | undefined>
}

export interface Engine {
  /** The counts as of this process's most recent transaction. */
  readonly counts: Counts
  /** Identifies this process among those that share the database. Absent if the database cannot be shared. */
  readonly member?: string
  /** A value that changes after a failover or a restore, either of which may invalidate data that was read earlier. */
  readonly epoch?: string
  /** Synchronous read, available only in an embedded database. */
  readonly getSync?: Transaction['getSync']
  /** Total time for which this process has held the write lock, in ms. */
  readonly lockedMs?: number
  /** Resolves if the database has failed permanently, so that no further write can succeed. */
  readonly failed: Promise<EtalonError>
  read<T>(task: (transaction: Transaction) => Promise<T>): Promise<T>
  /**
   * Runs a task with exclusive write access, and resolves when the rows that it returns are durable. If the promise
   * rejects, the rows may still have been written.
   */
  write<T extends Written>(task: (transaction: Transaction) => Promise<T>): Promise<T>
  /** Deletes the runs or the tree of one closing, except for the keys in `kept`. */
  clear(range: Range<unknown>, kept: ReadonlySet<string>): Promise<void>
  /** Reclaims the space of deleted rows. Other writes can proceed in the meantime. */
  compact(ranges: readonly Range<unknown>[]): Promise<void>
  /** Removes the deleted and replaced values of these ranges from the files, as far as the database can. */
  purge(ranges: readonly Range<unknown>[]): Promise<void>
  close(): Promise<void>
}
