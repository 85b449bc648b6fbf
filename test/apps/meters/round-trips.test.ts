import { describe, expect, it } from 'vitest'
import { ENGLISH } from '../../../src/apps/bills/reports/wording.ts'
import { runBills } from '../../../src/apps/meters/billing/run.ts'
import { runList } from '../../../src/apps/meters/lists/list-run.ts'
import { Registry } from '../../../src/apps/meters/lists/registry.ts'
import { EtalonError } from '../../../src/base/errors.ts'
import { DAY_MS } from '../../../src/base/units.ts'
import { recordPumps } from '../../../src/cli/commands/meter/pump-results.ts'
import { Distance } from '../../support/distance.ts'
import { newLight } from '../bills/series/ledger.ts'
import { Meter, ocmf, ocmfTime, START_MS } from '../bills/series/meter.ts'
import { seriesText } from '../bills/series/operator.ts'

const numbers = (length) => Array.from({ length }, (_, i) => i)
const registryOf = (client) => new Registry(client, 1, new AbortController().signal)

it('a list reads 2,000 licences once each, 32 at a time', async () => {
  const distance = new Distance()
  const registry = registryOf({ state: (key) => distance.answer({ value: key }) })
  const marks = numbers(4_000).map((i) => `R-${i % 2_000}`)
  const found = await Promise.all(marks.map((it) => registry.licence(it)))
  expect(found.map((key) => key.split('/').at(-1))).toEqual(marks)
  expect(distance).toMatchObject({ trips: 63, requests: 2_000 })
})

it.each([
  [1, 64, 1_536],
  [5, 250, 1_750],
  [200, 400, 1_600],
])(
  'a list with %i rows per instrument looks up %i rows together, and has %i in progress',
  async (each, group, most) => {
    const distance = new Distance()
    const rows = numbers(4_000).map((i) => ({
      row: { line: i },
      read: { args: { instrument: `${Math.floor(i / each)}` } },
    }))
    const counts = { groups: [], located: 0, settled: 0, most: 0 }
    const locate = (requests) => {
      counts.groups.push(requests.length)
      counts.located += requests.length
      counts.most = Math.max(counts.most, counts.located - counts.settled)
      return distance.answer(requests.map((request) => ({ request, record: null })))
    }
    const tally = { count: () => counts.settled++ }
    await runList(rows, {
      action: { locate, plan: () => 'already' },
      tally,
      stop: new AbortController(),
      onRefused() {},
    })
    expect({ ...counts, groups: Math.max(...counts.groups) }).toEqual({
      groups: group,
      located: 4_000,
      settled: 4_000,
      most,
    })
  },
)

describe('the pumps of 100 stations', () => {
  const sinceMs = Date.now() - DAY_MS
  const pumps = numbers(200).map((i) => ({ station: `r/${i >> 1}`, pump: `${1 + (i % 2)}` }))
  const rejection = { event: 'rejected', sinceMs, timeMs: sinceMs, height: 1, by: 'nmi' }
  const recordOf = (instrument) => {
    const { station: place, pump } = pumps[Number(instrument)]
    return { instrument, keys: [], registration: { place, pump }, history: [rejection] }
  }

  /** Station 3 is not listed, and station 70 already has the result. */
  async function record(submit = () => ({ status: 'done' })) {
    const distance = new Distance()
    const sent = []
    const valueAt = (key) => {
      if (key.includes('listing')) return key.endsWith('r/3') ? undefined : { closed: false }
      return key.endsWith('r/70') ? { inspection: { passed: false, at: { timeMs: sinceMs, height: 2 } } } : undefined
    }
    const instruments = pumps.map(({ station: place, pump }, i) => ({ instrument: `${i}`, place, pump }))
    const client = {
      state: (key) => distance.answer({ value: valueAt(key) }),
      query: () => distance.answer({ instruments, next: null }),
      light: { genesis: { contracts: { fuel: '1.3.0' } } },
      async submit(_contract, _method, plan) {
        sent.push(await distance.answer(plan))
        return submit(plan)
      },
    }
    const session = { client, submitting: { client }, registry: registryOf(client), submitter: { roles: ['nmi'] } }
    const results = await recordPumps(pumps, session, (ids) => distance.answer(ids.map(recordOf)))
    const stationsWith = (outcome) => results.filter((it) => it.outcome === outcome).map(({ station }) => station)
    return { distance, sent, results, stationsWith }
  }

  it('are recorded in three round trips per 32 stations, each by its own instruments and evidence', async () => {
    const { distance, sent, results, stationsWith } = await record()
    expect(results).toMatchObject(pumps.filter(({ station }) => station !== 'r/3'))
    expect(stationsWith('already')).toEqual(['r/70', 'r/70'])
    expect(sent).toHaveLength(196)
    expect(sent.at(-1)).toMatchObject({ station: 'r/99', pump: '2', passed: false, note: '199 was rejected' })
    expect(distance.trips).toBeLessThanOrEqual(4 * 3 + 3)
  })

  it('keep the results of the calls that were sent together with a failed one', async () => {
    const { sent, stationsWith } = await record(({ station }) => {
      if (station === 'r/1') throw new EtalonError('client/unreachable', 'no answer')
      return { status: 'done' }
    })
    expect(sent).toHaveLength(62)
    expect(stationsWith('failed')).toHaveLength(60)
    expect(stationsWith('unrecorded')).toContain('r/1')
    expect(stationsWith('unrecorded')).not.toContain('r/2')
  })
})

describe('a billing run', () => {
  async function run(bills, padding) {
    const distance = new Distance()
    const meter = new Meter()
    const RD = [{ TM: ocmfTime(START_MS), RV: 1, RI: '1-0:1.8.0', RU: 'kWh', ST: 'G' }]
    meter.records.push(ocmf(JSON.stringify({ PG: 'F1', MS: 'METER-1', RD }), START_MS))
    const bill = { instrument: meter.id, fromMs: START_MS, toMs: START_MS + DAY_MS, billed: '1 kWh' }
    const text = (await seriesText(meter, bill.fromMs, bill.toMs)) + ' '.repeat(padding)
    const rows = numbers(bills).map((i) => ({ line: i + 2, bill }))
    const lines = []
    const folder = { line: 0, add: ({ line }) => lines.push(line), checkpoint() {} }
    const checker = { seriesOf: () => distance.answer(text), light: newLight(), wording: ENGLISH, shared: new Map() }
    await runBills({ rows: () => rows }, folder, checker, () => {})
    expect(lines).toEqual(rows.map(({ line }) => line))
    return distance.trips
  }

  it('fetches up to 16 small series at a time, and keeps the order of the table', async () => {
    expect(await run(64, 0)).toBe(7)
  })

  it('fetches only two large series at a time', async () => {
    expect(await run(12, 4_200_000)).toBe(6)
  })
})
