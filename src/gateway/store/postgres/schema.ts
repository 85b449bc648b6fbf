import pg from 'pg'
import { EtalonError } from '../../../base/errors.js'
import { noCounts } from '../rows.js'

/** The tables of an archive in PostgreSQL. docs/how-to/share-an-archive.md describes them. */

/** First half of the keys of advisory locks. Any number would do. */
export const LOCK_CLASS = 0x65746177

/** The table of a row, by the start of its key. Rows with the same lifetime share one, and all others are notes. */
const TABLE_BY_KIND: ReadonlyMap<string, string> = new Map(
  Object.entries({
    deliveries: ['inbox', 'retries', 'aside', 'aside-hash'],
    pages: ['page'],
    records: ['record', 'turn', 'noted'],
    counters: ['seen', 'floor'],
    directory: ['instrument', 'name'],
    runs: ['run'],
    trees: ['tree'],
  }).flatMap(([table, kinds]) => kinds.map((kind) => [kind, table] as const)),
)

export const TABLES: readonly string[] = [...new Set(TABLE_BY_KIND.values()), 'notes']

export function tableOf(key: string): string {
  const slash = key.indexOf('/')
  return TABLE_BY_KIND.get(slash === -1 ? key : key.slice(0, slash)) ?? 'notes'
}

/** Returns the name of a table in SQL. Without an argument, it is the one whose only row is the `Header`. */
export type Names = (table?: string) => string

export function namesIn(schema: string | undefined): Names {
  const prefix = schema === undefined ? '' : `${pg.escapeIdentifier(schema)}.`
  return (table) => `${prefix}etalon_gateway${table === undefined ? '' : `_${table}`}`
}

/** Entry n brings the tables from version n to n + 1. An entry that was released never changes. */
export const MIGRATIONS: readonly ((named: Names) => string)[] = [
  (named) => {
    const create = (table: string, type: string, options = ''): string =>
      `CREATE TABLE ${named(table)} (key text COLLATE "C" PRIMARY KEY, value ${type} NOT NULL) ${options}`
    return [
      `CREATE TABLE ${named()} (id text PRIMARY KEY, schema_version integer NOT NULL, network text NOT NULL,
        organization text, moving text, counts text NOT NULL)`,
      ...['deliveries', 'pages', 'records', 'directory'].map((table) => create(table, 'text')),
      // With room on its page, an update leaves the index alone.
      create('counters', 'text', 'WITH (fillfactor = 70)'),
      create('notes', 'text', 'WITH (fillfactor = 80)'),
      ...['runs', 'trees'].map((table) => create(table, 'bytea', 'PARTITION BY RANGE (key)')),
      // Compressing these would cost more than all else. They are short-lived, or compressed already.
      ...['deliveries', 'pages', 'runs', 'trees'].map(
        (it) => `ALTER TABLE ${named(it)} ALTER value SET STORAGE EXTERNAL`,
      ),
    ].join(';')
  },
]

export interface Header {
  /** Names the archive in the files of `gateway export`. */
  readonly id: string
  readonly schema_version: number
  readonly network: string
  readonly organization: string | null
  /** Names the run of `gateway move` that is filling the tables. */
  readonly moving: string | null
  readonly counts: string
}

/** Whose archive the tables must hold. */
export interface Owner {
  /** Network id, hexadecimal. Without it, the tables must exist. */
  readonly network?: string
  readonly organization?: string
}

/** Creates or migrates the tables, within a transaction. @throws EtalonError `gateway/store-failed`, and as `checkOwner` */
export async function setUp(
  client: pg.Client,
  schema: string | undefined,
  owner: Owner,
  migrations = MIGRATIONS,
): Promise<void> {
  const named = namesIn(schema)
  const holds = async (condition: string, value: string): Promise<boolean> =>
    (await client.query(`SELECT WHERE ${condition}`, [value])).rowCount === 1
  await client.query(`SELECT pg_advisory_xact_lock(${LOCK_CLASS}, 0)`)
  if (!(await holds("current_setting('server_encoding') = $1", 'UTF8'))) {
    throw refused('the database does not have the encoding UTF8', 'Create it with ENCODING UTF8.')
  }
  const exists = await holds('to_regclass($1) IS NOT NULL', named())
  const header = exists
    ? checkOwner((await client.query(`SELECT * FROM ${named()}`)).rows[0], owner, migrations)
    : undefined
  if (!exists && owner.network === undefined) {
    throw refused('the database has no archive of a gateway', 'Pass the --data and --schema of the gateways.')
  }
  // IF NOT EXISTS would need the right to create a schema even if it exists.
  if (schema !== undefined && (await holds('to_regnamespace($1) IS NULL', pg.escapeIdentifier(schema)))) {
    await client.query(`CREATE SCHEMA ${pg.escapeIdentifier(schema)}`)
  }
  const due = migrations.slice(header?.schema_version ?? 0)
  if (due.length === 0 && (header?.organization !== null || owner.organization === undefined)) return
  // Gateways of the earlier release wait here, and then find a version that they refuse.
  if (exists && due.length > 0) await client.query(`LOCK ${named()}`)
  for (const migration of due) await client.query(migration(named))
  if (!exists) {
    const insert = `INSERT INTO ${named()} (id, schema_version, network, counts) VALUES ('etalon' || right(gen_random_uuid()::text, 12), 0, $1, $2)`
    await client.query(insert, [owner.network, JSON.stringify(noCounts())])
  }
  const update = `UPDATE ${named()} SET schema_version = $1, organization = coalesce(organization, $2)`
  await client.query(update, [migrations.length, owner.organization])
}

/** @throws EtalonError `release/newer`, `gateway/other-network`, `gateway/store-failed` */
export function checkOwner<T extends Header>(header: T | undefined, owner: Owner, migrations = MIGRATIONS): T {
  if (header === undefined) throw refused('the table etalon_gateway is empty', 'Restore the database from a backup.')
  const { schema_version: version, network, organization } = header
  if (version > migrations.length) {
    const message = `the tables of the archive have version ${version}, and this release knows up to ${migrations.length}`
    throw new EtalonError('release/newer', message)
  }
  if (network !== (owner.network ?? network)) {
    throw new EtalonError('gateway/other-network', `the database names network ${network}, not ${owner.network}`)
  }
  // The contract takes a root once per organization, so two of them could anchor a batch twice.
  if (organization !== null && organization !== (owner.organization ?? organization)) {
    const remedy = `Use a key of ${organization}, or another database or --schema.`
    throw refused(`the archive belongs to ${organization}, and the key to ${owner.organization}`, remedy)
  }
  return header
}

export const refused = (message: string, remedy: string): EtalonError =>
  new EtalonError('gateway/store-failed', message, { remedy })
