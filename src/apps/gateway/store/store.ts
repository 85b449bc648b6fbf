import { EtalonError } from '../../../base/errors.ts'
import type { Counts } from './counts.ts'
import type { Engine, Transaction, Value, Written } from './engine.ts'
import type { Key, Range } from './keys.ts'

const parsed = <T>(value: Value | undefined): T | undefined =>
  typeof value === 'string' ? JSON.parse(value) : (value as T | undefined)

/** Read access to the store's rows. */
export interface Rows {
  readonly counts: Readonly<Counts>
  get<T>(key: Key<T>): T | undefined
  /** Returns a row as it is stored, without decoding it. */
  readonly stored: (key: string) => Value | undefined
}

/** Returns a row that must exist, because another row refers to it. @throws EtalonError `gateway/store-failed` */
export function need<T>(rows: Rows, key: Key<T>): T {
  const value = rows.get(key)
  if (value === undefined) throw new EtalonError('gateway/store-failed', `the store is missing row ${key}`)
  return value
}

/** A set of changes that are written atomically. `get` sees them immediately. */
export class Change implements Rows, Written {
  readonly counts: Counts
  readonly written = new Map<string, Value | undefined>()
  /** Returns a row as it is stored, without the changes. */
  readonly stored: (key: string) => Value | undefined

  constructor(stored: Change['stored'], counts: Counts) {
    this.stored = stored
    this.counts = counts
  }

  get<T>(key: Key<T>): T | undefined {
    return parsed(this.written.has(key) ? this.written.get(key) : this.stored(key))
  }

  put<T>(key: Key<T>, value: NoInfer<T>): void {
    this.written.set(key, value instanceof Uint8Array ? value : JSON.stringify(value))
  }

  delete(key: string): void {
    this.written.set(key, undefined)
  }
}

/**
 * Runs a synchronous task against rows that may have to be fetched asynchronously. A row that has not been loaded
 * appears absent to the task. After the task has run, all rows that it missed are loaded together. If any of them
 * exists, the task runs again.
 */
async function run<T>(
  transaction: Transaction,
  expected: readonly string[],
  task: (stored: Change['stored']) => T,
): Promise<T> {
  const { getSync } = transaction
  const loaded = new Map<string, Value | undefined>()
  const missed = new Set(expected)
  /** Loads the rows in `missed`. @returns whether any of them exists */
  const loadMissed = async (): Promise<boolean> => {
    const keys = [...missed]
    const values = keys.length === 0 ? [] : await transaction.getMany(keys)
    missed.clear()
    for (const [index, key] of keys.entries()) loaded.set(key, values[index])
    return values.some((value) => value !== undefined)
  }
  const stored = (key: string): Value | undefined => {
    if (loaded.has(key)) return loaded.get(key)
    if (getSync === undefined) missed.add(key)
    else loaded.set(key, getSync(key))
    return loaded.get(key)
  }
  await loadMissed()
  for (;;) {
    let result: T
    try {
      result = task(stored)
    } catch (error) {
      const hasFoundRows = await loadMissed()
      if (hasFoundRows) continue
      throw error
    }
    const hasFoundRows = await loadMissed()
    if (!hasFoundRows) return result
  }
}

/**
 * A gateway's key-value store. **A task may run several times**, and only its last run is sure to see the actual rows.
 * A task must therefore have no side effects except on its `Change`. Passing the keys that it will read as `expected`
 * avoids the extra runs.
 */
export class Store {
  readonly engine: Engine

  constructor(engine: Engine) {
    this.engine = engine
  }

  get counts(): Readonly<Counts> {
    return this.engine.counts
  }

  /** Number of deliveries and records that are neither anchored nor set aside. */
  get backlog(): number {
    const { unread, singles, paged } = this.counts
    return unread + singles + paged
  }

  /** Reads the latest counts, including the writes of other gateways. */
  currentCounts(): Promise<Readonly<Counts>> {
    return this.engine.read(async ({ counts }) => counts)
  }

  read<T>(task: (rows: Rows) => T, expected: readonly string[] = []): Promise<T> {
    // Skip prefetching for an embedded database. It reads without a snapshot, so a write could make the prefetched rows
    // stale.
    return this.engine.read((it) => run(it, it.getSync ? [] : expected, (rows) => task(new Change(rows, it.counts))))
  }

  get<T>(key: Key<T>): Promise<T | undefined> {
    return this.read((rows) => rows.get(key), [key])
  }

  /** @throws EtalonError `gateway/store-failed` if a row is missing */
  needAll<T>(keys: readonly Key<T>[]): Promise<readonly T[]> {
    return this.read((rows) => keys.map((key) => need(rows, key)), keys)
  }

  /** Returns the values of rows as unparsed JSON strings. */
  texts(keys: readonly string[]): Promise<readonly (string | undefined)[]> {
    return this.engine.read((it) => it.getMany(keys)) as Promise<readonly (string | undefined)[]>
  }

  /** Runs a task with exclusive write access. Resolves when its changes are durable. */
  async update<T>(task: (change: Change) => T, expected: readonly string[] = []): Promise<T> {
    const { result } = await this.engine.write((transaction) =>
      run(transaction, expected, (stored) => {
        const change = new Change(stored, structuredClone(transaction.counts))
        return { result: task(change), counts: change.counts, written: change.written }
      }),
    )
    return result
  }

  /** Returns the first rows of a range. */
  async list<T>(range: Range<T>, limit: number): Promise<readonly (readonly [key: string, value: T])[]> {
    return (await this.engine.read((it) => it.list(range, limit))).map(([key, value]) => [key, JSON.parse(value)])
  }

  /** Yields the keys of a range in pages. Rows may be written between two pages. */
  async *keys<T>({ gt: first, lt }: Range<T>, limit: number): AsyncGenerator<readonly Key<T>[], undefined> {
    let gt: string | undefined = first
    while (gt !== undefined) {
      const range: Range<T> = { gt, lt }
      const keys = await this.engine.read((it) => it.keys(range, limit))
      if (keys.length > 0) yield keys
      gt = keys[limit - 1]
    }
  }

  /**
   * Like `list`, but after each row that it returns, it jumps ahead to the key that `skipTo` gives.
   * @param skipTo is given the key of a returned row, and returns the key after which the list continues
   */
  async listSkipping<T>(
    range: Range<T>,
    limit: number,
    skipTo: (key: string) => string,
  ): Promise<(readonly [string, T])[]> {
    const rows: (readonly [string, T])[] = []
    let gt: string = range.gt
    let isMore = true
    while (isMore && rows.length < limit) {
      const page = await this.list<T>({ ...range, gt }, limit)
      isMore = page.length === limit
      for (const row of page) {
        const [key] = row
        if (key <= gt) continue
        rows.push(row)
        gt = skipTo(key)
      }
    }
    return rows.slice(0, limit)
  }

  close(): Promise<void> {
    return this.engine.close()
  }
}
