import { pipeline } from 'node:stream/promises'
import pg from 'pg'
import { from as copyFrom } from 'pg-copy-streams'
import { EtalonError } from '../../base/errors.js'
import type { Height } from '../../types/index.js'
import { SQL_TYPES } from '../cells.js'
import { SCHEMA_VERSION, TABLE_NAMES, TABLES, type TableName, tablesAfter } from '../schema.js'
import type { Position, Run } from './copy-text.js'

/**
 * Time for one transaction of a feed.
 * @limit ms: The feed connects again, and repeats it.
 */
const COMMIT_MS_MAX = 120_000
const CONNECT_MS = 10_000
/** Makes two feeds that start together take turns. Any number would do. */
const SET_UP_LOCK = 0x6574616c

/** Classes of SQLSTATE that pass: connection, read-only standby or timeout, rollback, resources, locks, shutdown, I/O. */
const PASSING = /^(08|25|40|53|55|57|58)/

export interface Target {
  /** As libpq writes it. The variables PGPASSWORD and the like fill in what it lacks. */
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
}

const quoted = (names: readonly string[]): string => names.map(pg.escapeIdentifier).join(', ')
const columnsOf = (table: TableName): string => quoted(TABLES[table].columns.map(({ name }) => name))

/** One connection to the tables of a feed. The table `etalon_feed` has one row: the cursor. */
export class Database {
  readonly #client: pg.Client
  readonly #target: Target

  constructor(target: Target) {
    this.#target = target
    this.#client = new pg.Client({
      connectionString: target.url,
      fallback_application_name: 'etalon feed',
      connectionTimeoutMillis: CONNECT_MS,
      keepAlive: true,
    })
    // A lost connection also fails the next query, which reports it.
    this.#client.on('error', () => undefined)
  }

  /**
   * Connects, and creates the tables that are missing: all, or those that an earlier release lacked.
   * @throws EtalonError `feed/other-network`, `feed/other-tables`, `feed/refused`; any other error may pass
   */
  async open(): Promise<Position> {
    await this.#client.connect().catch(explain)
    return await this.#inTransaction(async () => {
      const { rows } = await this.#client.query<{ encoding: string }>(
        `SELECT current_setting('server_encoding') AS encoding, pg_advisory_xact_lock(${SET_UP_LOCK})`,
      )
      const encoding = rows[0]?.encoding
      if (encoding !== 'UTF8')
        throw new EtalonError('feed/refused', `the database has the encoding ${encoding}, not UTF8`)
      if (!(await this.#has('to_regclass', this.#named('etalon_feed')))) await this.#create()
      const { from, network } = this.#target
      if (from !== undefined) {
        const move = `UPDATE ${this.#named('etalon_feed')} SET first_height = $1, height = $2 WHERE hash IS NULL AND network = $3`
        await this.#client.query(move, [from, from - 1, network])
      }
      const [cursor] = (await this.#client.query<Cursor>(`SELECT * FROM ${this.#named('etalon_feed')}`)).rows
      const position = this.#checked(cursor)
      const lacking = tablesAfter(cursor?.schema_version ?? SCHEMA_VERSION)
      if (lacking.length === 0) return position
      await this.#createTables(lacking)
      await this.#client.query(`UPDATE ${this.#named('etalon_feed')} SET schema_version = $1`, [SCHEMA_VERSION])
      return position
    })
  }

  #named(table: string): string {
    return `${quoted([this.#target.schema])}.${table}`
  }

  async #has(find: 'to_regclass' | 'to_regnamespace', name: string): Promise<boolean> {
    return (await this.#client.query(`SELECT WHERE ${find}($1) IS NOT NULL`, [name])).rowCount === 1
  }

  async #create(): Promise<void> {
    const client = this.#client
    const { schema, network } = this.#target
    // IF NOT EXISTS would need the right to create a schema even if it exists.
    if (!(await this.#has('to_regnamespace', quoted([schema])))) await client.query(`CREATE SCHEMA ${quoted([schema])}`)
    await this.#createTables(TABLE_NAMES)
    await client.query(`CREATE TABLE ${this.#named('etalon_feed')} (network text PRIMARY KEY, schema_version integer NOT NULL,
      first_height bigint NOT NULL, height bigint NOT NULL, hash text, block_time timestamptz)`)
    await client.query(`INSERT INTO ${this.#named('etalon_feed')} VALUES ($1, $2, 1, 0)`, [network, SCHEMA_VERSION])
  }

  async #createTables(names: readonly TableName[]): Promise<void> {
    for (const name of names) {
      const { columns, key } = TABLES[name]
      const typed = columns.map((it) => `${quoted([it.name])} ${SQL_TYPES[it.type]}`)
      await this.#client.query(`CREATE TABLE ${this.#named(name)} (${typed.join(', ')}, PRIMARY KEY (${quoted(key)}))`)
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

  /** Commits rows and cursor together. After an error, it is unknown whether they were; open the database again. */
  commit({ after, last, tables }: Run): Promise<void> {
    return this.#inTransaction(async () => {
      const { rowCount } = await this.#client.query(
        `UPDATE ${this.#named('etalon_feed')} SET height = $1, hash = $2, block_time = $3 WHERE height = $4`,
        [last.height, last.hash, new Date(last.timeMs ?? 0).toISOString(), after.height],
      )
      if (rowCount !== 1) throw new Error('another feed has moved the cursor')
      for (const [name, { chunks }] of tables) {
        const copy = copyFrom(`COPY ${this.#named(name)} (${columnsOf(name)}) FROM STDIN`)
        await pipeline([Buffer.concat(chunks)], this.#client.query(copy))
      }
    })
  }

  async #inTransaction<T>(task: () => Promise<T>): Promise<T> {
    let timer: NodeJS.Timeout | undefined
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(reject, COMMIT_MS_MAX, new Error(`no answer within ${COMMIT_MS_MAX / 1_000} s`))
    })
    const run = async (): Promise<T> => {
      // A feed that is cut off must not keep the cursor locked.
      await this.#client.query(`BEGIN; SET LOCAL idle_in_transaction_session_timeout = ${COMMIT_MS_MAX}`)
      const result = await task()
      await this.#client.query('COMMIT')
      return result
    }
    return await Promise.race([run(), late])
      .catch(explain)
      .finally(() => clearTimeout(timer))
  }

  /** Rolls back an open transaction. */
  close(): void {
    this.#client.end().catch(() => undefined)
  }
}

/** Turns an error that waiting does not cure into an `EtalonError`. */
function explain(error: Error): never {
  const isFinal =
    error instanceof pg.DatabaseError ? !PASSING.test(error.code ?? '') : /SASL|SSL|certificate/i.test(error.message)
  if (!isFinal || error instanceof EtalonError) throw error
  throw new EtalonError('feed/refused', `PostgreSQL: ${error.message}`, { cause: error })
}
