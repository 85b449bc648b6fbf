import type { Level } from 'level'
import { EtalonError } from '../../base/errors.js'
import { Turns } from '../../ledger/turns.js'
import { type Counts, KEYS, type Key, noCounts, type Range } from './rows.js'

const parsed = <T>(text: string | undefined): T | undefined => (text === undefined ? undefined : JSON.parse(text))

const AS_BYTES = { valueEncoding: 'view' } as const

/** Reads rows. */
export interface Rows {
  readonly counts: Readonly<Counts>
  get<T>(key: Key<T>): T | undefined
  bytes(key: Key<Uint8Array>): Uint8Array | undefined
}

/** Returns a row that another one names. @throws EtalonError `gateway/store-failed` */
export function need<T>(rows: Rows, key: Key<T>): T {
  const value = rows.get(key)
  if (value === undefined) throw new EtalonError('gateway/store-failed', `the store lacks the row ${key}`)
  return value
}

/** Changes that are written together or not at all. Reads see them at once. */
export class Change implements Rows {
  readonly counts: Counts
  /** `undefined`: deleted. */
  readonly written = new Map<string, string | Uint8Array | undefined>()
  readonly #before: Rows

  constructor(before: Rows, counts: Counts) {
    this.#before = before
    this.counts = structuredClone(counts)
  }

  get<T>(key: Key<T>): T | undefined {
    return this.written.has(key) ? parsed(this.written.get(key) as string) : this.#before.get(key)
  }

  bytes(key: Key<Uint8Array>): Uint8Array | undefined {
    return this.written.has(key) ? (this.written.get(key) as Uint8Array) : this.#before.bytes(key)
  }

  putBytes(key: Key<Uint8Array>, value: Uint8Array): void {
    this.written.set(key, value)
  }

  put<T>(key: Key<T>, value: NoInfer<T>): void {
    this.written.set(key, JSON.stringify(value))
  }

  delete(key: string): void {
    this.written.set(key, undefined)
  }
}

/** The rows of a gateway in LevelDB. Iterators and writers take turns, as those of the ledger do (ADR 18). */
export class Store implements Rows {
  /** Resolves when a write has failed. LevelDB accepts none after it. */
  readonly failed: Promise<EtalonError>
  readonly #level: Level
  readonly #turns = new Turns()
  #counts: Counts
  #fail: (error: EtalonError) => void = () => undefined
  #isClosed = false

  constructor(level: Level) {
    this.#level = level
    const stored = this.get(KEYS.counts)
    // The counts of the first format lack the position of the migration.
    this.#counts = stored === undefined ? noCounts() : { ...noCounts(), migrated: '', ...(stored as Partial<Counts>) }
    this.failed = new Promise((resolve) => {
      this.#fail = resolve
    })
  }

  get counts(): Readonly<Counts> {
    return this.#counts
  }

  /** Deliveries and records that are neither anchored nor set aside. */
  get backlog(): number {
    const { unread, singles, paged } = this.#counts
    return unread + singles + paged
  }

  get<T>(key: Key<T>): T | undefined {
    return parsed(this.#level.getSync(key))
  }

  bytes(key: Key<Uint8Array>): Uint8Array | undefined {
    return this.#level.getSync<string, Uint8Array>(key, AS_BYTES)
  }

  /** Runs a task while nothing else writes. Resolves when its changes are synced to the disk. */
  update<T>(task: (change: Change) => T): Promise<T> {
    return this.#turns.write(async () => {
      if (this.#isClosed) throw new EtalonError('gateway/busy', 'the gateway is stopping')
      const change = new Change(this, this.#counts)
      const result = task(change)
      change.put(KEYS.counts, change.counts)
      await this.#write(change)
      this.#counts = change.counts
      return result
    })
  }

  async #write({ written }: Change): Promise<void> {
    try {
      const batch = this.#level.batch()
      for (const [key, value] of written) {
        if (value === undefined) batch.del(key)
        else if (typeof value === 'string') batch.put(key, value)
        else batch.put(key, value, AS_BYTES)
      }
      await batch.write({ sync: true })
    } catch (cause) {
      const message = `cannot write to ${this.#level.location}: ${(cause as Error).message}`
      const error = new EtalonError('gateway/store-failed', message, { cause })
      this.#fail(error)
      throw error
    }
  }

  /** Returns the first rows of a range. */
  async list<T>(range: Range<T>, limit: number): Promise<readonly (readonly [key: string, value: T])[]> {
    const rows = await this.#turns.read(this.#level.iterator({ ...range, limit }).all())
    return rows.map(([key, value]) => [key, JSON.parse(value)])
  }

  /** Yields the keys of a range in pages. Rows may be written between two pages. */
  async *keys<T>(range: Range<T>, limit: number): AsyncGenerator<readonly Key<T>[]> {
    for (let gt: string | undefined = range.gt; gt !== undefined; ) {
      const keys: readonly string[] = await this.#turns.read(this.#level.keys({ gt, lt: range.lt, limit }).all())
      if (keys.length > 0) yield keys
      gt = keys[limit - 1]
    }
  }

  /** Frees the space of deleted rows, over which an iterator would have to step. Writers go on meanwhile. */
  async compact(ranges: readonly Range<unknown>[]): Promise<void> {
    const level = this.#level as Level & { compactRange(start: string, end: string): Promise<void> }
    for (const { gt, lt } of ranges) await level.compactRange(gt, lt)
  }

  /** Like `compact`, and makes sure that no file keeps a deleted or replaced value of these ranges. */
  async purge(ranges: readonly Range<unknown>[]): Promise<void> {
    const counts = { gt: KEYS.counts, lt: KEYS.counts }
    // Each compaction first writes the log into a table. LevelDB rewrites a table of its lowest level only if a newer one
    // overlaps it, and the very first one can get there with old values in it. Both have the counts.
    await this.compact([counts])
    await this.update(() => undefined)
    await this.compact([counts, ...ranges])
    // An open iterator keeps a replaced table on the disk until the next compaction.
    await this.#turns.readsEnded()
    await this.compact([{ gt: '', lt: '' }])
  }

  /** Like `list`, but leaves rows out. @param skipTo returns the key at which to continue after a row */
  skim<T>(range: Range<T>, limit: number, skipTo: (key: string) => string): Promise<(readonly [string, T])[]> {
    const read = async (): Promise<(readonly [string, T])[]> => {
      const iterator = this.#level.iterator(range)
      const rows: (readonly [string, T])[] = []
      try {
        for await (const [key, value] of iterator) {
          if (rows.push([key, JSON.parse(value)]) === limit) break
          iterator.seek(skipTo(key))
        }
        return rows
      } finally {
        await iterator.close()
      }
    }
    return this.#turns.read(read())
  }

  /** Completes the changes that were begun, and refuses later ones. */
  close(): Promise<void> {
    return this.#turns.write(() => {
      this.#isClosed = true
      return this.#level.close()
    })
  }
}
