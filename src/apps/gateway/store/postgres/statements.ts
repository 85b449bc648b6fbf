import pg from 'pg'
import type { Counts } from '../counts.ts'
import type { Transaction, Value, Written } from '../engine.ts'
import { isBinary, KEYS, type Range, within } from '../keys.ts'
import { CURRENT, type Names, selectCurrent, tableOf } from './schema.ts'

const { TEXT, BYTEA } = pg.types.builtins
const ARRAY_HEADER_BYTES = 20
/**
 * Number of writes after which a `CURRENT` row moves to its next generation. This limits how many versions of the row a
 * lookup reads. Updates within a generation do not touch the index.
 */
const WRITES_PER_GENERATION = 16

/**
 * Replaces the characters that PostgreSQL text cannot hold, which a serial number or path in a key may contain. Values
 * do not need this, because JSON escapes them.
 */
const storable = (key: string): string => key.replace(/[\0\p{Cs}]/gu, '\ufffd')

/** Encodes an array in PostgreSQL's binary wire format, which avoids the need for escaping. */
function arrayOf(values: readonly Value[]): Buffer {
  const bytes = Buffer.allocUnsafe(values.reduce((sum, it) => sum + 4 + Buffer.byteLength(it), ARRAY_HEADER_BYTES))
  let at = 0
  // The array header: one dimension, no nulls, the element type, the length, and the lower bound of the index.
  const header = [1, 0, typeof values[0] === 'object' ? BYTEA : TEXT, values.length, 1]
  for (const field of header) at = bytes.writeInt32BE(field, at)
  // Each value is prefixed with its byte length, which for a string is known only after writing it.
  for (const value of values) {
    const start = at + 4
    let { length } = value
    if (typeof value === 'string') length = bytes.write(value, start)
    else bytes.set(value, start)
    bytes.writeInt32BE(length, at)
    at = start + length
  }
  return bytes
}

function byTable(keys: Iterable<string>): ReadonlyMap<string, readonly string[]> {
  const groups = new Map<string, string[]>()
  for (const key of keys) {
    const table = tableOf(key)
    const group = groups.get(table) ?? []
    group.push(key)
    groups.set(table, group)
  }
  return groups
}

/** Returns the key prefix shared by all of a closing's runs, or by all rows of its tree. */
const closingOf = (key: string): string => key.slice(0, key.indexOf(' ') + 1)

/** Returns the table or the partition that holds a row. */
export const relationOf = (key: string): string =>
  isBinary(key) ? `${tableOf(key)}_${Number(closingOf(key).split('/')[1])}` : tableOf(key)

/** Runs the SQL statements of one transaction. Each statement reads or writes many rows at once. */
export class Statements implements Transaction {
  readonly counts: Counts
  readonly #client: pg.Client
  readonly #named: Names

  constructor(client: pg.Client, named: Names, counts: Counts) {
    this.#client = client
    this.#named = named
    this.counts = counts
  }

  async #rows<T extends unknown[]>(text: string, ...values: unknown[]): Promise<T[]> {
    return (await this.#client.query<T>({ text, values, rowMode: 'array' })).rows
  }

  /** Reads rows by key. @param from read all rows from this table, instead of choosing the table by key */
  async getMany(keys: readonly string[], from?: string): Promise<readonly (Value | undefined)[]> {
    const asked = keys.map(storable)
    const found = new Map<string, Value>()
    for (const [table, own] of from === undefined ? byTable(asked) : new Map([[from, asked]])) {
      const select =
        table === CURRENT
          ? `SELECT asked, value FROM unnest($1::text[]) asked, LATERAL (${selectCurrent(this.#named, 'value', 'asked')}) newest
            WHERE value IS NOT NULL`
          : `SELECT key, value FROM ${this.#named(table)} WHERE key = ANY($1::text[])`
      for (const [key, value] of await this.#rows<[string, Value]>(select, arrayOf(own))) found.set(key, value)
    }
    return asked.map((key) => found.get(key))
  }

  #scan(columns: string, { gt, lt }: Range<unknown>, limit: number, table = tableOf(gt)): Promise<[string, string][]> {
    const exists = table === CURRENT ? 'AND value IS NOT NULL' : ''
    const select = `SELECT ${columns} FROM ${this.#named(table)} WHERE key > $1 AND key < $2 ${exists} ORDER BY key LIMIT $3`
    return this.#rows(select, storable(gt), storable(lt), limit)
  }

  async keys(range: Range<unknown>, limit: number, table?: string): Promise<readonly string[]> {
    return (await this.#scan('key', range, limit, table)).map(([key]) => key)
  }

  list(range: Range<unknown>, limit: number): ReturnType<Transaction['list']> {
    return this.#scan('key, value', range, limit)
  }

  /** Writes all rows and the counts with one statement. */
  async write({ counts, written }: Written): Promise<void> {
    const values: unknown[] = []
    /** Adds an array to the parameters of the statement. @returns its placeholder */
    const bind = (items: readonly Value[]): string => {
      values.push(arrayOf(items))
      return `$${values.length}::${typeof items[0] === 'string' ? 'text' : 'bytea'}[]`
    }
    const steps: string[] = []
    const rows = new Map<string, Value | undefined>([[KEYS.counts, JSON.stringify(counts)]])
    for (const [key, value] of written) rows.set(storable(key), value)
    for (const [table, keys] of byTable(rows.keys())) {
      if (table === CURRENT) {
        steps.push(...this.#replacing(bind(keys), bind(keys.map((key) => rows.get(key) ?? ''))))
        continue
      }
      const deleted = keys.filter((key) => rows.get(key) === undefined)
      const put = keys.filter((key) => rows.get(key) !== undefined)
      if (deleted.length > 0) {
        steps.push(`delete_${table} AS (DELETE FROM ${this.#named(table)} WHERE key = ANY(${bind(deleted)}))`)
      }
      if (put.length === 0) continue
      for (const closing of new Set(put.filter(isBinary).map(closingOf))) await this.#addPartition(closing)
      const source = `SELECT unnest(${bind(put)}), unnest(${bind(put.map((key) => rows.get(key) as Value))})`
      steps.push(
        `put_${table} AS (INSERT INTO ${this.#named(table)} ${source} ON CONFLICT (key) DO UPDATE SET value = excluded.value)`,
      )
    }
    await this.#rows(`WITH ${steps.join(', ')} SELECT`, ...values)
  }

  /** Returns the CTEs that write rows of `CURRENT`. Both arguments are SQL arrays. An empty value deletes its row. */
  #replacing(keys: string, values: string): readonly string[] {
    const table = this.#named(CURRENT)
    const place = selectCurrent(this.#named, 'ctid', 'given.key')
    return [
      `found AS (SELECT key, nullif(value, '') AS value, (${place}) AS place FROM unnest(${keys}, ${values}) given (key, value))`,
      `replaced AS (UPDATE ${table} SET value = found.value, writes = writes + 1, generation = writes / ${WRITES_PER_GENERATION}
        FROM found WHERE ctid = place)`,
      `added AS (INSERT INTO ${table} SELECT key, value FROM found WHERE place IS NULL)`,
    ]
  }

  /**
   * Creates a closing's partition if it is missing. Unlike CREATE TABLE … PARTITION OF, creating the table and then
   * attaching it is not blocked by readers such as pg_dump.
   */
  async #addPartition(closing: string): Promise<void> {
    const parent = this.#named(tableOf(closing))
    const partition = this.#named(relationOf(closing))
    if ((await this.#rows('SELECT WHERE to_regclass($1) IS NULL', partition)).length === 0) return
    const { gt, lt } = within(closing)
    const [from, to] = [gt, lt].map(pg.escapeLiteral)
    await this.#client.query(`CREATE TABLE ${partition} (LIKE ${parent} INCLUDING ALL);
      ALTER TABLE ${parent} ATTACH PARTITION ${partition} FOR VALUES FROM (${from}) TO (${to})`)
  }

  /** Drops a closing's partition. The rows in `kept` are written back into a new partition. */
  async clear({ gt }: Range<unknown>, kept: ReadonlySet<string>): Promise<void> {
    const keys = [...kept]
    const values = await this.getMany(keys)
    // The timeout is short, because all readers queue behind a DROP that waits for its lock.
    await this.#client.query(`SET LOCAL lock_timeout = '2s'; DROP TABLE IF EXISTS ${this.#named(relationOf(gt))}`)
    await this.write({ counts: this.counts, written: new Map(keys.map((key, index) => [key, values[index]])) })
  }
}
