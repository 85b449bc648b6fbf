import type { Level } from 'level'
import { EtalonError } from '../../../base/errors.ts'
import { errorMessage } from '../../../base/thrown.ts'
import { AccessQueue } from '../../../ledger/level/access-queue.ts'
import { type Counts, initialCounts } from './counts.ts'
import type { Engine, Transaction, Written } from './engine.ts'
import { isBinary, KEYS, type Range } from './keys.ts'

const AS_BYTES = { valueEncoding: 'view' } as const
const ROWS_AT_ONCE = 1_024

/**
 * Stores a gateway's rows in LevelDB. As in the ledger, each write first waits for the open iterators, so that no
 * iterator overlaps more than one write (ADR 18).
 */
export class LevelEngine implements Engine, Transaction {
  /** Resolves at the first failed write, because LevelDB accepts no further writes after that. */
  readonly failed: Promise<EtalonError>
  counts: Counts
  readonly #level: Level
  readonly #lock = new AccessQueue()
  #fail: (error: EtalonError) => void = () => undefined
  #isClosed = false
  readonly #purgeCopies: () => void

  /** @param purgeCopies removes copies of erased records that are outside the database's own files */
  constructor(level: Level, purgeCopies: () => void) {
    this.#purgeCopies = purgeCopies
    this.#level = level
    const stored = level.getSync(KEYS.counts)
    // Counts in the `etalon-gateway-1` format have no `migrated` field. The default `''` migrates from the start.
    this.counts = stored === undefined ? initialCounts() : { ...initialCounts(), migrated: '', ...JSON.parse(stored) }
    this.failed = new Promise((resolve) => {
      this.#fail = resolve
    })
  }

  readonly getSync: NonNullable<Transaction['getSync']> = (key) =>
    isBinary(key) ? this.#level.getSync<string, Uint8Array>(key, AS_BYTES) : this.#level.getSync(key)

  /**
   * Reads a single key synchronously, because LevelDB's `getMany` uses another thread and pays off only for several
   * keys. Binary rows are read synchronously too.
   */
  readonly getMany: Transaction['getMany'] = async (keys) =>
    keys.length <= 1 || keys.some(isBinary) ? keys.map(this.getSync) : this.#lock.read(this.#level.getMany([...keys]))

  readonly keys: Transaction['keys'] = (range, limit) => this.#lock.read(this.#level.keys({ ...range, limit }).all())

  readonly list: Transaction['list'] = (range, limit) =>
    this.#lock.read(this.#level.iterator({ ...range, limit }).all())

  async read<T>(task: (transaction: Transaction) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new EtalonError('gateway/busy', 'the gateway is stopping')
    return await task(this)
  }

  write<T extends Written>(task: (transaction: Transaction) => Promise<T>): Promise<T> {
    return this.#lock.write(async () => {
      const result = await this.read(task)
      await this.#sync(result)
      this.counts = result.counts
      return result
    })
  }

  async #sync({ counts, written }: Written): Promise<void> {
    try {
      const batch = this.#level.batch()
      for (const [key, value] of written) {
        if (value === undefined) batch.del(key)
        else if (typeof value === 'string') batch.put(key, value)
        else batch.put(key, value, AS_BYTES)
      }
      await batch.put(KEYS.counts, JSON.stringify(counts)).write({ sync: true })
    } catch (cause) {
      const message = `cannot write to ${this.#level.location}: ${errorMessage(cause)}`
      const error = new EtalonError('gateway/store-failed', message, { cause })
      this.#fail(error)
      throw error
    }
  }

  #delete(keys: readonly string[]): Promise<unknown> {
    return this.write(async ({ counts }) => ({ counts, written: new Map(keys.map((key) => [key, undefined])) }))
  }

  async clear(range: Range<unknown>, kept: ReadonlySet<string>): Promise<void> {
    let gt: string | undefined = range.gt
    while (gt !== undefined) {
      const keys = await this.keys({ ...range, gt }, ROWS_AT_ONCE)
      await this.#delete(keys.filter((key) => !kept.has(key)))
      gt = keys[ROWS_AT_ONCE - 1]
    }
    await this.compact([range])
  }

  async compact(ranges: readonly Range<unknown>[]): Promise<void> {
    const level = this.#level as Level & { compactRange(start: string, end: string): Promise<void> }
    for (const { gt, lt } of ranges) await level.compactRange(gt, lt)
  }

  async purge(ranges: readonly Range<unknown>[]): Promise<void> {
    const counts = { gt: KEYS.counts, lt: KEYS.counts }
    // A compaction first flushes the log into a table, which can land on the lowest level with erased values still in
    // it. LevelDB rewrites that table only if a newer table overlaps it. So flush first, then create the overlap with
    // an empty write, which like every write includes the counts row, and compact again.
    await this.compact([counts])
    await this.#delete([])
    await this.compact([counts, ...ranges])
    // Wait for open iterators, which keep replaced table files on disk. The next compaction then deletes those files.
    await this.#lock.readsEnded()
    await this.compact([{ gt: '', lt: '' }])
    this.#purgeCopies()
  }

  /** Waits for the writes in progress, closes the database, and rejects later writes. */
  close(): Promise<void> {
    return this.#lock.write(() => {
      this.#isClosed = true
      return this.#level.close()
    })
  }
}
