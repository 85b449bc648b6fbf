import { pipeline } from 'node:stream/promises'
import pg from 'pg'
import { from as copyFrom } from 'pg-copy-streams'
import { EtalonError } from '../../../base/errors.js'
import type { Height } from '../../../protocol/types/index.js'
import { isLasting, Pool } from '../../postgres/pool.js'
import { SQL_TYPES } from '../tables/cells.js'
import { SCHEMA_VERSION, TABLE_NAMES, TABLES, type TableName, tablesAfter } from '../tables/schema.js'
import type { Position, Run } from './copy-text.js'

/**
 * Time for one transaction of a feed.
 * @limit ms: The feed connects again, and repeats it.
 */
const COMMIT_MS_MAX = 120_000
/**
 * Time for a feed to read its cursor, which it does every second.
 * @limit ms: The feed reports that the database is away, and connects again.
 */
const LOOK_MS_MAX = 15_000
/**
 * Time for which a feed waits for a lock in PostgreSQL.
 * @limit ms: The feed reports it, and repeats the transaction.
 */
const LOCK_MS_MAX = 5_000
/** Makes two feeds that start together take turns. Any number would do. */
const SET_UP_LOCK = 0x6574616c

export interface Target {
  /** See docs/reference/postgres.md. */
  readonly url: string
  readonly schema: string
  /** Network id, hexadecimal. */
  readonly network: string
  /** First block, if the tables are empty. */
  readonly from?: Height | undefined
}

interface Cursor {
  readonly network: string
  readonly schema_version: number
  readonly first_height: string
  readonly height: string
  readonly hash: string | null
  readonly block_time: Date | null
  readonly read_only: boolean
}

const quoted = (names: readonly string[]): string => names.map(pg.escapeIdentifier).join(', ')
const columnsOf = (table: TableName): string => quoted(TABLES[table].columns.map(({ name }) => name))

/** One connection to the tables of a feed. The table `etalon_feed` has one row: the cursor. */
export class Database {
  readonly #pool: Pool
  readonly #target: Target
  /** The connection that has set the tables up. Another one may lead to a server that lacks them. */
  #prepared: pg.Client | undefined

  constructor(target: Target) {
    this.#target = target
    this.#pool = new Pool({ url: target.url, name: 'etalon feed', size: 1 })
  }

  /**
   * Reads the cursor. A new connection first creates the tables that are missing: all, or those that an earlier release
   * lacked.
   * @throws EtalonError `feed/other-network`, `feed/other-tables`, `feed/refused`; any other error may pass
   */
  position(): Promise<Position> {
    return this.#inTransaction(LOOK_MS_MAX, async (client) => {
      if (client !== this.#prepared) await this.#prepare(client)
      this.#prepared = client
      const select = `SELECT *, current_setting('transaction_read_only')::boolean AS read_only FROM ${this.#named('etalon_feed')}`
      const [cursor] = (await client.query<Cursor>(select)).rows
      const position = this.#checked(cursor)
      if (cursor?.read_only) throw new Error('the database takes no writes')
      const lacking = tablesAfter(cursor?.schema_version ?? SCHEMA_VERSION)
      if (lacking.length === 0) return position
      await this.#createTables(client, lacking)
      await client.query(`UPDATE ${this.#named('etalon_feed')} SET schema_version = $1`, [SCHEMA_VERSION])
      return position
    })
  }

  async #prepare(client: pg.Client): Promise<void> {
    const { rows } = await client.query<{ encoding: string }>(
      `SELECT current_setting('server_encoding') AS encoding, pg_advisory_xact_lock(${SET_UP_LOCK})`,
    )
    const encoding = rows[0]?.encoding
    if (encoding !== 'UTF8')
      throw new EtalonError('feed/refused', `the database has the encoding ${encoding}, not UTF8`)
    if (!(await has(client, 'to_regclass', this.#named('etalon_feed')))) await this.#create(client)
    const { from, network } = this.#target
    if (from === undefined) return
    const move = `UPDATE ${this.#named('etalon_feed')} SET first_height = $1, height = $2 WHERE hash IS NULL AND network = $3`
    await client.query(move, [from, from - 1, network])
  }

  #named(table: string): string {
    return `${quoted([this.#target.schema])}.${table}`
  }

  async #create(client: pg.Client): Promise<void> {
    const { schema, network } = this.#target
    // IF NOT EXISTS would need the right to create a schema even if it exists.
    if (!(await has(client, 'to_regnamespace', quoted([schema]))))
      await client.query(`CREATE SCHEMA ${quoted([schema])}`)
    await this.#createTables(client, TABLE_NAMES)
    await client.query(`CREATE TABLE ${this.#named('etalon_feed')} (network text PRIMARY KEY, schema_version integer NOT NULL,
      first_height bigint NOT NULL, height bigint NOT NULL, hash text, block_time timestamptz)`)
    await client.query(`INSERT INTO ${this.#named('etalon_feed')} VALUES ($1, $2, 1, 0)`, [network, SCHEMA_VERSION])
  }

  async #createTables(client: pg.Client, names: readonly TableName[]): Promise<void> {
    for (const name of names) {
      const { columns, key } = TABLES[name]
      const typed = columns.map((it) => `${quoted([it.name])} ${SQL_TYPES[it.type]}`)
      await client.query(`CREATE TABLE ${this.#named(name)} (${typed.join(', ')}, PRIMARY KEY (${quoted(key)}))`)
    }
  }

  #checked(cursor: Cursor | undefined): Position {
    const { network, from } = this.#target
    if (cursor === undefined) throw new EtalonError('feed/other-tables', 'the table etalon_feed is empty')
    if (cursor.network !== network) {
      throw new EtalonError(
        'feed/other-network',
        `the tables are of network ${cursor.network}, the genesis of ${network}`,
      )
    }
    if (cursor.schema_version > SCHEMA_VERSION) {
      throw new EtalonError(
        'feed/other-tables',
        `the tables have version ${cursor.schema_version}, not ${SCHEMA_VERSION}`,
      )
    }
    if (from !== undefined && from !== Number(cursor.first_height)) {
      throw new EtalonError('feed/other-tables', `the tables begin at height ${cursor.first_height}, not ${from}`)
    }
    return { height: Number(cursor.height), hash: cursor.hash, timeMs: cursor.block_time?.getTime() ?? null }
  }

  /** Commits rows and cursor together. After an error, it is unknown whether they were; read the cursor again. */
  commit({ after, last, tables }: Run): Promise<void> {
    return this.#inTransaction(COMMIT_MS_MAX, async (client) => {
      const { rowCount } = await client.query(
        `UPDATE ${this.#named('etalon_feed')} SET height = $1, hash = $2, block_time = $3 WHERE height = $4`,
        [last.height, last.hash, new Date(last.timeMs ?? 0).toISOString(), after.height],
      )
      if (rowCount !== 1) throw new Error('another feed or a restore has moved the cursor')
      for (const [name, { chunks }] of tables) {
        const copy = copyFrom(`COPY ${this.#named(name)} (${columnsOf(name)}) FROM STDIN`)
        await pipeline([Buffer.concat(chunks)], client.query(copy))
      }
    })
  }

  #inTransaction<T>(timeoutMs: number, task: (client: pg.Client) => Promise<T>): Promise<T> {
    const run = async (client: pg.Client): Promise<T> => {
      // The backend of a feed that has given up must neither keep the cursor locked, nor go on waiting for a lock.
      await client.query(
        `BEGIN; SET LOCAL idle_in_transaction_session_timeout = ${timeoutMs}; SET LOCAL lock_timeout = ${LOCK_MS_MAX}`,
      )
      const result = await task(client)
      await client.query('COMMIT')
      return result
    }
    return this.#pool.use(run, timeoutMs).catch((error: Error) => {
      throw isLasting(error) ? new EtalonError('feed/refused', `PostgreSQL: ${error.message}`, { cause: error }) : error
    })
  }

  /** Rolls back an open transaction. */
  close(): void {
    this.#pool.close()
  }
}

async function has(client: pg.Client, find: 'to_regclass' | 'to_regnamespace', name: string): Promise<boolean> {
  return (await client.query(`SELECT WHERE ${find}($1) IS NOT NULL`, [name])).rowCount === 1
}
