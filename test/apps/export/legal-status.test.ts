import { type DuckDBConnection, DuckDBInstance } from '@duckdb/node-api'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { SQL_TYPES } from '../../../src/apps/export/tables/cells.ts'
import { rowsOfEvent } from '../../../src/apps/export/tables/rows.ts'
import { TABLE_NAMES, TABLES } from '../../../src/apps/export/tables/schema.ts'
import { statusAt } from '../../../src/metrology/rules/pki/key-status.ts'
import { isDue, legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.ts'
import { INSTRUMENTS, randomLife, TIMES } from '../../contracts/pki-random-life.ts'
import { DAY_MS, day, type RegisterChain } from '../../contracts/pki-register-chain.ts'
import { questions } from './support.ts'

/** Compares the example queries with the contract, on random histories under each sequence of versions. */

const VERSIONS = [['2.3.0'], ['2.4.0'], ['2.5.0'], ['2.3.0', '2.5.0'], ['2.4.0', '2.5.0'], ['2.5.0', '2.3.0']]
const MOMENTS = TIMES.filter((_, i) => i % 5 === 0)
const versionsOf = (chain: number): readonly string[] => VERSIONS[chain % VERSIONS.length]

let chains: readonly RegisterChain[]
let database: DuckDBConnection

function eventsOf(chain: RegisterChain, i: number) {
  // The derived events of pki 2.5.0 can be incomplete, so no query may need them.
  const events = chain.events.filter(({ data }) => !(data.derived && versionsOf(i).includes('2.5.0')))
  const readings = TIMES.map((timeMs, counter) => ({
    ...{ height: 900 + counter, timeMs: day(600), eventIndex: 0, name: 'pki/anchored' },
    ...{ data: { instrument: 'meter', key: 1, counter }, result: { legal: { verdict: 'entitled', timeMs } } },
  }))
  return [...events, ...readings].map(({ height, timeMs, name, data, ...rest }) => ({
    ...{ header: { height: 1_000 * i + height, timeMs }, transactionIndex: 0, transaction: { id: `${i} ${height}` } },
    ...{ name, shortName: name.slice('pki/'.length), data: { ...data, instrument: `${i} ${data.instrument}` } },
    ...rest,
  }))
}

beforeAll(async () => {
  chains = Array.from({ length: 36 }, (_, i) => randomLife(i + 1, versionsOf(i)))
  const events = chains.flatMap(eventsOf)
  database = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect()
  for (const name of TABLE_NAMES.filter((it) => /^(instrument|readings|fleet_batches|transactions)/.test(it))) {
    const { columns, events: own = ['pki/anchored'] } = TABLES[name]
    const rows = events.filter((it) => own.includes(it.name)).flatMap((it) => rowsOfEvent(name, it))
    const cells = columns.map(({ name, type }, i) => {
      const value = type === 'time' ? `make_timestamptz(CAST(r ->> ${i} AS bigint) * 1000)` : `r ->> ${i}`
      return `CAST(${value} AS ${SQL_TYPES[type]}) AS ${name}`
    })
    await database.run(
      `CREATE TABLE ${name} AS SELECT ${cells} FROM unnest(CAST(CAST($1 AS json) AS json[])) AS t(r)`,
      [JSON.stringify(rows)],
    )
  }
})
afterAll(() => database?.closeSync())

const rowsAt = async (sql: string, timeMs: number) =>
  (await database.runAndReadAll(sql.replace('now()', `make_timestamptz(${timeMs}000)`))).getRowObjects()

function recordOf(instrument: string) {
  const [i, id] = instrument.split(' ')
  return chains[i].stored(id)
}

it('the status query gives the legal status that the contract does, or none after a change under pki 2.3.0', async () => {
  const [sql] = questions('Find the legal status')
  const undecided = new Set()
  for (const timeMs of MOMENTS) {
    const rows = await rowsAt(sql, timeMs)
    expect(rows).toHaveLength(chains.length * INSTRUMENTS.length)
    for (const { instrument, status, condition, verified_until: until, note } of rows) {
      const answer = { status, condition, untilMs: until && Number(until.micros / 1_000n) }
      if (note === null) expect(legalStatusAt(recordOf(instrument), timeMs), instrument).toMatchObject(answer)
      else {
        expect(answer).toEqual({ status: null, condition: null, untilMs: null })
        undecided.add(versionsOf(Number.parseInt(instrument, 10)).at(-1))
      }
    }
  }
  expect([...undecided]).toEqual(['2.3.0'])
})

it.each([0, 3])(
  'the overdue query lists what is due within %i days, and then all that it cannot decide',
  async (days) => {
    const sql = questions()[0].replace("'0 days'", `'${days} days'`)
    for (const timeMs of MOMENTS) {
      const all = await rowsAt(questions('Find the legal status')[0], timeMs)
      const due = all.filter(
        (it) => it.status !== null && isDue(legalStatusAt(recordOf(it.instrument), timeMs), timeMs + days * DAY_MS),
      )
      const expected = [...due, ...all.filter(({ status }) => status === null)]
      expect(await rowsAt(sql, timeMs)).toMatchObject(
        expected.map(({ instrument, status }) => ({ instrument, status })),
      )
    }
  },
)

it("the query for invalid readings follows the key's status through withdrawals and late entries", async () => {
  const rows = await rowsAt(questions()[1], 0)
  const listed = rows.map(({ instrument, counter, invalid }) => `${instrument} ${counter} ${invalid}`)
  const expected = chains.flatMap((chain, i) =>
    TIMES.flatMap((timeMs, counter) =>
      statusAt(chain.stored('meter'), 1, timeMs) === 'active' ? [] : `${i} meter ${counter} true`,
    ),
  )
  expect(listed).toEqual(expected)
  expect(rows.map(({ reason }) => reason)).toContain('the instrument had been rejected at the time of the record')
})

it("a gateway's verdict against a reading no longer decides once an entry of its meter is withdrawn", async () => {
  const before = (await rowsAt(questions()[1], 0)).map(({ transaction_id: id }) => id)
  await database.run("BEGIN; UPDATE readings SET legal_verdict = 'not-entitled'")
  onTestFinished(async () => void (await database.run('ROLLBACK')))
  const rows = (await rowsAt(questions()[1], 0)).filter(({ transaction_id: id }) => !before.includes(id))
  const hasWithdrawal = (instrument: string): boolean => recordOf(instrument).history.some((it) => 'withdraws' in it)
  expect(new Set(rows.map(({ instrument, invalid }) => `${hasWithdrawal(instrument)} ${invalid}`))).toEqual(
    new Set(['true null', 'false true']),
  )
})
