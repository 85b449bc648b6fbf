import { DuckDBInstance } from '@duckdb/node-api'
import { expect, it } from 'vitest'
import { SQL_TYPES } from '../../../src/apps/export/tables/cells.ts'
import { rowsOfEvent } from '../../../src/apps/export/tables/rows.ts'
import { TABLE_NAMES, TABLES } from '../../../src/apps/export/tables/schema.ts'
import { legalStatusAt } from '../../../src/metrology/rules/pki/legal-status.ts'
import { INSTRUMENTS, randomLife, TIMES } from '../../contracts/pki-random-life.ts'
import { questions } from './support.ts'

const VERSIONS = [['2.3.0'], ['2.4.0'], ['2.3.0', '2.4.0'], ['2.4.0', '2.3.0']]

it('the SQL query gives the legal status that the contract does, or none after a vote back', async () => {
  const chains = Array.from({ length: 32 }, (_, seed) => randomLife(seed + 1, VERSIONS[seed % 4]))
  const events = chains.flatMap((chain, i) =>
    chain.events.map(({ height, timeMs, eventIndex, name, data }) => ({
      ...{ header: { height: 1_000 * i + height, timeMs }, transactionIndex: 0, eventIndex },
      ...{ name, shortName: name.slice('pki/'.length), data: { ...data, instrument: `${i} ${data.instrument}` } },
    })),
  )
  const database = await (await DuckDBInstance.create(':memory:', { threads: '1' })).connect()
  for (const name of TABLE_NAMES.filter((it) => it.startsWith('instrument'))) {
    const { columns, events: own } = TABLES[name]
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
  const [sql] = questions('Find the legal status')
  const undecided = new Set()
  for (const timeMs of TIMES.filter((_, i) => i % 5 === 0)) {
    const answer = await database.runAndReadAll(sql.replace('now()', `make_timestamptz(${timeMs}000)`))
    const rows = answer.getRowObjects()
    expect(rows).toHaveLength(chains.length * INSTRUMENTS.length)
    for (const { instrument, status, condition, verified_until: until } of rows) {
      const [i, id] = instrument.split(' ')
      const expected = legalStatusAt(chains[i].stored(id), timeMs)
      if (status === null || condition === null) undecided.add(`${VERSIONS[i % 4]}`)
      if (status !== null) expect(status, `${instrument} at ${timeMs}`).toBe(expected.status)
      if (condition === null) continue
      const untilMs = until && Number(until.micros / 1_000n)
      expect({ condition, untilMs }, `${instrument} at ${timeMs}`).toEqual({
        condition: expected.condition,
        untilMs: expected.untilMs,
      })
    }
  }
  expect([...undecided]).toEqual(['2.4.0,2.3.0'])
  database.closeSync()
})
