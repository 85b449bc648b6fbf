import pg from 'pg'
import { EtalonError } from '../../../../base/errors.ts'
import { initialCounts } from '../counts.ts'
import { KEYS } from '../keys.ts'

/** The tables of an archive in PostgreSQL. docs/how-to/share-an-archive.md describes them. */

/** The first half of the key of every advisory lock that a gateway takes. The value is arbitrary. */
export const LOCK_CLASS = 0x65746177

/**
 * The table for frequently updated rows.
 *
 * PostgreSQL keeps all versions of a row while an old snapshot is open, and a lookup by key would read all of them. So
 * the index also includes a `generation`, which grows with the row's `writes`. A lookup starts at the newest
 * generation, and skips the versions in older ones. For the same reason, a deleted row stays in the table, with NULL as
 * its value.
 */
export const CURRENT = 'current'

/** Maps a key prefix to its table. Rows with the same lifetime share a table, and all others go to `notes`. */
const TABLE_BY_KIND: ReadonlyMap<string, string> = new Map(
  Object.entries({
    deliveries: ['inbox', 'retries', 'aside', 'aside-hash'],
    pages: ['page'],
    records: ['record', 'turn', 'noted'],
    counters: ['floor'],
    [CURRENT]: ['counts', 'sealed', 'changed-names', 'seen'],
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

/** Returns the SQL name of a table. Without an argument, it returns the name of the single-row `Header` table. */
export type Names = (table?: string) => string

export function namesIn(schema: string | undefined): Names {
  const prefix = schema === undefined ? '' : `${pg.escapeIdentifier(schema)}.`
  return (table) => `${prefix}etalon_gateway${table === undefined ? '' : `_${table}`}`
}

/** Returns the SQL that selects a row of `CURRENT`. @param key an SQL expression */
export const selectCurrent = (named: Names, columns: string, key: string): string =>
  `SELECT ${columns} FROM ${named(CURRENT)} WHERE key = ${key} ORDER BY generation DESC LIMIT 1`

/** Returns the SQL that makes a transaction the only writer of an archive. */
export const lockOfWriters = (named: Names): string =>
  `SELECT pg_advisory_xact_lock(${LOCK_CLASS}, ${oidOf(named)}::integer)`

export const oidOf = (named: Names): string => `${pg.escapeLiteral(named())}::regclass::oid`

/** Entry n migrates the tables from version n to n + 1. Released entries must never change. */
export const MIGRATIONS: readonly ((named: Names) => string)[] = [
  (named) => {
    const create = (table: string, type: string, options = ''): string =>
      `CREATE TABLE ${named(table)} (key text COLLATE "C" PRIMARY KEY, value ${type} NOT NULL) ${options}`
    return [
      `CREATE TABLE ${named()} (id text PRIMARY KEY, schema_version integer NOT NULL, network text NOT NULL,
        organization text, moving text, counts text NOT NULL)`,
      ...['deliveries', 'pages', 'records', 'directory'].map((table) => create(table, 'text')),
      // Free space on each page lets PostgreSQL update a row without touching the index.
      create('counters', 'text', 'WITH (fillfactor = 70)'),
      create('notes', 'text', 'WITH (fillfactor = 80)'),
      ...['runs', 'trees'].map((table) => create(table, 'bytea', 'PARTITION BY RANGE (key)')),
      // Disable compression, which would dominate the cost. These values are short-lived or already compressed.
      ...['deliveries', 'pages', 'runs', 'trees'].map(
        (it) => `ALTER TABLE ${named(it)} ALTER value SET STORAGE EXTERNAL`,
      ),
    ].join(';')
  },
  // None of these statements is blocked by a running dump.
  (named) => `CREATE TABLE ${named('current')} (key text COLLATE "C", value text, writes bigint NOT NULL DEFAULT 0,
      generation bigint NOT NULL DEFAULT 0) WITH (fillfactor = 70);
    WITH seen AS (DELETE FROM ${named('counters')} WHERE key > 'seen/' AND key < 'seen0' RETURNING *),
      notes AS (DELETE FROM ${named('notes')} WHERE key IN ('sealed', 'changed-names') RETURNING *)
    INSERT INTO ${named('current')} (key, value) TABLE seen UNION ALL TABLE notes UNION ALL SELECT 'counts', counts FROM ${named()};
    ALTER TABLE ${named('current')} ADD PRIMARY KEY (key, generation);
    UPDATE ${named()} SET counts = ''`,
]

export interface Header {
  /** The archive's id, which identifies it in the files written by `gateway export`. */
  readonly id: string
  readonly schema_version: number
  readonly network: string
  readonly organization: string | null
  /** Identifies the `gateway move` run that is filling the tables, or `null` if there is none. */
  readonly moving: string | null
  /**
   * The counts as JSON. Since schema version 2, they are stored in a row of `CURRENT`. `null` if that row is missing,
   * as it can be while `gateway move` is filling the tables.
   */
  readonly counts: string | null
}

/** The network and organization that the archive must belong to. */
export interface Owner {
  /** The network id in hexadecimal. If it is omitted, the tables must already exist, and are not migrated. */
  readonly network?: string
  readonly organization?: string
}

/**
 * Creates or migrates the tables. Must run inside a transaction.
 * @throws EtalonError `gateway/store-failed`, and the errors of `checkOwner`
 */
export async function setUp(
  client: pg.Client,
  schema: string | undefined,
  owner: Owner,
  migrations = MIGRATIONS,
  onMigration?: () => void,
): Promise<void> {
  const named = namesIn(schema)
  const holds = async (condition: string, value: string): Promise<boolean> =>
    (await client.query(`SELECT WHERE ${condition}`, [value])).rowCount === 1
  await client.query(`SELECT pg_advisory_xact_lock(${LOCK_CLASS}, 0)`)
  if (!(await holds("current_setting('server_encoding') = $1", 'UTF8'))) {
    throw refused('the database encoding is not UTF8', 'Create it with ENCODING UTF8.')
  }
  const exists = await holds('to_regclass($1) IS NOT NULL', named())
  const header = exists
    ? checkOwner((await client.query(`SELECT * FROM ${named()}`)).rows[0], owner, migrations)
    : undefined
  if (owner.network === undefined) {
    // A backup or an export never migrates, because that would lock out gateways of an earlier release.
    if (exists) return
    throw refused('the database has no gateway archive', 'Pass the --data and --schema of the gateways.')
  }
  // Check first, because CREATE SCHEMA IF NOT EXISTS needs the privilege to create a schema even if it already exists.
  if (schema !== undefined && (await holds('to_regnamespace($1) IS NULL', pg.escapeIdentifier(schema)))) {
    await client.query(`CREATE SCHEMA ${pg.escapeIdentifier(schema)}`)
  }
  const due = migrations.slice(header?.schema_version ?? 0)
  if (due.length === 0 && (header?.organization !== null || owner.organization === undefined)) return
  if (header !== undefined) {
    // `gateway move` passes no organization. If it is pointed at a database that is already in use, fail before
    // migrating, which would lock out the gateways there.
    if (owner.organization === undefined && header.organization !== null && header.moving === null) throw usedAlready()
    // Writers of the earlier release block on this lock, and then see a schema version that they reject.
    await client.query(lockOfWriters(named))
    onMigration?.()
  }
  for (const migration of due) await client.query(migration(named))
  if (!exists) {
    const insert = `INSERT INTO ${named()} (id, schema_version, network, counts) VALUES ('etalon' || right(gen_random_uuid()::text, 12), 0, $1, '')`
    await client.query(insert, [owner.network])
    await client.query(`INSERT INTO ${named(CURRENT)} VALUES ($1, $2)`, [KEYS.counts, JSON.stringify(initialCounts())])
  }
  const update = `UPDATE ${named()} SET schema_version = $1, organization = coalesce(organization, $2)`
  await client.query(update, [migrations.length, owner.organization])
}

/** @throws EtalonError `release/newer`, `gateway/other-network`, `gateway/store-failed` */
export function checkOwner<T extends Header>(header: T | undefined, owner: Owner, migrations = MIGRATIONS): T {
  if (header === undefined) throw refused('the table etalon_gateway is empty', 'Restore the database from a backup.')
  const { schema_version: version, network, organization } = header
  if (version > migrations.length) {
    const message = `the archive tables have version ${version}, but this release only supports up to ${migrations.length}`
    throw new EtalonError('release/newer', message)
  }
  if (owner.network !== undefined && network !== owner.network) {
    throw new EtalonError('gateway/other-network', `the database belongs to network ${network}, not ${owner.network}`)
  }
  // Reject another organization. The contract rejects a repeated root only within one organization, so two
  // organizations that shared an archive could each anchor the same batch.
  if (organization !== null && organization !== (owner.organization ?? organization)) {
    const remedy = `Use a key of ${organization}, or another database or --schema.`
    throw refused(`the archive belongs to ${organization}, and the key to ${owner.organization}`, remedy)
  }
  return header
}

export const refused = (message: string, remedy: string): EtalonError =>
  new EtalonError('gateway/store-failed', message, { remedy })

export const usedAlready = (): EtalonError =>
  refused('the database already has an archive, or a gateway is using it', 'Use an empty database or --schema.')
