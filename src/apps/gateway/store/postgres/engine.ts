import { randomBytes } from 'node:crypto'
import { EtalonError } from '../../../../base/errors.ts'
import { errorCode } from '../../../../base/thrown.ts'
import { AccessQueue } from '../../../../ledger/level/access-queue.ts'
import { type Counts, initialCounts } from '../counts.ts'
import type { Engine, Transaction, Written } from '../engine.ts'
import type { Range } from '../keys.ts'
import { type Address, Database } from './database.ts'
import { type Header, type Owner, refused } from './schema.ts'
import { relationOf, Statements } from './statements.ts'

/**
 * Parses the counts in a header.
 * @throws EtalonError `gateway/store-failed` if a move into the tables is incomplete, or if the counts are missing
 */
export function countsIn({ counts, moving }: Header): Counts {
  if (moving !== null) {
    throw refused('this database holds a partially moved archive', 'Run `etalon gateway move` again.')
  }
  if (counts === null) throw refused("the archive's row counts are missing", 'Restore the database from a backup.')
  return { ...initialCounts(), ...JSON.parse(counts) }
}

const relationsOf = (ranges: readonly Range<unknown>[]): ReadonlySet<string> =>
  new Set(ranges.map(({ gt }) => relationOf(gt)))

/** The rows of an archive in PostgreSQL, which any number of gateways share. */
export class PostgresEngine implements Engine {
  readonly member = randomBytes(6).toString('hex')
  /** Never resolves, because a running gateway retries after any PostgreSQL failure. */
  readonly failed = new Promise<EtalonError>(() => undefined)
  counts = initialCounts()
  epoch = ''
  readonly #database: Database
  readonly #writeLock = new AccessQueue()
  /** The version of this process's last commit. */
  #committed = 0

  /**
   * Opens the engine. This succeeds even if the database is unreachable.
   * @throws EtalonError the errors of `Database.transaction`, except `gateway/database-away`
   */
  static async open(address: Address, owner: Owner): Promise<PostgresEngine> {
    const engine = new PostgresEngine(new Database(address, owner))
    try {
      await engine.read(async () => undefined)
    } catch (error) {
      if (error instanceof EtalonError && error.code === 'gateway/database-away') return engine
      await engine.close()
      throw error
    }
    return engine
  }

  private constructor(database: Database) {
    this.#database = database
  }

  get lockedMs(): number {
    return this.#database.lockedMs
  }

  read<T>(task: (transaction: Transaction) => Promise<T>): Promise<T> {
    return this.#database.transaction('read', (client, header) => {
      const counts = countsIn(header)
      if (counts.sharing.version >= this.counts.sharing.version) this.counts = counts
      return task(new Statements(client, this.#database.named, counts))
    })
  }

  write<T extends Written>(task: (transaction: Transaction) => Promise<T>): Promise<T> {
    return this.#locked(async (statements) => {
      const result = await task(statements)
      await statements.write(result)
      return result
    })
  }

  #locked<T extends Pick<Written, 'counts'>>(task: (statements: Statements) => Promise<T>): Promise<T> {
    return this.#writeLock.write(async () => {
      const result = await this.#database.transaction('write', (client, header) => {
        const counts = countsIn(header)
        const { sharing } = counts
        const ownVersion = sharing.members[this.member] ?? this.#committed
        const hasLostCommits = sharing.version < this.counts.sharing.version || ownVersion < this.#committed
        if (hasLostCommits) sharing.lostMs = Date.now()
        // The new version must also exceed that of any lost commit, so that newer counts always have a higher version.
        sharing.version = Math.max(sharing.version, this.counts.sharing.version) + 1
        sharing.members[this.member] = sharing.version
        this.epoch = header.epoch
        return task(new Statements(client, this.#database.named, counts))
      })
      this.#committed = result.counts.sharing.version
      if (this.#committed > this.counts.sharing.version) this.counts = result.counts
      return result
    })
  }

  async clear(range: Range<unknown>, kept: ReadonlySet<string>): Promise<void> {
    await this.#locked(async (statements) => {
      await statements.clear(range, kept)
      return { counts: statements.counts }
    })
  }

  async compact(ranges: readonly Range<unknown>[]): Promise<void> {
    try {
      for (const table of relationsOf(ranges)) {
        await this.#database.vacuum(table)
        await this.#database.shrinkIndexes(table)
      }
    } catch (error) {
      // A backup may be locking the tables, or a timeout may cancel VACUUM behind a connection pooler. Both are
      // harmless, because autovacuum reclaims the space later.
      if (errorCode(error) !== 'gateway/database-away') throw error
    }
  }

  async purge(ranges: readonly Range<unknown>[]): Promise<void> {
    for (const table of relationsOf(ranges)) await this.#database.vacuum(table)
  }

  async close(): Promise<void> {
    this.#database.close()
  }
}
