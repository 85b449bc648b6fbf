import { execFile } from 'node:child_process'
import { openSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { hasPgBouncer, PgBouncer } from '../../../bench/feed/pgbouncer.ts'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { startFeed } from '../../../bench/feed/process.ts'
import { ETALON, end, etalon } from '../../../bench/gateway/processes.ts'
import { type Chain, Feed } from '../../../src/apps/export/feed/feed.ts'
import { TABLE_NAMES, TABLES, tablesAfter } from '../../../src/apps/export/tables/schema.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { freePorts } from '../../../src/node/cluster/local-ports.ts'
import type { ProvenBlockDocument } from '../../../src/protocol/codec/proven-block.ts'
import { ODD_TEXT, openExport, populate, questions } from '../../apps/export/support.ts'
import { temporaryFolder } from '../../cli/support.ts'
import { eventually } from '../../support/eventually.ts'
import { RealNetwork } from '../../support/real-network.ts'
import { isLong } from '../../support/search.ts'

if (!hasPostgres) console.warn('PostgreSQL is not installed, so the tests of the feed are skipped')

describe.skipIf(!hasPostgres)('a feed into PostgreSQL', () => {
  const at = temporaryFolder()
  let postgres: Postgres
  beforeAll(async () => {
    postgres = await Postgres.start()
  })
  afterAll(() => postgres?.remove())

  it('produces the same tables as a fresh export, even after the feed, the database and the replicas are killed under load', async () => {
    const network = await RealNetwork.start(4, { processes: true })
    onTestFinished(({ task }) => network.close(task.result?.state === 'fail'))
    const urls = network.running().flatMap(({ url }) => ['--url', url])
    const source = [...urls, '--genesis', network.genesisPath]
    const start = () => startFeed([postgres.url(), ...source], openSync(at('feed.log'), 'a'))
    let feed = await start()
    onTestFinished(() => end(feed.child, 'SIGKILL'))
    await populate(network)

    let isLoaded = true
    const client = network.client(0)
    const load = Array.from({ length: 8 }, async () => {
      const entry = { category: 'load', subject: ODD_TEXT, payload: 'x' }
      while (isLoaded) {
        await client.submit('logbook', 'append', entry).catch(() => sleep(100))
        // Only the campaigns let the load take all the CPU time.
        if (!isLong) await sleep(400)
      }
    })
    const fed = async (what: string) => {
      const height = (await network.height()) + 2
      await eventually(async () => (await feed.metric('etalon_feed_height')) >= height, `the feed after ${what}`)
    }
    const waits = (side: string) =>
      eventually(async () => (await feed.metric(`etalon_feed_failing{side="${side}"}`)) === 1, `a missing ${side}`)
    /** Holds the feed in the middle of a transaction: after its cursor and its first tables, before the last ones. */
    const midway = async () => {
      const lock = postgres.query('BEGIN; LOCK events; SELECT pg_sleep(600)').catch(() => undefined)
      const blocked = "SELECT 1 FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND query LIKE 'COPY%'"
      await eventually(async () => (await postgres.query(blocked)).length > 0, 'a COPY that waits')
      return { lock }
    }
    try {
      await fed('its start')
      await midway()
      await end(feed.child, 'SIGKILL')
      await postgres.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'")
      feed = await start()
      await fed('its kill')

      const { lock } = await midway()
      await postgres.crash()
      await Promise.all([lock, waits('database')])
      await postgres.run()
      await fed('the crash of the database')

      await Promise.all([0, 1, 2, 3].map((id) => network.kill(id)))
      await waits('network')
      await Promise.all([0, 1, 2, 3].map((id) => network.start(id)))
      await fed('the kill of all replicas')
    } finally {
      isLoaded = false
    }
    await Promise.all(load)
    await end(feed.child, 'SIGTERM')
    expect(feed.child.exitCode).toBe(0)

    // Release 0.8.0 stores the events on pumps, but has no tables for them. The next run must add and backfill those.
    await postgres.query(`DROP TABLE ${tablesAfter(7).join()}`)
    await postgres.query('UPDATE etalon_feed SET schema_version = 7')
    const ended = (await etalon('feed', postgres.url(), ...source, '--once', '--json')).trim().split('\n').at(-1)
    const { height } = JSON.parse(ended ?? '')
    await etalon('export', '--format', 'parquet', '--out', at('export'), '--to', String(height), ...source)
    const exported = await openExport(at('export'))
    onTestFinished(() => exported.close())
    const tables = await exported.tables()
    for (const name of TABLE_NAMES) {
      expect(tables[name].length, name).toBeGreaterThan(0)
      expect(await postgres.query(`SELECT * FROM ${name} ORDER BY ${TABLES[name].key}`), name).toEqual(tables[name])
    }
    expect(questions()).toHaveLength(5)
    for (const sql of [
      ...questions(),
      ...questions('Rank the fuel stations'),
      ...questions('Find the suspect pumps'),
    ]) {
      const answer = await exported.query(sql)
      expect(answer).not.toEqual([])
      expect(await postgres.query(sql)).toEqual(answer)
    }
  })

  const blocks: ProvenBlockDocument[] = readFileSync('test/fixtures/1e5742b/files/blocks.jsonl', 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
    .filter(({ format }) => format === 'etalon-block-1')
  const chainOf = (finalized: number, oldest = 1, list = blocks): Chain => ({
    tip: async () => ({ block: blocks[finalized - 1] }),
    range: async () => ({ oldest }),
    async *blocks(from, to) {
      if (from < oldest) throw new EtalonError('block/pruned', 'pruned')
      yield* list.slice(from - 1, to)
    },
  })
  const quiet = { debug() {}, info() {}, warn() {}, error() {} }
  const run = (schema: string, chain: Chain, more = {}) =>
    new Feed(chain, { url: postgres.url(), schema, network: 'aa', ...more }, quiet).run(true)
  const heights = (schema: string) => postgres.query(`SELECT min(height), max(height), count(*) FROM ${schema}.blocks`)
  const failure = (code: string, text: string) => ({ code, message: expect.stringContaining(text) })

  it('writes each block once if two feeds run at the same time', async () => {
    await Promise.all([run('twice', chainOf(60)), run('twice', chainOf(98))])
    expect(await heights('twice')).toEqual([[1, 98, 98]])
  })

  it("lets a role with the guide's grants read the tables that it adds later", async () => {
    const [grants = ''] = /^GRANT USAGE[^`]+/m.exec(readFileSync('docs/how-to/query-with-sql.md', 'utf8')) ?? []
    await postgres.query(`CREATE ROLE reader; CREATE SCHEMA granted; ${grants.replaceAll('public', 'granted')}`)
    await run('granted', chainOf(3))
    const readable = (name: string) => `has_table_privilege('reader', 'granted.${name}', 'SELECT')`
    expect(await postgres.query(`SELECT ${TABLE_NAMES.map(readable).join(' AND ')}`)).toEqual([[true]])
  })

  it('refuses existing tables that have a different network, start height, chain or schema version, and leaves them unchanged', async () => {
    await run('other', chainOf(10))
    await expect(run('other', chainOf(20), { network: 'bb' })).rejects.toMatchObject(
      failure('feed/other-network', 'bb'),
    )
    await expect(run('other', chainOf(20), { from: 5 })).rejects.toMatchObject(failure('feed/other-tables', 'not 5'))
    await expect(run('other', chainOf(20, 1, blocks.slice(1)))).rejects.toMatchObject({ code: 'feed/left-behind' })
    await postgres.query('UPDATE other.etalon_feed SET schema_version = 1000')
    await expect(run('other', chainOf(20))).rejects.toMatchObject(failure('feed/other-tables', 'version 1000'))
    expect(await heights('other')).toEqual([[1, 10, 10]])
  })

  it('fails if the blocks it needs are pruned, and can start at a later height with --from', async () => {
    await expect(run('late', chainOf(50, 30))).rejects.toMatchObject({
      ...failure('block/pruned', 'needs block 1,'),
      remedy: expect.stringContaining('--from 30'),
    })
    await run('late', chainOf(50, 30), { from: 30 })
    expect(await heights('late')).toEqual([[30, 50, 21]])
  })

  it('exits if the database is missing, has a different encoding, or has an unrelated table with the same name', async () => {
    await postgres.query("CREATE DATABASE latin ENCODING 'LATIN1' TEMPLATE template0")
    await postgres.query('CREATE SCHEMA taken; CREATE TABLE taken.readings (own text)')
    for (const [schema, database, text] of [
      ['public', 'missing', 'does not exist'],
      ['public', 'latin', 'LATIN1'],
      ['taken', 'postgres', 'already exists'],
    ] as const) {
      await expect(run(schema, chainOf(5), { url: postgres.url(database) })).rejects.toMatchObject(
        failure('feed/refused', text),
      )
    }
    expect(await postgres.query("SELECT tablename FROM pg_tables WHERE schemaname = 'taken'")).toEqual([['readings']])
  })

  /** Runs a feed until the test ends. Its network stays at `tip.height`. */
  async function following(schema: string, height: number) {
    const tip = { height, isOver: false, stale: undefined as EtalonError | undefined }
    const log: string[] = []
    const newest = async () => {
      if (tip.isOver) throw new EtalonError('feed/refused', 'the test is over')
      return { block: blocks[tip.height - 1], stale: tip.stale }
    }
    const note = (_: object, text: string) => void log.push(text)
    const target = { url: `${postgres.url()}?application_name=${schema}`, schema, network: 'aa' }
    const feed = new Feed({ ...chainOf(0), tip: newest }, target, { ...quiet, info: note, warn: note })
    const ended = feed.run(false).catch(({ message }) => message)
    onTestFinished(async () => {
      tip.isOver = true
      expect(await ended).toBe('the test is over')
    })
    await eventually(async () => feed.progress.position.height === height, 'the first copy')
    return { tip, log, progress: feed.progress }
  }

  it('copies the blocks that a stale replica has, and reports a network failure', async () => {
    const stale = new EtalonError('read/behind', 'it is cut off')
    const once = run('once', { ...chainOf(0), tip: async () => ({ block: blocks[4], stale }) })
    await expect(once).rejects.toBe(stale)
    expect(await heights('once')).toEqual([[1, 5, 5]])

    const { tip, log, progress } = await following('stale', 10)
    Object.assign(tip, { height: 12, stale })
    await eventually(async () => progress.position.height === 12, 'the copy')
    expect(progress.failing).toEqual({ network: true, database: false })
    tip.stale = undefined
    await eventually(async () => !progress.failing.network, 'the end of the failure')
    expect(log).toEqual([
      expect.stringContaining('is waiting for the network'),
      expect.stringContaining('has reconnected'),
    ])
  })

  it('notices a database restore or crash even while the network is idle, and then catches up', async () => {
    const { tip, log, progress } = await following('quiet', 10)
    const deletions = TABLE_NAMES.map((name) => `DELETE FROM quiet.${name} WHERE height > 4;`).join('')
    await postgres.query(
      `${deletions} UPDATE quiet.etalon_feed SET height = 4, hash = '${blocks[3]?.hash}', block_time = '${blocks[3]?.time}'`,
    )
    await eventually(async () => progress.rows.blocks === 16, 'the second copy')
    expect(log).toEqual([expect.stringContaining('lost blocks')])
    await postgres.crash()
    await eventually(async () => progress.failing.database, 'the report')
    tip.height = 12
    await eventually(async () => progress.finalized === 12, 'the lag')
    await postgres.run()
    await eventually(async () => progress.position.height === 12 && !progress.failing.database, 'the return')
    expect(await heights('quiet')).toEqual([[1, 12, 12]])
  })

  it("reports a database failure while another session's lock blocks its write, and leaves no abandoned connection behind", async () => {
    const { tip, log, progress } = await following('locked', 5)
    const analyst = new pg.Client(postgres.url())
    await analyst.connect()
    onTestFinished(() => analyst.end())
    await analyst.query('BEGIN; LOCK locked.transactions IN SHARE MODE')
    tip.height = 10
    await eventually(async () => progress.failing.database, 'the report')
    const since = new Date().toISOString()
    const waiting = `SELECT backend_start > '${since}' FROM pg_stat_activity WHERE application_name = 'locked' AND wait_event_type = 'Lock'`
    await eventually(async () => (await postgres.query(waiting)).join() === 'true', 'only the next attempt')
    expect([progress.failing.database, log.length]).toEqual([true, 1])
    await analyst.query('COMMIT')
    await eventually(async () => progress.position.height === 10, 'the commit')
    expect(log.slice(1)).toEqual(['the feed has reconnected'])
  })

  it("commits a write that takes longer than the database's configured timeouts", async () => {
    await postgres.query('CREATE DATABASE limited')
    const target = { url: postgres.url('limited') }
    await run('public', chainOf(5), target)
    await postgres.query(
      `CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(1.2); RETURN NULL; END';
      CREATE TRIGGER slow AFTER INSERT ON blocks EXECUTE FUNCTION slow()`,
      'limited',
    )
    await postgres.limitWorkToOneSecond('limited')
    await run('public', chainOf(10), target)
    expect(await postgres.query('SELECT max(height) FROM blocks', 'limited')).toEqual([[10]])
  })

  it('fails if the newest block has a lower height but a later time than the last copied block, as after a recovery, but not if the replica merely lags', async () => {
    await run('recovered', chainOf(10))
    await run('recovered', chainOf(8))
    const tip = async () => ({ block: { height: 8, time: '2100-01-01T00:00:00.000Z' } })
    await expect(run('recovered', { ...chainOf(8), tip })).rejects.toMatchObject({ code: 'feed/left-behind' })
  })

  it.skipIf(!hasPgBouncer)('works behind PgBouncer, and fails if PgBouncer refuses the connection', async () => {
    const pooler = await PgBouncer.start(postgres)
    onTestFinished(() => pooler.remove())
    await run('pooled', chainOf(20), { url: pooler.url() })
    expect(await heights('pooled')).toEqual([[1, 20, 20]])
    const refused = [pooler.url('postgres', 'feed', 'wrong'), pooler.url('postgres', 'stranger'), pooler.url('missing')]
    for (const url of refused)
      await expect(run('pooled', chainOf(20), { url })).rejects.toMatchObject({ code: 'feed/refused' })
  })

  it('exits with status 1 in --once mode if it is stopped before it has caught up', async () => {
    const [port] = await freePorts(1)
    const source = ['--url', `http://127.0.0.1:${port}`, '--genesis', 'test/fixtures/1e5742b/network/genesis.json']
    const feed = await startFeed([postgres.url(), ...source, '--schema', 'cut', '--once'], openSync(at('cut.log'), 'a'))
    await end(feed.child, 'SIGTERM')
    expect(feed.child.exitCode).toBe(1)
  })

  it('does not print the password of a database URL that it cannot parse', async () => {
    const stderr = await new Promise((resolve) => {
      execFile(process.execPath, [ETALON, 'feed', 'postgres://a:se#cret@127.0.0.1/b'], (_, __, text) => resolve(text))
    })
    expect(stderr).toContain('percent-encoded')
    expect(stderr).not.toContain('cret')
  })
})
