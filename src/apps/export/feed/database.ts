import { pipeline } from 'node:stream/promises'
import pg from 'pg'
import { from as copyFrom } from 'pg-copy-streams'
import { EtalonError } from '../../../base/errors.ts'
import type { Height } from '../../../protocol/types/index.ts'
import { isPermanent, ownTimeouts, Pool } from '../../postgres/index.ts'
import { SQL_TYPES } from '../tables/cells.ts'
import { type Row, rowsOfStored, type StoredEvent } from '../tables/rows.ts'
import {
  type Column,
  LATER_EVENTS,
  LATER_TABLES,
  REVISED_TABLES,
  SCHEMA_VERSION,
  TABLE_NAMES,
  TABLES,
  type TableName,
  tablesAfter,
} from '../tables/schema.ts'
import { copyText, type Position, type Run } from './copy-text.ts'

/**
 * Timeout for a PostgreSQL transaction in which a feed writes rows.
 * @limit ms. Beyond the limit: The feed reconnects and retries the transaction.
 */
const COMMIT_MS_MAX = 120_000
/**
 * Timeout for reading a feed's cursor, which an idle feed does every second.
 * @limit ms. Beyond the limit: The feed reports the database as unavailable, and reconnects.
 */
const LOOK_MS_MAX = 15_000
/**
 * Maximum time that a feed waits for a PostgreSQL lock.
 * @limit ms. Beyond the limit: The feed reports the timeout, and retries the transaction.
 */
const LOCK_MS_MAX = 5_000
/**
 * Approximate number of events that one transaction backfills into the later tables (those added by a newer schema
 * version). A block is never split.
 */
const FILL_EVENTS = 4_096
/** SQL expression, evaluated on the cursor row, for the height up to which `LATER_TABLES` have been backfilled. */
const FILLED = 'greatest(filled_height, first_height - 1)'
/** Advisory lock key that serializes the setup of feeds that start together. The value is arbitrary. */
const SET_UP_LOCK = 0x6574616c

export interface Target {
  /** The PostgreSQL connection URL (see docs/reference/postgres.md). */
  readonly url: string
  readonly schema: string
  /** Network id, hexadecimal. */
  readonly network: string
  /** The first block to copy, if the tables are empty. */
  readonly from?: Height | undefined
}

interface Cursor {
  readonly network: string
  readonly schema_version: number
  readonly first_height: string
  readonly height: string
  readonly hash: string | null
  readonly block_time: Date | null
  /**
   * The height up to which the tables added by a newer schema version have been backfilled. Earlier releases neither
   * create this column nor update it when they advance `height`.
   */
  readonly filled_height?: string
  readonly read_only: boolean
}

/**
 * The last block in the tables, and how many blocks may still need backfilling into the later tables (those added by a
 * newer schema version).
 */
export interface Stored extends Position {
  readonly unfilled: number
}

const quoted = (names: readonly string[]): string => names.map(pg.escapeIdentifier).join(', ')
const columnsOf = (table: TableName): string => quoted(TABLES[table].columns.map(({ name }) => name))
const definitionOf = ({ name, type }: Column): string => `${quoted([name])} ${SQL_TYPES[type]}`
const heightsOf = (rows: readonly Row[]): readonly Height[] => [...new Set(rows.map(([height]) => Number(height)))]

/**
 * A connection to a feed's tables. The feed's position (its cursor) is stored in the only row of the table
 * `etalon_feed`.
 */
export class Database {
  readonly #pool: Pool
  readonly #target: Target
  /** The connection that ran the table setup. A new connection may reach a server that lacks the tables. */
  #prepared: pg.Client | undefined

  constructor(target: Target) {
    this.#target = target
    this.#pool = new Pool({ url: target.url, name: 'etalon feed', size: 1 })
  }

  /**
   * Reads the cursor. On a new connection, it first creates any missing tables: all of them, or only those that an
   * earlier release did not have.
   * @throws EtalonError `feed/other-network`, `feed/other-tables`, `feed/refused`; any other error may be transient
   */
  position(): Promise<Stored> {
    return this.#inTransaction(LOOK_MS_MAX, async (client) => {
      if (client !== this.#prepared) await this.#prepare(client)
      this.#prepared = client
      const select = `SELECT *, current_setting('transaction_read_only')::boolean AS read_only FROM ${this.#named('etalon_feed')}`
      const [cursor] = (await client.query<Cursor>(select)).rows
      const position = this.#checked(cursor)
      if (cursor?.read_only) throw new Error('the database is read-only')
      const { schema_version: version, first_height: first, filled_height: stored } = cursor as Cursor
      const isCurrent = version === SCHEMA_VERSION && stored !== undefined
      if (!isCurrent) await this.#upgrade(client, version)
      const filled = Math.max(isCurrent ? Number(stored) : 0, Number(first) - 1)
      return { ...position, unfilled: Math.max(0, position.height - filled) }
    })
  }

  async #prepare(client: pg.Client): Promise<void> {
    const { rows } = await client.query<{ encoding: string }>(
      `SELECT current_setting('server_encoding') AS encoding, pg_advisory_xact_lock(${SET_UP_LOCK})`,
    )
    const encoding = rows[0]?.encoding
    if (encoding !== 'UTF8') throw new EtalonError('feed/refused', `the database encoding is ${encoding}, not UTF8`)
    if (!(await has(client, 'to_regclass', this.#named('etalon_feed')))) await this.#create(client)
    const { from, network } = this.#target
    if (from === undefined) return
    const move = `UPDATE ${this.#named('etalon_feed')} SET first_height = $1, height = $2 WHERE hash IS NULL AND network = $3`
    await client.query(move, [from, from - 1, network])
  }

  async #upgrade(client: pg.Client, version: number): Promise<void> {
    const cursor = this.#named('etalon_feed')
    await client.query(`ALTER TABLE ${cursor} ADD IF NOT EXISTS filled_height bigint NOT NULL DEFAULT 0`)
    await this.#createTables(client, tablesAfter(version))
    for (const name of REVISED_TABLES) {
      for (const column of TABLES[name].columns.filter(({ added = 1 }) => added > version))
        await client.query(`ALTER TABLE ${this.#named(name)} ADD IF NOT EXISTS ${definitionOf(column)}`)
    }
    await client.query(`UPDATE ${cursor} SET schema_version = $1, filled_height = 0`, [SCHEMA_VERSION])
  }

  #named(table: string): string {
    return `${quoted([this.#target.schema])}.${table}`
  }

  async #create(client: pg.Client): Promise<void> {
    const { schema, network } = this.#target
    // Check first, because CREATE SCHEMA IF NOT EXISTS needs the privilege to create a schema even if it already
    // exists.
    if (!(await has(client, 'to_regnamespace', quoted([schema]))))
      await client.query(`CREATE SCHEMA ${quoted([schema])}`)
    await this.#createTables(client, TABLE_NAMES)
    await client.query(`CREATE TABLE ${this.#named('etalon_feed')} (network text PRIMARY KEY, schema_version integer NOT NULL,
      first_height bigint NOT NULL, height bigint NOT NULL, hash text, block_time timestamptz,
      filled_height bigint NOT NULL DEFAULT 0)`)
    await client.query(`INSERT INTO ${this.#named('etalon_feed')} VALUES ($1, $2, 1, 0)`, [network, SCHEMA_VERSION])
  }

  async #createTables(client: pg.Client, names: readonly TableName[]): Promise<void> {
    for (const name of names) {
      const { columns, key } = TABLES[name]
      const typed = columns.map(definitionOf)
      await client.query(`CREATE TABLE ${this.#named(name)} (${typed.join(', ')}, PRIMARY KEY (${quoted(key)}))`)
    }
  }

  #checked(cursor: Cursor | undefined): Position {
    const { network, from } = this.#target
    if (cursor === undefined) throw new EtalonError('feed/other-tables', 'the table etalon_feed is empty')
    if (cursor.network !== network) {
      throw new EtalonError(
        'feed/other-network',
        `the tables belong to network ${cursor.network}, but the genesis file to ${network}`,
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

  /** Commits the rows and the cursor atomically. After an error the outcome is unknown, so read the cursor again. */
  commit({ after, last, tables }: Run): Promise<void> {
    return this.#inTransaction(COMMIT_MS_MAX, async (client) => {
      const { rowCount } = await client.query(
        `UPDATE ${this.#named('etalon_feed')} SET height = $1, hash = $2, block_time = $3,
          filled_height = CASE WHEN ${FILLED} >= height THEN $1 ELSE filled_height END WHERE height = $4`,
        [last.height, last.hash, new Date(last.timeMs ?? 0).toISOString(), after.height],
      )
      if (rowCount !== 1) throw new Error('another feed or a restore has moved the cursor')
      for (const [name, { chunks }] of tables) await this.#copy(client, name, Buffer.concat(chunks))
    })
  }

  /**
   * Backfills the next few blocks into the tables that a schema upgrade added or revised. Blocks exported before the
   * upgrade have no rows there, or outdated ones.
   * @returns the number of blocks that remain, and the number of rows added to each table
   */
  fill(): Promise<{ readonly unfilled: number; readonly rows: ReadonlyMap<TableName, number> }> {
    const cursor = this.#named('etalon_feed')
    return this.#inTransaction(COMMIT_MS_MAX, async (client) => {
      const [at] = (await client.query(`SELECT ${FILLED} AS filled, height FROM ${cursor} FOR UPDATE`)).rows
      const selectEnd = `SELECT height FROM ${this.#named('events')} WHERE height > $1 ORDER BY height OFFSET $2 LIMIT 1`
      const [end = at] = (await client.query(selectEnd, [at.filled, FILL_EVENTS])).rows
      const rows = await this.#fillBetween(client, Number(at.filled), Number(end.height))
      await client.query(`UPDATE ${cursor} SET filled_height = $1`, [end.height])
      return { unfilled: Number(at.height) - Number(end.height), rows }
    })
  }

  async #fillBetween(client: pg.Client, after: Height, to: Height): Promise<ReadonlyMap<TableName, number>> {
    const between = 'height > $1 AND height <= $2'
    const selectEvents = `SELECT height, e.block_time, transaction_index, e.transaction_id, e.event_index, e.name,
        e.data::text, t.result::text
      FROM ${this.#named('events')} e
      LEFT JOIN (SELECT * FROM ${this.#named('transactions')} WHERE ${between}) t USING (height, transaction_index)
      WHERE ${between} AND e.name = ANY($3) ORDER BY height, transaction_index, e.event_index`
    const events = (await client.query<StoredEvent>(selectEvents, [after, to, LATER_EVENTS])).rows
    const added = new Map<TableName, number>()
    for (const name of LATER_TABLES) {
      const rows = rowsOfStored(name, events)
      if (rows.length === 0) continue
      const count = REVISED_TABLES.includes(name)
        ? await this.#replace(client, name, rows)
        : await this.#addMissing(client, name, rows)
      if (count > 0) added.set(name, count)
    }
    return added
  }

  /** Adds the rows of the blocks that the table lacks, and returns their number. It has all of a block's rows or none. */
  async #addMissing(client: pg.Client, table: TableName, rows: readonly Row[]): Promise<number> {
    const select = `SELECT DISTINCT height FROM ${this.#named(table)} WHERE height = ANY($1)`
    const present = new Set((await client.query(select, [heightsOf(rows)])).rows.map(({ height }) => Number(height)))
    const lacking = rows.filter(([height]) => !present.has(Number(height)))
    if (lacking.length > 0) await this.#copy(client, table, copyText(table, lacking))
    return lacking.length
  }

  /** Replaces the stored rows of the blocks that `rows` come from, and returns by how many the table has grown. */
  async #replace(client: pg.Client, table: TableName, rows: readonly Row[]): Promise<number> {
    const { rowCount } = await client.query(`DELETE FROM ${this.#named(table)} WHERE height = ANY($1)`, [
      heightsOf(rows),
    ])
    await this.#copy(client, table, copyText(table, rows))
    return rows.length - (rowCount ?? 0)
  }

  #copy(client: pg.Client, table: TableName, text: Buffer): Promise<void> {
    return pipeline([text], client.query(copyFrom(`COPY ${this.#named(table)} (${columnsOf(table)}) FROM STDIN`)))
  }

  #inTransaction<T>(timeoutMs: number, task: (client: pg.Client) => Promise<T>): Promise<T> {
    const run = async (client: pg.Client): Promise<T> => {
      // Set server-side timeouts, so that if the feed gives up, its backend does not keep holding or waiting for a
      // lock.
      const timeouts = await ownTimeouts(client, { lockMs: LOCK_MS_MAX, idleMs: timeoutMs })
      await client.query(`BEGIN; ${timeouts}`)
      const result = await task(client)
      await client.query('COMMIT')
      return result
    }
    return this.#pool.use(run, timeoutMs).catch((error: Error) => {
      throw isPermanent(error)
        ? new EtalonError('feed/refused', `PostgreSQL: ${error.message}`, { cause: error })
        : error
    })
  }

  /** Closes the connection, which rolls back any open transaction. */
  close(): void {
    this.#pool.close()
  }
}

async function has(client: pg.Client, find: 'to_regclass' | 'to_regnamespace', name: string): Promise<boolean> {
  return (await client.query(`SELECT WHERE ${find}($1) IS NOT NULL`, [name])).rowCount === 1
}
