import { compareUtf8 } from '../../base/bytes.ts'
import { EtalonError } from '../../base/errors.ts'
import type { PinnedState, StateChange, StateEntry } from '../../protocol/ports.ts'
import { stateKey } from '../keyspaces.ts'
import type { RowReader } from '../level/database.ts'
import { openRow } from '../level/rows.ts'

/**
 * A query must see the state at a single height, but may not hold a LevelDB snapshot (ADR 18). Instead it reads the
 * latest state, and uses in-memory copies of the old values for keys that have been written since it started.
 */

/**
 * Maximum size of the overwritten state that a replica keeps for all its open queries.
 * @limit bytes. Beyond the limit: The oldest queries fail with `read/overtaken`.
 */
const KEPT_BYTES_MAX = 64 * 1024 * 1024
/** Estimated memory overhead per retained entry, in addition to its key and value. */
const KEY_BYTES = 100
/** Number of old values read per batch. Between batches, reading stops if no query needs them any more. */
const ROWS_AT_ONCE = 256
/** Placeholder for an old value that has not been read from disk yet. */
const UNREAD = Symbol('unread')

/** The rows that one write has replaced. */
interface Overwritten {
  /** The old row of each key that the write changed, or `undefined` for a key that had no value. */
  readonly rows: Map<string, Buffer | undefined | typeof UNREAD>
  /**
   * A snapshot of the database from before the write. It stays open until all rows have been read, or no query needs
   * them.
   */
  readonly before: RowReader
  bytes: number
}

/** Read access to the ledger's latest state. */
export type NewestState = Pick<PinnedState, 'get' | 'list'>

/**
 * Keeps an undo log for each open query.
 *
 * Invariants:
 * - A pin returns the state as of its creation, or throws `read/overtaken`. It never mixes heights.
 * - Nothing is kept while no pin is open, and the oldest pins are dropped when the memory limit is exceeded.
 */
export class PinnedStates {
  readonly #newest: NewestState
  readonly #bytesMax: number
  /** Maps each open pin to the writes made since it was created. Both pins and writes are ordered oldest first. */
  readonly #pins = new Map<PinnedState, Overwritten[]>()

  constructor(newest: NewestState, bytesMax = KEPT_BYTES_MAX) {
    this.#newest = newest
    this.#bytesMax = bytesMax
  }

  pin(): PinnedState {
    const pin: PinnedState = {
      get: (key) => this.#get(pin, key),
      list: (prefix, limit, after) => this.#list(pin, prefix, limit, after),
      release: () => void this.#pins.delete(pin),
    }
    this.#pins.set(pin, [])
    return pin
  }

  /**
   * Saves the values that a write has replaced. Call it at the instant the write becomes visible to readers. Never
   * rejects.
   * @param before a snapshot from before the write, which must stay open until the promise resolves
   */
  async written(changes: readonly StateChange[], before: RowReader): Promise<void> {
    if (this.#pins.size === 0) return
    const keys = changes.map(({ key }) => key)
    const write: Overwritten = { rows: new Map(keys.map((key) => [key, UNREAD])), before, bytes: 0 }
    for (const writes of this.#pins.values()) writes.push(write)
    try {
      for (let at = 0; at < keys.length && this.#oldestWrites().includes(write); at += ROWS_AT_ONCE) {
        await readRows(write, keys.slice(at, at + ROWS_AT_ONCE))
        this.#dropOldest()
      }
    } catch {
      // Fail the open queries. When one is retried, it will hit the disk error itself and report it.
      this.dropAll()
    }
  }

  /**
   * Invalidates all pins, so that their reads fail with `read/overtaken`. Used when a snapshot replaces the state, or
   * when the old values cannot be read.
   */
  dropAll(): void {
    this.#pins.clear()
  }

  /** Returns the writes that the oldest pin needs, which include those of every other pin. */
  #oldestWrites(): readonly Overwritten[] {
    const [writes = []] = this.#pins.values()
    return writes
  }

  #dropOldest(): void {
    for (const [pin, writes] of this.#pins) {
      const bytes = writes.reduce((sum, write) => sum + write.bytes, 0)
      if (bytes <= this.#bytesMax) return
      this.#pins.delete(pin)
    }
  }

  /** @throws EtalonError `read/overtaken` */
  #writesSince(pin: PinnedState): readonly Overwritten[] {
    const writes = this.#pins.get(pin)
    if (writes !== undefined) return writes
    throw new EtalonError('read/overtaken', 'the state changed too much while the query ran')
  }

  #get(pin: PinnedState, key: string): Uint8Array | undefined {
    // Look the key up as it is stored: the ledger encodes a lone surrogate as U+FFFD.
    const stored = key.toWellFormed()
    const first = this.#writesSince(pin).find(({ rows }) => rows.has(stored))
    if (first === undefined) return this.#newest.get(key)
    const kept = first.rows.get(stored)
    const row = kept === UNREAD ? first.before.getSync(stateKey(key)) : kept
    return row && openRow(stateKey(key), row)
  }

  /**
   * Lists keys as of the pin. Keys added since then are filtered out, so filling one page may take several reads of the
   * latest state.
   */
  async #list(pin: PinnedState, prefix: string, limit: number, after?: string): Promise<readonly StateEntry[]> {
    if (limit <= 0) return []
    let entries: readonly StateEntry[] = []
    let from = after
    for (;;) {
      const page = await this.#newest.list(prefix, limit, from)
      const last = page.length === limit ? page.at(-1)?.key : undefined
      const isOnPage = (key: string): boolean => key.startsWith(prefix) && isWithin(key, from, last)
      entries = entries.concat(this.#asPinned(pin, page, isOnPage))
      if (last === undefined || entries.length >= limit) return entries.slice(0, limit)
      from = last
    }
  }

  /**
   * Reverts a page of entries to their values at the time of the pin.
   * @param isOnPage returns whether a key is in the page's range
   */
  #asPinned(pin: PinnedState, page: readonly StateEntry[], isOnPage: (key: string) => boolean): readonly StateEntry[] {
    const written = new Set(this.#writesSince(pin).flatMap(({ rows }) => [...rows.keys()].filter(isOnPage)))
    if (written.size === 0) return page
    const entries = page.filter(({ key }) => !written.has(key))
    for (const key of written) {
      const value = this.#get(pin, key)
      if (value !== undefined) entries.push({ key, value })
    }
    return entries.sort((a, b) => compareUtf8(a.key, b.key))
  }
}

async function readRows(write: Overwritten, keys: readonly string[]): Promise<void> {
  const rows = await write.before.getMany(keys.map(stateKey))
  for (const [i, key] of keys.entries()) {
    write.rows.set(key, rows[i])
    write.bytes += KEY_BYTES + key.length + (rows[i]?.length ?? 0)
  }
}

const isWithin = (key: string, after: string | undefined, last: string | undefined): boolean =>
  (after === undefined || compareUtf8(key, after) > 0) && (last === undefined || compareUtf8(key, last) <= 0)
