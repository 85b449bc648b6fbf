import type { Random } from '../../base/random.ts'
import type { Database } from '../../ledger/index.ts'
import type { SimProcess } from '../process.ts'
import type { SimDisk } from './disk.ts'

type Rows = ReadonlyMap<string, Buffer | undefined>

interface Range {
  readonly gte?: Buffer
  readonly gt?: Buffer
  readonly lt?: Buffer
  readonly lte?: Buffer
  readonly reverse?: boolean
  readonly limit?: number
  readonly snapshot?: Snapshot
}

/** A database snapshot. It stores the old value of each row that has changed since it was taken. */
interface Snapshot {
  readonly before: Map<string, Buffer | undefined>
  close(): Promise<void>
}

const nameOf = (key: Buffer): string => key.toString('latin1')
const keyOf = (name: string): Buffer => Buffer.from(name, 'latin1')

/** A recent write, with the old values needed to undo it in a power failure. */
interface Written {
  readonly rows: Rows
  readonly before: Rows
  /** Number of the log file that contains it. */
  readonly file: number
  durable: boolean
}

/** A copy of a database's rows. */
export type DatabaseCopy = ReadonlyMap<string, Buffer>

/**
 * Probability that a write fills the log file and starts the next one. In a real LevelDB, that happens only once in
 * thousands of writes.
 */
const FULL_CHANCE = 0.1
/** Probability, per write, that the previous log file has been flushed to a table. */
const TABLE_CHANCE = 0.2
/**
 * Probability that a power failure damages blocks in the middle of a log file. LevelDB skips such blocks, so later
 * writes survive while earlier ones are lost.
 */
const SKIP_CHANCE = 0.3
/** Interval at which a stalled write checks whether it may continue, ms. */
const STALL_POLL_MS = 50

/**
 * The database of one replica's ledger. It outlives the replica's processes. It gives exactly LevelDB's guarantees: a
 * batch is applied completely or not at all, and a batch written with `sync` survives a power failure. Any other write
 * may be lost, **even if a later synced one survives**: LevelDB syncs only its current log file, and closes the
 * previous one without a sync (google/leveldb#193).
 */
export class SimDatabase {
  /**
   * While set, synced writes block, as they do in LevelDB when compaction falls behind. The write-ahead log is not
   * affected.
   */
  isStalled = false
  readonly #disk: SimDisk
  readonly #random: Random
  #rows = new Map<string, Buffer>()
  readonly #snapshots = new Set<Snapshot>()
  /** The recent writes, oldest first. The list starts at the oldest write that is not durable yet. */
  #written: Written[] = []
  #file = 0
  /** The rows of the synced write that is in progress, if any. */
  #underWay: Rows | undefined

  constructor(disk: SimDisk, random: Random) {
    this.#disk = disk
    this.#random = random
  }

  get size(): number {
    return this.#rows.size
  }

  /** Returns one process's handle to the database. It implements the part of abstract-level that the ledger needs. */
  mount(process: SimProcess): Database {
    const database = {
      open: async () => undefined,
      close: async () => undefined,
      getSync: (key: Buffer, options?: { readonly snapshot?: Snapshot }) => this.#get(key, options?.snapshot),
      getMany: async (keys: readonly Buffer[], options?: { readonly snapshot?: Snapshot }) =>
        keys.map((key) => this.#get(key, options?.snapshot)),
      put: (key: Buffer, value: Buffer) => this.#write(process, new Map([[nameOf(key), value]]), false),
      batch: () => this.#batch(process),
      snapshot: () => this.#snapshot(),
      iterator: (range: Range = {}) =>
        cursor(this.#select(range).map((name) => [keyOf(name), this.#at(name, range.snapshot) as Buffer])),
      clear: (range: Range = {}) => {
        const rows = this.#select(range).map((name) => [name, undefined] as const)
        return this.#write(process, new Map(rows), false)
      },
      keys: (range: Range = {}) => cursor(this.#select(range).map(keyOf)),
    }
    return database as unknown as Database
  }

  #get(key: Buffer, snapshot?: Snapshot): Buffer | undefined {
    return this.#at(nameOf(key), snapshot)
  }

  #at(name: string, snapshot?: Snapshot): Buffer | undefined {
    return snapshot?.before.has(name) ? snapshot.before.get(name) : this.#rows.get(name)
  }

  #select({ gte, gt, lt, lte, reverse = false, limit = Number.POSITIVE_INFINITY, snapshot }: Range): readonly string[] {
    const [from, above, below, upTo] = [gte, gt, lt, lte].map((key) => key && nameOf(key))
    const names: string[] = []
    const gone = [...(snapshot?.before.keys() ?? [])].filter((name) => !this.#rows.has(name))
    for (const name of [...this.#rows.keys(), ...gone]) {
      if (snapshot !== undefined && this.#at(name, snapshot) === undefined) continue
      const low = (from === undefined || name >= from) && (above === undefined || name > above)
      const high = (below === undefined || name < below) && (upTo === undefined || name <= upTo)
      if (low && high) names.push(name)
    }
    names.sort()
    if (reverse) names.reverse()
    return names.slice(0, limit < 0 ? undefined : limit)
  }

  #batch(process: SimProcess) {
    const rows = new Map<string, Buffer | undefined>()
    const batch = {
      getMany: async (keys: readonly Buffer[], options?: { readonly snapshot?: Snapshot }) =>
        keys.map((key) => this.#get(key, options?.snapshot)),
      put: (key: Buffer, value: Buffer) => {
        rows.set(nameOf(key), value)
        return batch
      },
      del: (key: Buffer) => {
        rows.set(nameOf(key), undefined)
        return batch
      },
      write: (options?: { readonly sync?: boolean }) => this.#write(process, rows, options?.sync === true),
    }
    return batch
  }

  #snapshot(): Snapshot {
    const snapshot: Snapshot = {
      before: new Map(),
      close: async () => {
        this.#snapshots.delete(snapshot)
      },
    }
    this.#snapshots.add(snapshot)
    return snapshot
  }

  async #write(process: SimProcess, rows: Rows, sync: boolean): Promise<void> {
    if (process.dead) return
    this.#disk.begin()
    this.#disk.take(sizeOf(rows))
    if (!sync) {
      this.#turnOver()
      this.#written.push({ rows, before: this.#apply(rows), file: this.#file, durable: false })
      return
    }
    while (this.isStalled) await process.delay(STALL_POLL_MS)
    this.#underWay = rows
    await this.#disk.sync(process)
    if (process.dead) return
    this.#underWay = undefined
    this.#turnOver()
    const before = this.#apply(rows)
    if (this.#written.length === 0) return
    this.#written.push({ rows, before, file: this.#file, durable: true })
    for (const write of this.#written) if (write.file === this.#file) write.durable = true
    this.#forget()
  }

  /**
   * Simulates log file rotation. Occasionally a file fills up, and a few writes later its rows are flushed to a table
   * and become durable.
   */
  #turnOver(): void {
    if (this.#written.length === 0) return
    const isFull = this.#random.chance(FULL_CHANCE)
    const safeBelow = isFull || this.#random.chance(TABLE_CHANCE) ? this.#file : this.#file - 1
    for (const write of this.#written) if (write.file < safeBelow) write.durable = true
    if (isFull) this.#file += 1
    this.#forget()
  }

  /** Forgets the writes before the oldest one that is not durable, because a power failure never has to undo them. */
  #forget(): void {
    const first = this.#written.findIndex(({ durable }) => !durable)
    this.#written = first < 0 ? [] : this.#written.slice(first)
  }

  /** Applies a write, and returns the old values. */
  #apply(rows: Rows): Rows {
    const before = new Map<string, Buffer | undefined>()
    for (const [name, value] of rows) {
      const old = this.#rows.get(name)
      before.set(name, old)
      for (const snapshot of this.#snapshots) if (!snapshot.before.has(name)) snapshot.before.set(name, old)
      if (value === undefined) this.#rows.delete(name)
      else this.#rows.set(name, value)
    }
    return before
  }

  /**
   * Simulates the end of the process. Data already handed to the operating system survives, and a write in progress may
   * or may not complete.
   */
  processDied(): void {
    this.#snapshots.clear()
    if (this.#underWay !== undefined && this.#random.chance(0.5)) this.#apply(this.#underWay)
    this.#underWay = undefined
  }

  /**
   * Simulates a power failure. In each log file, either a prefix of the unsynced writes survives, or a random subset,
   * as if damaged blocks were skipped.
   */
  losePower(): void {
    const written = this.#written
    const kept = this.#survivors()
    for (const { before } of [...written].reverse()) this.#apply(before)
    for (const { rows } of kept) this.#apply(rows)
    // A write in progress is the last one in its log file, so it can survive only if all earlier writes in that file
    // do.
    if (written.some((write) => write.file === this.#file && !kept.includes(write))) this.#underWay = undefined
    this.#written = []
    this.processDied()
  }

  #survivors(): readonly Written[] {
    const kept: Written[] = []
    for (const file of new Set(this.#written.map((write) => write.file))) {
      const own = this.#written.filter((write) => write.file === file)
      const skips = this.#random.chance(SKIP_CHANCE)
      const end = this.#random.below(own.length + 1)
      kept.push(...own.filter(({ durable }, at) => durable || (skips ? this.#random.chance(0.5) : at < end)))
    }
    return kept
  }

  /** Returns a copy of the content that is currently visible to readers. */
  copy(): DatabaseCopy {
    return new Map(this.#rows)
  }

  /** Replaces the whole content with a copy. */
  restore(copy: DatabaseCopy): void {
    this.clear()
    this.#rows = new Map(copy)
  }

  /**
   * Flips one bit of a random row. Returns the row's key space, which is the first byte of its key, or an empty string
   * if nothing was changed.
   */
  flipBit(): string {
    const names = [...this.#rows.keys()]
    const name = names[this.#random.below(names.length)]
    const row = name === undefined ? undefined : this.#rows.get(name)
    if (name === undefined || row === undefined || row.length === 0) return ''
    const damaged = Buffer.from(row)
    const at = this.#random.below(damaged.length)
    damaged[at] = (damaged[at] as number) ^ (1 << this.#random.below(8))
    this.#rows.set(name, damaged)
    return name.slice(0, 1)
  }

  /** Deletes all content, as if an operator had emptied the folder. */
  clear(): void {
    this.#rows.clear()
    this.#written = []
    this.#underWay = undefined
  }
}

const sizeOf = (rows: Rows): number => [...rows.values()].reduce((sum, value) => sum + (value?.length ?? 0), 0)

/** Wraps a list of items in abstract-level's iterator interface. */
function cursor<T>(items: readonly T[]) {
  let next = 0
  return {
    next: async (): Promise<T | undefined> => items[next++],
    nextv: async (count: number): Promise<readonly T[]> => {
      next += count
      return items.slice(next - count, next)
    },
    all: async (): Promise<readonly T[]> => items.slice(next),
    close: async (): Promise<void> => undefined,
    async *[Symbol.asyncIterator](): AsyncGenerator<T> {
      yield* items
    },
  }
}
