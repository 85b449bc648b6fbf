import pg from 'pg'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPgBouncer, PgBouncer } from '../../../../bench/feed/pgbouncer.ts'
import { hasPostgres, Postgres } from '../../../../bench/feed/postgres.ts'
import { Inbox } from '../../../../src/apps/gateway/inbox.ts'
import { Topics } from '../../../../src/apps/gateway/inputs/topics.ts'
import { Term } from '../../../../src/apps/gateway/sharing/term.ts'
import { JudgePool } from '../../../../src/apps/gateway/sorting/judge-pool.ts'
import { KEYS, RANGES } from '../../../../src/apps/gateway/store/keys.ts'
import { Database } from '../../../../src/apps/gateway/store/postgres/database.ts'
import { PostgresEngine } from '../../../../src/apps/gateway/store/postgres/engine.ts'
import { LOCK_CLASS, MIGRATIONS, setUp, TABLES } from '../../../../src/apps/gateway/store/postgres/schema.ts'
import { Statements } from '../../../../src/apps/gateway/store/postgres/statements.ts'
import { RowArchive } from '../../../../src/apps/gateway/store/row-archive.ts'
import { Store } from '../../../../src/apps/gateway/store/store.ts'
import { EtalonError } from '../../../../src/base/errors.ts'
import { inProcess } from '../../../cli/support.ts'
import { eventually } from '../../../support/eventually.ts'
import { Broker } from '../broker.ts'
import { at, type Caller, during, HOUR_MS, hourly, MODES, newMeter, outcomes, World } from '../support.ts'

let postgres: Postgres
let schemas = 0
const newPlace = () => ({ data: postgres.url(), schema: `shared_${schemas++}` })

beforeAll(async () => {
  if (hasPostgres) postgres = await Postgres.start()
})
afterAll(() => postgres?.remove())

async function connected(): Promise<pg.Client> {
  const client = new pg.Client(postgres.url()).on('error', () => undefined)
  await client.connect()
  onTestFinished(() => client.end())
  return client
}

async function etalon(...args: readonly string[]): Promise<Record<string, unknown>> {
  const { exit, stdout } = await inProcess('gateway', ...args, '--json')
  return { exit, ...JSON.parse(stdout) }
}

const problem = (gateway: Caller, part: string, text: RegExp): Promise<void> =>
  eventually(async () => text.test((await gateway.health()).problems[part] ?? ''), `the problem ${part}`)

/** Starts a leader and a second gateway. */
async function pair(world: World, options: object): Promise<[Caller, Caller]> {
  const leader = await world.start(options)
  await leader.healthy()
  const other = await world.start(options)
  await eventually(async () => (await other.health()).members === 2, 'two members')
  await other.healthy()
  return [leader, other]
}

describe.skipIf(!hasPostgres)('gateways that share a database', () => {
  const world = new World()

  it.skipIf(!hasPgBouncer)(
    'accept closing, hold and erasure requests at a non-leader, even behind PgBouncer with a restricted role',
    async () => {
      await postgres.query(`CREATE ROLE plain LOGIN; CREATE SCHEMA plain; GRANT USAGE, CREATE ON SCHEMA plain TO plain;
      REVOKE TEMPORARY ON DATABASE postgres FROM PUBLIC`)
      const pooler = await PgBouncer.start(postgres, ['plain'])
      onTestFinished(() => pooler.remove())
      const refusal = world.start({ data: pooler.url('postgres', 'plain', 'mistyped') })
      await expect(refusal).rejects.toMatchObject({ code: 'gateway/database-refused' })
      const meter = await world.enrol()
      const [leader, other] = await pair(world, { data: pooler.url('postgres', 'plain') })
      expect([await leader.metric('leader'), await other.metric('leader')]).toEqual([1, 0])
      await leader.deliver(hourly(meter, 1, 5))
      await other.deliver(hourly(meter, 6, 9))
      expect(await other.close()).toMatchObject({ closing: 1, records: 9 })
      await other.json(during(meter, 'holds', 3, 4), 'PUT')
      expect(await other.json(during(meter, 'records', 1, 4), 'DELETE')).toMatchObject({
        status: 409,
        code: 'gateway/held',
      })
      expect(await other.json(during(meter, 'records', 1, 3), 'DELETE')).toMatchObject({ records: 2, unread: 0 })
      for (const gateway of [leader, other]) {
        expect(await gateway.deliver(hourly(meter, 2))).toMatchObject([{ erased: true }])
        expect(await gateway.json(at(meter.instrument, 2))).toEqual({ records: [] })
        expect(await world.series(gateway, during(meter, 'series', 3, 9))).toMatchObject({ complete: true, records: 7 })
        await eventually(async () => (await gateway.health()).closing !== null, 'the closing in the health')
      }
    },
  )

  it.each(MODES)(
    'anchor a record once if both receive it at the same time, and keep anchoring after the leader stops (%s mode)',
    async (mode) => {
      const [meter, anchored] = [await world.enrol(), await world.counting()]
      const [leader, other] = await pair(world, { ...newPlace(), mode })
      const answers = await Promise.all([leader, other].map((it) => it.deliver(hourly(meter, 1, 4))))
      expect(outcomes(answers.flat()).toSorted()).toEqual([...Array(4).fill('accepted'), ...Array(4).fill('duplicate')])
      expect((await leader.send(hourly(meter, 5), '/v1/records?wait=false')).status).toBe(202)
      await leader.stop()
      expect(await world.verify(await other.proof(at(meter.instrument, 5)))).toMatchObject({ valid: true })
      await other.pass(hourly(meter, 5))
      expect(await anchored()).toBe(5)
      expect(await other.health()).toMatchObject({ leader: true, members: 1, backlog: 0, aside: 0 })
      expect((await other.health()).warnings).toEqual({})
    },
  )

  it('check a record again if its instrument is enrolled during the first check', async () => {
    const meter = newMeter()
    const gateway = await world.start(newPlace())
    await gateway.healthy()
    const { judge } = JudgePool.prototype
    const spy = vi.spyOn(JudgePool.prototype, 'judge').mockImplementationOnce(async function (
      this: JudgePool,
      judging,
    ) {
      const judged = await judge.call(this, judging)
      await world.enrol(meter)
      const height = await world.client().height()
      await eventually(async () => (await gateway.metric('directory_height')) >= height, 'the new instrument')
      return judged
    })
    onTestFinished(() => spy.mockRestore())
    expect(outcomes(await gateway.deliver(hourly(meter, 1)))).toEqual(['accepted'])
  })

  it('quarantine invalid deliveries even if they contain characters that PostgreSQL cannot store verbatim', async () => {
    const gateway = await world.start(newPlace())
    for (const serial of ['a\0b', '\ud800', `'"\\{,}`]) {
      expect(outcomes(await gateway.deliver(hourly(newMeter({ serial }), 1)))).toEqual([
        expect.stringMatching(/^gateway\/un/),
      ])
    }
    await gateway.deliver('text with one \0 in the middle of it')
    expect(await gateway.aside()).toHaveLength(4)
    expect(await gateway.json(at('a%00b', 1))).toEqual({ records: [], known: false })
  })

  it('hand over leadership if the leader cannot reach the replicas', async () => {
    const [meter, place] = [await world.enrol(), newPlace()]
    const cutOff = await world.start(
      place,
      world.client(undefined, { fetch: () => Promise.reject(new Error('cut off')), timeoutMs: 100 }),
    )
    await problem(cutOff, 'network', /./)
    const other = await world.start(place)
    await cutOff.send(hourly(meter, 1), '/v1/records?wait=false')
    expect(await world.verify(await other.proof(at(meter.instrument, 1)))).toMatchObject({ valid: true })
  })

  it("take over a stopped gateway's MQTT session until a replacement gateway starts", async () => {
    const broker = await Broker.start()
    const mqtt = {
      url: broker.url,
      topics: new Topics(['$share/all/meters/#']),
      protocolVersion: 5,
      pauseMs: 20,
    } as const
    const options = { ...newPlace(), mqtt }
    const [first, second] = await pair(world, options)
    const idsOf = ({ log }: Caller) =>
      new Set(log.filter((it) => it.message === 'connected to the broker').map((it) => it.clientId))
    await second.stop()
    await eventually(() => idsOf(first).size === 2, 'the takeover')
    const third = await world.start(options)
    await third.healthy()
    await first.healthy()
    expect([idsOf(third), broker.sessions.size]).toEqual([idsOf(second), 2])
    await Promise.all([first.stop(), third.stop()])
    const changed = await world.start({ ...options, mqtt: { ...mqtt, topics: new Topics(['other']) } })
    expect(await changed.warning('client-id')).toContain('that queue is not being consumed')
  })

  it('acknowledge nothing while the database is down, report it, and resume afterwards', async () => {
    const [meter, place] = [await world.enrol(), newPlace()]
    const running = await world.start(place)
    await running.healthy()
    await postgres.crash()
    const late = await world.start(place)
    for (const gateway of [running, late]) {
      expect((await gateway.send(hourly(meter, 1))).status).toBe(503)
      await problem(gateway, 'database', /PostgreSQL/)
      expect([await gateway.metric('failing{part="database"}'), await gateway.metric('leader')]).toEqual([1, 0])
    }
    await postgres.run()
    for (const gateway of [running, late]) await gateway.healthy()
    await late.deliver(hourly(meter, 1, 2))
    expect(await world.verify(await running.proof(at(meter.instrument, 2)))).toMatchObject({ valid: true })
    expect((await running.health()).warnings).toEqual({})
  })

  it('terminate the database session of an unresponsive writer that holds the write lock', async () => {
    const place = newPlace()
    const gateway = await world.start(place)
    await gateway.healthy()
    const paused = await connected()
    await paused.query(
      `BEGIN; SELECT pg_advisory_xact_lock(${LOCK_CLASS}, '${place.schema}.etalon_gateway'::regclass::oid::integer)`,
    )
    await problem(gateway, 'database', /PostgreSQL/)
    await gateway.healthy()
    await expect(paused.query('COMMIT')).rejects.toThrow()
  })

  it.each(MODES)(
    'all report the data that was lost when the database was restored from a backup (%s mode)',
    async (mode) => {
      const [meter, place] = [await world.enrol(), newPlace()]
      const leader = await world.startArchive({ ...place, mode })
      const other = await world.start({ ...place, mode })
      await leader.deliver(hourly(meter, 1))
      await leader.drained()
      const tables = ['', ...TABLES.map((it) => `_${it}`)].map((it) => `${place.schema}.etalon_gateway${it}`)
      const forAll = (statement: (table: string) => string) =>
        postgres.query(`LOCK ${tables[0]}; ${tables.map(statement).join(';')}`)
      await forAll((it) => `CREATE TABLE ${it}_backup AS TABLE ${it}`)
      await other.deliver(hourly(meter, 2, 4))
      await other.close()
      expect((await other.health()).warnings).toEqual({})
      await forAll((it) => `DELETE FROM ${it}; INSERT INTO ${it} TABLE ${it}_backup`)
      for (const gateway of [leader, other]) {
        expect(await gateway.warning('lost-commits')).toContain('acknowledged deliveries may be lost')
        await eventually(
          async () => /lacks 3 records/.test((await gateway.health()).warnings['missing-records'] ?? ''),
          'the count',
        )
        await problem(gateway, 'archive', /behind the ledger/)
      }
    },
  )

  it('apply the longest --keep, and warn until all gateways use the same value', async () => {
    const [meter, place] = [await world.enrol(), newPlace()]
    const patient = await world.startArchive({ ...place, keepMs: 400 * 24 * HOUR_MS })
    const hasty = await world.start({ ...place, keepMs: 1 })
    for (const gateway of [patient, hasty]) expect(await gateway.warning('keep-differs')).toContain('for 400 days')
    await patient.stop()
    await eventually(async () => (await hasty.health()).leader, 'the takeover')
    await hasty.deliver(hourly(meter, 1))
    await hasty.close()
    await world.block()
    await hasty.pass(hourly(meter, 1))
    await hasty.close()
    const count = async () => (await hasty.json<{ records: [] }>(at(meter.instrument, 1))).records.length
    expect(await count()).toBe(1)
    await world.start({ ...place, keepMs: 1 })
    await eventually(async () => (await count()) === 0, 'the deletion')
    await eventually(async () => !('keep-differs' in (await hasty.health()).warnings), 'the end of the warning')
  })

  it('still create closings and holds if VACUUM fails after an erasure, and warn until VACUUM succeeds', async () => {
    const meter = await world.enrol()
    const gateway = await world.startArchive(newPlace())
    await gateway.deliver(hourly(meter, 1, 3))
    const timeout = new EtalonError('gateway/database-away', 'statement timeout')
    const vacuum = vi.spyOn(Database.prototype, 'vacuum').mockRejectedValue(timeout)
    onTestFinished(() => vacuum.mockRestore())
    expect(await gateway.json(during(meter, 'records', 1, 2), 'DELETE')).toMatchObject({ status: 503 })
    expect(await gateway.warning('not-purged')).toContain(timeout.message)
    expect(await gateway.close()).toMatchObject({ records: 2 })
    expect(await gateway.json(during(meter, 'holds', 2, 3), 'PUT')).toMatchObject({ instrument: meter.instrument })
    vacuum.mockRestore()
    await eventually(async () => !('not-purged' in (await gateway.health()).warnings), 'the end of the warning')
  })

  it('do not reread the per-closing summaries of an instrument on hold each time that --keep deletes a closing', async () => {
    const [meter, other, place] = [await world.enrol(), await world.enrol(), newPlace()]
    const before = await world.startArchive(place)
    for (let counter = 1; counter <= 6; counter++) {
      await before.deliver(`${hourly(meter, counter)}\n${hourly(other, counter)}`)
      await before.close()
    }
    await before.json(during(meter, 'holds', 1, 6), 'PUT')
    await before.stop()
    await world.block()
    const summaries = vi.spyOn(RowArchive.prototype, 'summaries')
    onTestFinished(() => summaries.mockRestore())
    const gateway = await world.start({ ...place, keepMs: 1 })
    const deletions = () => gateway.log.filter(({ message }) => message === 'deleted the records of a closing')
    await eventually(() => deletions().length === 6, 'six deletions')
    expect(summaries).toHaveBeenCalledWith(meter.instrument)
    expect(summaries.mock.calls.length).toBeLessThan(6)
  })

  it('drop the partitions of old closings, and keep anchoring and erasing while a backup locks those partitions', async () => {
    const [meter, place] = [await world.enrol(), newPlace()]
    const before = await world.startArchive(place)
    await before.deliver(hourly(meter, 1, 3))
    await before.close()
    await before.stop()
    const partitions = () =>
      postgres.query(`SELECT tablename FROM pg_tables WHERE schemaname = '${place.schema}' AND tablename ~ 'runs_'`)
    const backup = await connected()
    await backup.query(`BEGIN; LOCK ${place.schema}.etalon_gateway_runs IN ACCESS SHARE MODE`)
    const gateway = await world.start({ ...place, keepMs: 1 })
    expect(await gateway.warning('not-deleting')).toContain('lock timeout')
    await gateway.deliver(hourly(meter, 4))
    await gateway.drained()
    expect(await partitions()).toEqual([['etalon_gateway_runs_1']])
    const runs = () => postgres.query(`SELECT key FROM ${place.schema}.etalon_gateway_runs`)
    expect(await runs()).toHaveLength(1)
    expect(await gateway.json(during(meter, 'records', 1, 2), 'DELETE')).toMatchObject({ unread: 0 })
    expect(await runs()).toEqual([])
    await backup.query('COMMIT')
    await eventually(async () => (await partitions()).length === 0, 'the drop')
    expect(outcomes(await gateway.deliver(hourly(meter, 3)))).toEqual(['gateway/too-old'])
  })
})

describe.skipIf(!hasPostgres)('etalon gateway move', () => {
  const world = new World()

  it('preserves proofs, series and pending records, can be rerun after a failure, and leaves only one archive', async () => {
    const [meter, data, place] = [await world.enrol(), world.newFolder(), newPlace()]
    const move = (schema = place.schema) => etalon('move', '--data', data, '--to', place.data, '--schema', schema)
    const refused = (text: string) => ({ exit: 1, error: { message: expect.stringContaining(text) } })
    const before = await world.start({ data, waitMs: 3_600_000 })
    await before.deliver(`${hourly(meter, 1, 20)}\nOCMF|broken`)
    await before.close()
    await before.deliver(hourly(meter, 21, 22))
    const proof = await before.proof(at(meter.instrument, 2))
    expect(await move()).toMatchObject(refused('another process is using'))
    await before.stop()

    const spy = vi.spyOn(Statements.prototype, 'write').mockImplementationOnce(async () => {
      await postgres.query(
        "SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'etalon gateway'",
      )
    })
    expect(await move()).toMatchObject(refused('PostgreSQL'))
    spy.mockRestore()
    await expect(world.start(place)).rejects.toThrow('partially moved archive')
    await (await world.start({ data, waitMs: 3_600_000 })).stop()
    expect(await move()).toMatchObject({ exit: 0, closings: 1 })
    expect([await move(), await move('second')]).toMatchObject([
      refused('already has an archive'),
      refused('was moved'),
    ])
    await expect(world.start({ data })).rejects.toThrow('was moved')

    const after = await world.start(place)
    expect(JSON.parse(await after.proof(at(meter.instrument, 2)))).toEqual({
      ...JSON.parse(proof),
      state: expect.any(String),
    })
    expect(outcomes(await after.deliver(hourly(meter, 20, 23)))).toEqual([
      'duplicate',
      'duplicate',
      'duplicate',
      'accepted',
    ])
    expect(await after.close()).toMatchObject({ archive: 1, closing: 2, records: 3 })
    expect([(await after.health()).warnings, (await after.aside()).length]).toEqual([{}, 1])

    const [source, backup, restored] = [
      ['--data', place.data, '--schema', place.schema],
      world.newFolder(),
      world.newFolder(),
    ]
    expect(await etalon('export', ...source, '--out', world.newFolder())).toMatchObject({ exit: 0, rows: 23 })
    expect(await etalon('backup', ...source, '--out', backup)).toMatchObject({ exit: 0, closing: 2 })
    expect(await etalon('restore', backup, '--data', restored)).toMatchObject({ exit: 0 })
    for (const gateway of [after, await world.start({ data: restored })]) {
      expect(await world.series(gateway, during(meter, 'series', 1, 23))).toMatchObject({ complete: true, records: 23 })
    }
  })
})

describe.skipIf(!hasPostgres)('the tables of an archive', () => {
  const owner = { network: 'aa', organization: 'utility' }
  async function open(schema: string, changed = {}): Promise<Store> {
    const store = new Store(await PostgresEngine.open({ url: postgres.url(), schema }, { ...owner, ...changed }))
    onTestFinished(() => store.close())
    return store
  }

  it('belong to one network and organization, and are migrated only once, which locks out older releases', async () => {
    const { schema } = newPlace()
    const [store] = await Promise.all([open(schema), open(schema), open(schema)])
    await expect(open(schema, { network: 'bb' })).rejects.toMatchObject({ code: 'gateway/other-network' })
    await expect(open(schema, { organization: 'maker' })).rejects.toThrow('belongs to utility')
    const client = await connected()
    for (let i = 0; i < 2; i++) {
      await client.query('BEGIN')
      await setUp(client, schema, owner, [
        ...MIGRATIONS,
        (named) => `ALTER TABLE ${named()} ADD later integer DEFAULT 7`,
      ])
      await client.query('COMMIT')
    }
    expect(await postgres.query(`SELECT schema_version, later FROM ${schema}.etalon_gateway`)).toEqual([
      [MIGRATIONS.length + 1, 7],
    ])
    await expect(store.update(() => undefined)).rejects.toMatchObject({ code: 'release/newer' })
    await expect(open(schema)).rejects.toMatchObject({ code: 'release/newer' })
  })

  it('are not reported as damaged when a former leader reads a row that the new leader has deleted', async () => {
    const { schema } = newPlace()
    const [first, second] = [await open(schema), await open(schema)]
    await first.update((change) => {
      change.counts.sharing.leader = { member: first.engine.member ?? '', token: 'first' }
      change.put(KEYS.page(0), [])
    })
    const term = new Term(first.engine, 'first')
    expect(await term.needAll([KEYS.page(0)])).toEqual([[]])
    await second.update((change) => {
      change.counts.sharing.leader = { member: second.engine.member ?? '', token: 'second' }
      change.delete(KEYS.page(0))
    })
    await expect(term.needAll([KEYS.page(0)])).rejects.toMatchObject({ code: 'gateway/busy' })
  })

  it('store deliveries in arrival order, even if the first write fails because the database is down', async () => {
    const store = await open(newPlace().schema)
    const inbox = new Inbox(store, { freeBytes: async () => 2 ** 40 }, 10)
    const write = store.engine.write.bind(store.engine)
    vi.spyOn(store.engine, 'write').mockImplementationOnce((task) =>
      write((it) => task(it).then(() => Promise.reject(new EtalonError('gateway/database-away', 'gone')))),
    )
    await expect(inbox.offer('http', { source: '', receivedMs: 0, text: 'first' })).rejects.toThrow('gone')
    await inbox.accept('mqtt', { source: '', receivedMs: 0, text: 'second' })
    const rows = await store.list(RANGES.queued('inbox', store.counts.inbox), 9)
    expect(rows.flatMap(([, it]) => it.map(({ text }) => text))).toEqual(['first', 'second'])
  })

  it.each(['another gateway leads', 'the answer to its commit is lost'])(
    "reject a leader's further writes if %s",
    async (event) => {
      const store = await open(newPlace().schema)
      const elect = (token: string) =>
        store.update(({ counts }) => Object.assign(counts.sharing, { leader: { member: '', token } }))
      await elect('first')
      const term = new Term(store.engine, 'first')
      const count = () => term.update(({ counts }) => ++counts.instruments)
      if (event === 'another gateway leads') await count().then(() => elect('second'))
      else {
        const write = store.engine.write.bind(store.engine)
        vi.spyOn(store.engine, 'write').mockImplementationOnce((task) =>
          write(task).then(() => Promise.reject(new Error('lost'))),
        )
        await expect(count()).rejects.toThrow('lost')
      }
      await expect(count()).rejects.toThrow('switching to a new leader')
      expect([term.signal.aborted, (await store.currentCounts()).instruments]).toEqual([true, 1])
    },
  )
})
