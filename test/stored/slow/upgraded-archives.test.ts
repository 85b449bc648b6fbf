import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { hasPostgres, Postgres } from '../../../bench/feed/postgres.ts'
import { hasContent, type Selection } from '../../../src/apps/gateway/archive/archive-store.ts'
import { buildClosing } from '../../../src/apps/gateway/archive/close.ts'
import { expireClosing } from '../../../src/apps/gateway/archive/retention.ts'
import { planSeries } from '../../../src/apps/gateway/archive/series.ts'
import { Totals } from '../../../src/apps/gateway/metrics.ts'
import { checkRecords } from '../../../src/apps/gateway/store/damage.ts'
import { openStore } from '../../../src/apps/gateway/store/open-store.ts'
import { PostgresEngine } from '../../../src/apps/gateway/store/postgres/engine.ts'
import { RowArchive } from '../../../src/apps/gateway/store/row-archive.ts'
import { summariesOf } from '../../../src/apps/gateway/store/runs.ts'
import { Store } from '../../../src/apps/gateway/store/store.ts'
import { createLogger } from '../../../src/node/monitoring/logger.ts'
import { fixtureCopies, textOf } from '../support.ts'

/** test/fixtures/README.md describes these archives, in which 0.3.0 closed the counters 1 to 6. */

const copy = fixtureCopies()
const { signal } = new AbortController()
const hour = (counter: number): number => Date.UTC(2025, 0, 1, counter)
const BY_STATED_TIME: Selection = { instrument: 'unset', fromMs: hour(2), toMs: hour(5) }
const BY_ARRIVAL: Selection = { instrument: 'reset', fromMs: Date.UTC(2026, 0), toMs: Date.UTC(2100, 0) }

let postgres: Postgres
let databases = 0
beforeAll(async () => {
  if (hasPostgres) postgres = await Postgres.start()
})
afterAll(() => postgres?.remove())

async function restore(dump: string): Promise<Store> {
  const name = `archive_${databases++}`
  await postgres.query(`CREATE DATABASE ${name}`)
  await postgres.query(textOf(dump), name)
  const [row] = await postgres.query('SELECT network FROM etalon_gateway', name)
  const owner = { network: String(row?.[0]), organization: 'utility' }
  return new Store(await PostgresEngine.open({ url: postgres.url(name), schema: undefined }, owner))
}

async function countersOf(archive: RowArchive, instrument: string): Promise<readonly unknown[]> {
  const runs = await Promise.all((await archive.summaries(instrument)).map((it) => archive.run(instrument, it)))
  return runs.flatMap((run) => run?.entries.filter(hasContent) ?? []).map(({ counter }) => counter)
}

async function shownBy(archive: RowArchive, selection: Selection): Promise<readonly unknown[]> {
  const plan = await planSeries(archive, selection)
  return [...(plan?.shown ?? [])].map(({ counter }) => counter).sort()
}

describe.each([
  ['begun', 6],
  ['begun.sql', 6],
  ['continued', 9],
  ['continued.sql', 9],
])('the stored archive "%s"', (name, records) => {
  const isDump = name.endsWith('.sql')
  const all = Array.from({ length: records }, (_, index) => index + 1)
  beforeEach(({ skip }) => skip(isDump && !hasPostgres, 'PostgreSQL is not installed'))

  async function open(): Promise<{ readonly store: Store; readonly archive: RowArchive }> {
    const at = copy('upgrades/archives')
    const store = isDump ? await restore(at(name)) : (await openStore(at(name))).store
    onTestFinished(() => store.close())
    return { store, archive: new RowArchive(store, at('')) }
  }

  it('passes the check of its records', async () => {
    const { store } = await open()
    await checkRecords(store)
    expect(store.counts.damaged).toBeUndefined()
  })

  it('serves complete series and keeps records that are on hold, even before it is reindexed', async () => {
    const { archive } = await open()
    expect(await shownBy(archive, BY_STATED_TIME)).toEqual([2, 3, 4, 5])
    await archive.saveHolds([BY_STATED_TIME, BY_ARRIVAL])
    const modules = { logger: createLogger('silent'), totals: new Totals() }
    while (await expireClosing(archive, modules, Number.POSITIVE_INFINITY));
    await archive.reindex(signal)
    expect(await shownBy(archive, BY_STATED_TIME)).toEqual([2, 3, 4, 5])
    expect(await countersOf(archive, 'reset')).toEqual(all)
    expect(await countersOf(archive, 'sound')).toEqual([])
  })

  it('is reindexed even if the process is killed repeatedly, and stays indexed after a closing', async () => {
    const { store, archive } = await open()
    const instruments = ['unset', 'reset', 'sound']
    const stored = (): Promise<unknown> => store.read((rows) => instruments.map((it) => summariesOf(rows, it)))
    const expected = await Promise.all(instruments.map((it) => archive.summaries(it)))
    expect(expected[0]?.[1]).toMatchObject({ sequence: 2, firstMs: hour(4) })
    expect(await stored()).not.toEqual(expected)

    const write = store.engine.write.bind(store.engine)
    const spy = vi.spyOn(store.engine, 'write')
    // Each attempt gets one write further than the one before.
    for (let writes = 0; store.counts.indexed < store.counts.books.closed; writes++) {
      let left = writes
      spy.mockImplementation((task) => (left-- > 0 ? write(task) : Promise.reject(new Error('killed'))))
      await archive.reindex(signal).catch(({ message }: Error) => expect(message).toBe('killed'))
      expect(await Promise.all(instruments.map((it) => archive.summaries(it)))).toEqual(expected)
    }
    spy.mockRestore()
    expect(await stored()).toEqual(expected)
    for (const instrument of instruments) expect(await countersOf(archive, instrument)).toEqual(all)

    const { sequence } = await buildClosing(archive, await archive.beginClosing(0), signal)
    expect(store.counts.indexed).toBe(sequence)
  })
})
