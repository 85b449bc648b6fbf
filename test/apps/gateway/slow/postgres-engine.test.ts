import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPgBouncer, PgBouncer } from '../../../../bench/feed/pgbouncer.ts'
import { hasPostgres, Postgres } from '../../../../bench/feed/postgres.ts'
import { KEYS, RANGES } from '../../../../src/apps/gateway/store/keys.ts'
import { openStore } from '../../../../src/apps/gateway/store/open-store.ts'
import { copyDatabase, moveToDatabase } from '../../../../src/apps/gateway/store/postgres/copy.ts'
import { Database } from '../../../../src/apps/gateway/store/postgres/database.ts'
import { countsIn, PostgresEngine } from '../../../../src/apps/gateway/store/postgres/engine.ts'
import { checkOwner, lockOfWriters, MIGRATIONS, namesIn } from '../../../../src/apps/gateway/store/postgres/schema.ts'
import { Statements } from '../../../../src/apps/gateway/store/postgres/statements.ts'
import { Store } from '../../../../src/apps/gateway/store/store.ts'
import { queryWithoutTimeouts } from '../../../../src/apps/postgres/timeouts.ts'
import { eventually } from '../../../support/eventually.ts'

const OWNER = { network: 'aa' }
/** The rows that a gateway writes again and again, beside the counts. */
const REWRITTEN = [KEYS.sealed, KEYS.changedNames, KEYS.seen('meter')]

let postgres: Postgres
let databases = 0

beforeAll(async () => {
  if (hasPostgres) postgres = await Postgres.start()
})
afterAll(() => postgres?.remove())

/** Creates a database, whose sessions begin with some settings. */
async function newDatabase(...settings: readonly string[]): Promise<{ name: string; url: string }> {
  const name = `archive_${databases++}`
  await postgres.query(`CREATE DATABASE ${name}`)
  for (const it of settings) await postgres.query(`ALTER DATABASE ${name} SET ${it}`)
  return { name, url: postgres.url(name) }
}

async function pooled(name: string): Promise<string> {
  const pooler = await PgBouncer.start(postgres)
  onTestFinished(() => pooler.remove())
  return pooler.url(name)
}

async function open(url: string, owner = OWNER): Promise<Store> {
  const store = new Store(await PostgresEngine.open({ url }, owner))
  onTestFinished(() => store.close())
  return store
}

function connections(url: string): Database {
  const database = new Database({ url }, OWNER)
  onTestFinished(() => database.close())
  return database
}

async function connected(url: string): Promise<pg.Client> {
  const client = new pg.Client(url).on('error', () => undefined)
  await client.connect()
  onTestFinished(() => client.end())
  return client
}

const put = (store: Store, keys: readonly string[], value: string | undefined): Promise<void> =>
  store.update(({ written }) => {
    for (const key of keys) written.set(key, value)
  })

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-copy-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

const someoneWaits = (name: string): Promise<void> =>
  eventually(async () => (await postgres.query('SELECT FROM pg_locks WHERE NOT granted', name)).length > 0, 'a wait')

/** Returns the rows of a folder into which a database is copied. */
async function copied(url: string, keys: readonly string[]) {
  const folder = newFolder()
  await copyDatabase({ url }, folder)
  const { store } = await openStore(folder)
  const texts = await store.texts(keys)
  await store.close()
  return { counts: store.counts, texts }
}

describe.skipIf(!hasPostgres)("a gateway's database transaction", () => {
  it.each([
    ['off', 'on'],
    ['remote_apply', 'remote_apply'],
  ])('overrides synchronous_commit only if it is off: the setting %s becomes %s', async (given, used) => {
    const { url } = await newDatabase(`synchronous_commit = ${given}`)
    const { rows } = await connections(url).transaction('write', (client) => client.query('SHOW synchronous_commit'))
    expect(rows).toEqual([{ synchronous_commit: used }])
  })

  it.for([false, true])(
    "is not aborted by the database's timeouts (behind PgBouncer: %s)",
    async (isPooled, { skip }) => {
      skip(isPooled && !hasPgBouncer, 'PgBouncer is not installed')
      const { name, url } = await newDatabase()
      await postgres.limitWorkToOneSecond(name)
      const database = connections(isPooled ? await pooled(name) : url)
      const slow = async (client: pg.Client) => (await client.query('SELECT pg_sleep(1.2)')).rowCount
      const kinds = ['read', 'write', 'copy'] as const
      expect(await Promise.all(kinds.map((access) => database.transaction(access, slow)))).toEqual([1, 1, 1])
    },
  )

  it('reads from a snapshot, and does not see a concurrent write', async () => {
    const store = await open((await newDatabase()).url)
    await put(store, [KEYS.holds], '"before"')
    const read = await store.engine.read(async (transaction) => {
      await put(store, [KEYS.holds], '"after"')
      return await transaction.getMany([KEYS.holds])
    })
    expect(read).toEqual(['"before"'])
  })

  it("does not lose another gateway's write, even if the default isolation level is repeatable read", async () => {
    const { url } = await newDatabase("default_transaction_isolation = 'repeatable read'")
    const [first, second] = [await open(url), await open(url)]
    const count = (store: Store) => store.update(({ counts }) => ++counts.instruments)
    await Promise.all(Array.from({ length: 40 }, (_, index) => count(index % 2 === 0 ? first : second)))
    expect((await first.currentCounts()).instruments).toBe(40)
  })

  it('detects a commit that a database restore has lost, even if another gateway has since brought the version counter back to the same value', async () => {
    const { name, url } = await newDatabase()
    const [first, second] = [await open(url), await open(url)]
    await put(first, [KEYS.holds], '"kept"')
    await postgres.query('CREATE TABLE backup AS TABLE etalon_gateway_current', name)
    await put(first, [KEYS.sealed], '"lost"')
    await postgres.query('DELETE FROM etalon_gateway_current; INSERT INTO etalon_gateway_current TABLE backup', name)
    const lostMs = (store: Store) => store.update(({ counts }) => counts.sharing.lostMs)
    expect([await lostMs(second), await lostMs(first)]).toEqual([undefined, expect.any(Number)])
  })

  it("fails if the archive's stored row counts are missing, instead of treating the archive as empty", async () => {
    const { name, url } = await newDatabase()
    const store = await open(url)
    await postgres.query('DELETE FROM etalon_gateway_current', name)
    await expect(put(store, [KEYS.holds], '[]')).rejects.toThrow('row counts are missing')
  })

  it('does not read more and more disk blocks while an old snapshot keeps dead rows from being vacuumed', async () => {
    const { url } = await newDatabase()
    const database = connections(url)
    const store = await open(url)
    await (await connected(url)).query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT FROM pg_class')
    // A backend reports its statistics only now and then, and they begin at zero after that.
    const blocks = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::integer AS blocks, pg_stat_force_next_flush()
      FROM pg_class WHERE relname LIKE 'etalon_gateway%'`
    const value = JSON.stringify('x'.repeat(500))
    const blocksOfWrite = (): Promise<number> =>
      database.transaction('write', async (client, header) => {
        const statements = new Statements(client, database.named, countsIn(header))
        expect(await statements.getMany(REWRITTEN)).toEqual(REWRITTEN.map(() => undefined))
        await statements.write({ counts: statements.counts, written: new Map(REWRITTEN.map((key) => [key, value])) })
        return (await client.query(blocks)).rows[0].blocks
      })
    const blocksOfRounds = async (rounds: number): Promise<number> => {
      let sum = 0
      for (let round = 0; round < rounds; round++) {
        sum += await blocksOfWrite()
        await put(store, REWRITTEN, undefined)
      }
      return sum / rounds
    }
    await blocksOfRounds(16)
    const early = await blocksOfRounds(32)
    await blocksOfRounds(300)
    expect(early).toBeGreaterThan(0)
    expect(await blocksOfRounds(32)).toBeLessThan(1.5 * early)
  })
})

describe.skipIf(!hasPostgres)('a copy of an archive', () => {
  it('contains the latest row counts, and no deleted rows', async () => {
    const { url } = await newDatabase()
    const store = await open(url)
    await put(store, REWRITTEN, '{}')
    await put(store, [KEYS.sealed], undefined)
    await store.update(({ counts }) => ++counts.instruments)
    expect(await copied(url, REWRITTEN)).toMatchObject({ counts: { instruments: 1 }, texts: [undefined, '{}', '{}'] })
  })

  it('contains all rows of a table that is read in several chunks', async () => {
    const { url } = await newDatabase()
    const keys = Array.from({ length: 5_000 }, (_, index) => KEYS.instrument(`meter-${index}`))
    await put(await open(url), keys, '{}')
    expect((await copied(url, keys)).texts.filter((it) => it === '{}')).toHaveLength(keys.length)
  })

  it('takes its database snapshot only after it has locked the table of closed records', async () => {
    const { name, url } = await newDatabase()
    await open(url)
    const client = await connected(url)
    await client.query("BEGIN; LOCK etalon_gateway_runs; UPDATE etalon_gateway SET id = 'later'")
    const copy = connections(url).transaction('copy', async (_, header) => header.id)
    await someoneWaits(name)
    await client.query('COMMIT')
    expect(await copy).toBe('later')
  })

  it("prevents a closing's records from being dropped while the copy is in progress", async () => {
    const { url } = await newDatabase()
    const store = await open(url)
    await store.update((change) => change.put(KEYS.run(1, 'meter', 0), new Uint8Array(1)))
    const drop = (): Promise<void> => store.engine.clear(RANGES.runs(1), new Set())
    await connections(url).transaction('copy', () => expect(drop()).rejects.toThrow('lock timeout'))
  })
})

describe.skipIf(!hasPostgres)('tables created by 0.3.0', () => {
  const dump = readFileSync(new URL('../../../fixtures/f2da1a4/archives/postgres/data.sql', import.meta.url), 'utf8')

  async function restored() {
    const { name, url } = await newDatabase()
    await postgres.query(dump, name)
    const client = await connected(url)
    await client.query(`INSERT INTO etalon_gateway_notes VALUES ('sealed', '{}'), ('changed-names', '[]')`)
    const [header] = (await client.query('SELECT * FROM etalon_gateway')).rows
    const { rows } = await client.query('TABLE etalon_gateway_counters UNION ALL TABLE etalon_gateway_notes')
    const [keys, texts] = [rows.map(({ key }): string => key), rows.map(({ value }): string => value)]
    expect(keys).toEqual(expect.arrayContaining([expect.stringMatching(/^seen\//), expect.stringMatching(/^floor\//)]))
    const { sharing: _sharing, ...counts } = JSON.parse(header.counts)
    return {
      name,
      url,
      client,
      owner: { network: header.network, organization: header.organization },
      content: { counts, texts },
      keys,
    }
  }

  it('are migrated with all their rows, even while a database dump holds read locks on them', async () => {
    const { url, client, owner, content, keys } = await restored()
    await client.query('BEGIN; LOCK etalon_gateway, etalon_gateway_counters, etalon_gateway_notes IN ACCESS SHARE MODE')
    const store = await open(url, owner)
    expect({ counts: store.counts, texts: await store.texts(keys) }).toMatchObject(content)
  })

  it('are migrated only after a pending 0.3.0 write commits, and are then refused by 0.3.0', async () => {
    const { name, url, client, owner, content } = await restored()
    await client.query(`BEGIN; ${lockOfWriters(namesIn(undefined))}`)
    const opening = open(url, owner)
    await someoneWaits(name)
    await client.query('UPDATE etalon_gateway SET counts = $1', [JSON.stringify({ ...content.counts, aside: 77 })])
    await client.query('COMMIT')
    expect((await opening).counts.aside).toBe(77)
    const [header] = (await client.query('SELECT * FROM etalon_gateway')).rows
    expect(() => checkOwner(header, owner, MIGRATIONS.slice(0, 1))).toThrow('have version 2')
  })

  it("are migrated even if the migration takes an hour and exceeds the database's timeouts", async () => {
    const { name, url, client, owner, content } = await restored()
    await postgres.limitWorkToOneSecond(name)
    await client.query('BEGIN; LOCK etalon_gateway_counters')
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true })
    onTestFinished(() => void vi.useRealTimers())
    const opening = open(url, owner)
    await someoneWaits(name)
    vi.advanceTimersByTime(3_600_000)
    await client.query('SELECT pg_sleep(1.2); COMMIT')
    expect((await opening).counts).toMatchObject(content.counts)
  })

  it('are not migrated by a rejected attempt to move another archive into their database', async () => {
    const [{ name, url, owner }, folder] = [await restored(), newFolder()]
    await (await openStore(folder, owner.network)).store.close()
    await expect(moveToDatabase(folder, { url }, () => undefined)).rejects.toThrow('already has an archive')
    expect(await postgres.query('SELECT schema_version FROM etalon_gateway', name)).toEqual([[1]])
  })

  it('can be copied in full without being migrated, so that 0.3.0 gateways can keep using them', async () => {
    const { name, url, content, keys } = await restored()
    expect(await copied(url, keys)).toMatchObject(content)
    expect(await postgres.query('SELECT schema_version FROM etalon_gateway', name)).toEqual([[1]])
  })
})

describe.skipIf(!hasPostgres)("a gateway's VACUUM", () => {
  const ranges = [RANGES.records('')]
  const timeout = /VACUUM etalon_gateway_records: .*(statement|transaction) timeout/

  /** A cost delay stands in for a large table. Each of its pages takes at least 100 ms. */
  async function withDeletedRows() {
    const { name, url } = await newDatabase()
    await (await open(url)).close()
    await postgres.query(
      `ALTER TABLE etalon_gateway_records SET (autovacuum_enabled = off);
      INSERT INTO etalon_gateway_records SELECT n, repeat('x', 1000) FROM generate_series(1, 70) n;
      DELETE FROM etalon_gateway_records;
      ALTER DATABASE ${name} SET vacuum_cost_delay = 100;
      ALTER DATABASE ${name} SET vacuum_cost_limit = 1`,
      name,
    )
    await postgres.limitWorkToOneSecond(name)
    return { name, url }
  }

  it.each(['purge', 'compact'] as const)(
    "runs to completion despite the database's timeouts when it is started by %s()",
    async (method) => {
      const { name, url } = await withDeletedRows()
      const { engine } = await open(url)
      await engine[method](ranges)
      const vacuums = "SELECT pg_stat_get_vacuum_count('etalon_gateway_records'::regclass)"
      expect(await postgres.query(vacuums, name)).toEqual([[1]])
    },
  )

  it("leaves the session's timeout settings unchanged", async () => {
    const client = await connected((await withDeletedRows()).url)
    const before = await client.query('SHOW ALL')
    await queryWithoutTimeouts(client, 'VACUUM etalon_gateway_pages')
    expect((await client.query('SHOW ALL')).rows).toEqual(before.rows)
  })

  it.skipIf(!hasPgBouncer)('may time out behind PgBouncer without failing the compaction', async () => {
    const { engine } = await open(await pooled((await withDeletedRows()).name))
    await expect(engine.compact(ranges)).resolves.toBeUndefined()
  })

  it.skipIf(!hasPgBouncer)(
    'changes no session settings behind PgBouncer, because other clients would inherit them',
    async () => {
      const { engine } = await open(await pooled((await withDeletedRows()).name))
      const query = vi.spyOn(pg.Client.prototype, 'query')
      onTestFinished(() => query.mockRestore())
      for (let attempt = 0; attempt < 2; attempt++) await expect(engine.purge(ranges)).rejects.toThrow(timeout)
      expect(query).not.toHaveBeenCalledWith(expect.stringMatching(/^SET /))
    },
  )
})
