import { fromUtf8, utf8 } from '../../base/bytes.ts'
import type { StateChange } from '../../protocol/ports.ts'
import { putRow } from '../blocks/block-store.ts'
import { stateHashKey, stateKey } from '../keyspaces.ts'
import type { RowReader, WriteBatch } from '../level/database.ts'
import { openRow, readRow } from '../level/rows.ts'
import { Cache } from './cache.ts'
import type { ValueRows } from './staged-tree.ts'

/**
 * Size of the value cache, in bytes. Each of its two generations gets half, which holds the state needed to process
 * readings from about 20,000 meters.
 */
const CACHE_BYTES_MAX = 60 * 1024 * 1024
/** Estimated memory overhead of a cache entry, on top of its key and value, in bytes. */
const ENTRY_BYTES = 120

/**
 * A value as text, which takes far less memory than a buffer, or as bytes if it is not UTF-8. `null` means that the key
 * does not exist.
 */
type Cached = string | Uint8Array | null

const cachedOf = (value: Uint8Array | undefined): Cached =>
  value === undefined ? null : (fromUtf8(value) ?? new Uint8Array(value))

/** V8 needs two bytes per character if a text has any beyond Latin-1. */
const bytesOf = (value: Cached): number =>
  (typeof value === 'string' && /[^\0-\xff]/.test(value) ? 2 : 1) * (value?.length ?? 0)

/** Throws if a value that was read from the disk is not the current one. */
type CheckValue = (key: string, value: Uint8Array | undefined) => void

/**
 * Reads values from the written state, through a cache.
 *
 * Invariant: cached values are always those at the tip. Each is verified when it is read from disk, and updated when a
 * write completes.
 */
export class StateValues {
  readonly #reader: () => RowReader
  readonly #check: CheckValue
  readonly #cache = new Cache<Cached>(CACHE_BYTES_MAX, (value, key) => ENTRY_BYTES + key.length + bytesOf(value))
  /**
   * Maps each key that is being prefetched to the prefetch that requested it, identified by its array of keys. A write
   * removes the keys that it changes from this map, so that the prefetch does not cache their stale values.
   */
  readonly #awaited = new Map<string, readonly string[]>()

  /** @param reader returns the rows as of the tip */
  constructor(reader: () => RowReader, check: CheckValue) {
    this.#check = check
    this.#reader = reader
  }

  get(key: string): Uint8Array | undefined {
    const value = this.getTextOrBytes(key)
    return typeof value === 'string' ? Buffer.from(value) : value
  }

  getTextOrBytes(key: string): string | Uint8Array | undefined {
    let cached = this.#cache.get(key)
    if (cached === undefined) {
      const value = readRow(this.#reader(), stateKey(key))
      this.#check(key, value)
      cached = cachedOf(value)
      if (isCacheable(key)) this.#cache.set(key, cached)
    }
    // The caller may change the bytes.
    return cached instanceof Uint8Array ? Buffer.from(cached) : (cached ?? undefined)
  }

  /** Reads the keys into the cache. Never rejects: `get` reads a damaged row again, and reports it. */
  async prefetch(keys: readonly string[]): Promise<void> {
    const wanted = keys.filter((key) => isCacheable(key) && this.#cache.get(key) === undefined)
    if (wanted.length === 0) return
    for (const key of wanted) this.#awaited.set(key, wanted)
    const rows = wanted.map(stateKey)
    try {
      const values = await this.#reader().getMany(rows)
      for (const [i, key] of wanted.entries()) {
        if (this.#awaited.get(key) !== wanted) continue
        const stored = values[i]
        const value = stored && openRow(rows[i] as Buffer, stored)
        this.#check(key, value)
        this.#cache.set(key, cachedOf(value))
      }
    } catch {
      // Leave the remaining keys uncached.
    }
    for (const key of wanted) if (this.#awaited.get(key) === wanted) this.#awaited.delete(key)
  }

  /** Updates the cache after a write has completed. */
  written(changes: readonly StateChange[]): void {
    for (const { key, value } of changes) {
      this.#awaited.delete(key)
      if (this.#cache.has(key)) this.#cache.set(key, cachedOf(value))
    }
  }
}

/**
 * Keys with a lone surrogate are not cached. They alias the key with U+FFFD, and a write to that key would leave them
 * stale.
 */
const isCacheable = (key: string): boolean => key.isWellFormed()

/** Adds a staged state's changed values to a batch, along with the rows that map key hashes back to keys. */
export function putValues(batch: WriteBatch, { changes, moved }: ValueRows): void {
  for (const { key, value } of changes) {
    if (value === undefined) batch.del(stateKey(key))
    else putRow(batch, stateKey(key), value)
  }
  for (const { key, keyHash, present } of moved) {
    if (present) putRow(batch, stateHashKey(keyHash), utf8(key))
    else batch.del(stateHashKey(keyHash))
  }
}
