import pg from 'pg'
import { EtalonError } from '../../../../base/errors.ts'
import { errorMessage } from '../../../../base/thrown.ts'
import { isPermanent, ownTimeouts, Pool, queryWithoutTimeouts } from '../../../postgres/index.ts'
import { KEYS } from '../keys.ts'
import {
  checkOwner,
  type Header,
  LOCK_CLASS,
  lockOfWriters,
  MIGRATIONS,
  type Names,
  namesIn,
  type Owner,
  oidOf,
  selectCurrent,
  setUp,
} from './schema.ts'

/**
 * Maximum number of PostgreSQL connections that a gateway uses for reading. It has one more for writing.
 * @limit connections. Beyond the limit: Further reads wait.
 */
const READERS_MAX = 4
/**
 * Timeout for one of a gateway's PostgreSQL transactions. Migrations, backups and exports have none.
 * @limit ms. Beyond the limit: The gateway reconnects and retries.
 */
const TRANSACTION_MS_MAX = 60_000
/**
 * Time a gateway may idle in a transaction, or wait for a lock.
 * @limit ms. Beyond the limit: The transaction is rolled back, so a paused gateway cannot block the others.
 */
const LOCK_MS_MAX = 10_000
/** Only tables below this size are reindexed, so that the table lock is held only briefly. */
const REINDEXED_BYTES = 32 * 1024 * 1024
/** The longest delay that timers support, used in place of no timeout. */
const UNBOUNDED_MS = 2 ** 31 - 1
const LOCK_NOT_AVAILABLE = '55P03'

export interface Address {
  /** A connection URL, as accepted by `psql`. */
  readonly url: string
  /** Defaults to the first schema in the role's search path. */
  readonly schema?: string | undefined
}

/** The kind of transaction. `copy` reads a single snapshot, with no time limit. */
type Access = 'read' | 'write' | 'copy'

/** Manages the connections to an archive's tables. They keep no state between transactions, as PgBouncer requires. */
export class Database {
  readonly named: Names
  /** Total time for which this process has held the write lock, in ms. */
  lockedMs = 0
  readonly #schema: string | undefined
  readonly #owner: Owner
  readonly #readers: Pool
  readonly #writer: Pool
  #ready: Promise<void> | undefined

  constructor({ url, schema }: Address, owner: Owner) {
    this.named = namesIn(schema)
    this.#schema = schema
    this.#owner = owner
    this.#readers = new Pool({ url, name: 'etalon gateway', size: READERS_MAX })
    this.#writer = new Pool({ url, name: 'etalon gateway', size: 1 })
  }

  /**
   * Runs a task in a transaction. If the owner specifies a network, the first call creates or migrates the tables.
   * @throws EtalonError `gateway/database-away`, `gateway/database-refused`, and the errors of `setUp`
   */
  async transaction<T>(
    access: Access,
    task: (client: pg.Client, header: Header & { readonly epoch: string }) => Promise<T>,
  ): Promise<T> {
    await this.#setUp()
    // A copy must also work on schema version 1, which has no `CURRENT` table, so it looks up the counts itself.
    const counts = access === 'copy' ? 'counts' : `(${selectCurrent(this.named, 'value', `'${KEYS.counts}'`)})`
    const begin = [
      ...(access === 'write' ? [lockOfWriters(this.named)] : []),
      // A snapshot does not protect against dropped partitions, so a copy locks the partitioned tables.
      ...(access === 'copy' ? [`LOCK ${this.named('runs')}, ${this.named('trees')} IN ACCESS SHARE MODE`] : []),
      `SELECT id, schema_version, network, organization, moving, ${counts} AS counts,
        concat(pg_postmaster_start_time(), tableoid) AS epoch FROM ${this.named()}`,
    ]
    const run = async (client: pg.Client): Promise<{ readonly result: T } | { readonly error: unknown }> => {
      const statements = [await beginning(client, access), ...begin]
      const results = (await client.query(statements.join(';'))) as unknown as pg.QueryResult[]
      const startMs = performance.now()
      try {
        const result = await task(client, checkOwner(results.at(-1)?.rows[0], this.#owner))
        await client.query('COMMIT')
        return { result }
      } catch (error) {
        // If the rollback succeeds, the connection still works and the error came from the task itself. Return that
        // error as a value, so that it is not reported as a database failure.
        if (error instanceof pg.DatabaseError) throw error
        return await client.query('ROLLBACK').then(
          () => ({ error }),
          () => Promise.reject(error),
        )
      } finally {
        if (access === 'write') this.lockedMs += performance.now() - startMs
      }
    }
    const pool = access === 'write' ? this.#writer : this.#readers
    const outcome = await pool.use(run, access === 'copy' ? UNBOUNDED_MS : TRANSACTION_MS_MAX).catch(async (error) => {
      if ((error as pg.DatabaseError).code === LOCK_NOT_AVAILABLE) await this.#endSilentWriter()
      return explain(error)
    })
    if ('error' in outcome) throw outcome.error
    return outcome.result
  }

  #setUp(): Promise<void> {
    this.#ready ??= this.#writer
      .use(async (client, liftTimeout) => {
        await client.query(await beginning(client, 'write'))
        // A migration runs without a timeout: its duration grows with the archive, and a retry would be no faster.
        await setUp(client, this.#schema, this.#owner, MIGRATIONS, liftTimeout)
        await client.query('COMMIT')
      }, TRANSACTION_MS_MAX)
      .catch((error: unknown) => {
        this.#ready = undefined
        explain(error)
      })
    return this.#ready
  }

  /**
   * Terminates a writer that holds the lock and has stalled in the middle of a message, which no PostgreSQL timeout
   * covers. A commit that is waiting for a standby is left alone, because terminating its session would make the commit
   * visible before the standby has it.
   */
  async #endSilentWriter(): Promise<void> {
    const end = `SELECT pg_terminate_backend(pid) FROM pg_locks JOIN pg_stat_activity USING (pid)
      WHERE locktype = 'advisory' AND granted AND classid = ${LOCK_CLASS} AND objid = ${oidOf(this.named)} AND datname = current_database()
      AND wait_event_type = 'Client' AND state_change < now() - interval '${LOCK_MS_MAX / 2} ms'`
    await this.#readers.use((client) => client.query(end), LOCK_MS_MAX).catch(() => undefined)
  }

  /** Vacuums a table, unless another session, such as autovacuum, holds a conflicting lock on it. */
  async vacuum(table: string): Promise<void> {
    const vacuum = (client: pg.Client): Promise<void> =>
      queryWithoutTimeouts(client, `VACUUM (SKIP_LOCKED, INDEX_CLEANUP ON) ${this.named(table)}`)
    await this.#readers.use(vacuum, UNBOUNDED_MS).catch((error) => explain(error, `VACUUM ${this.named(table)}: `))
  }

  /**
   * Rebuilds a table's indexes, which VACUUM never shrinks. This locks the table, so it is done only if the table is
   * almost empty.
   */
  async shrinkIndexes(table: string): Promise<void> {
    await this.transaction('write', async (client) => {
      const isWorthIt = `SELECT WHERE pg_table_size($1) < least(pg_indexes_size($1) / 4, ${REINDEXED_BYTES})`
      if ((await client.query(isWorthIt, [this.named(table)])).rowCount === 0) return
      await client.query(`SET LOCAL lock_timeout = '1s'; REINDEX TABLE ${this.named(table)}`)
    })
  }

  close(): void {
    this.#readers.close()
    this.#writer.close()
  }
}

async function beginning(client: pg.Client, access: Access): Promise<string> {
  const begin = `BEGIN ISOLATION LEVEL ${access === 'write' ? 'READ COMMITTED' : 'REPEATABLE READ READ ONLY'}`
  const timeouts = await ownTimeouts(client, { lockMs: LOCK_MS_MAX, idleMs: access === 'copy' ? 0 : LOCK_MS_MAX })
  // Force index scans: the tables fill and empty too fast for their statistics, and every statement selects by key.
  const settings = ['enable_seqscan', 'enable_bitmapscan', 'jit'].map((name) => `${name} = off`)
  const durable =
    "SELECT set_config('synchronous_commit', 'on', true) WHERE current_setting('synchronous_commit') = 'off'"
  return [begin, timeouts, ...settings.map((it) => `SET LOCAL ${it}`), ...(access === 'write' ? [durable] : [])].join(
    ';',
  )
}

function explain(cause: unknown, context = ''): never {
  if (cause instanceof EtalonError) throw cause
  const code = isPermanent(cause) ? 'gateway/database-refused' : 'gateway/database-away'
  throw new EtalonError(code, `PostgreSQL: ${context}${errorMessage(cause)}`, { cause })
}
