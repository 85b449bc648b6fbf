import { describe, expect, it } from 'vitest'
import { billingRun } from '../bills/series/billing-run.ts'
import { HOUR_MS, Meter, ocmf, ocmfTime, START_MS } from '../bills/series/meter.ts'

/** @param charges each has its first and last hour since 1 March, its Wh, and optionally a card and a state */
function station(...charges) {
  const meter = new Meter()
  let total = 100_000
  for (const [from, to, wh, ID = 'A', ST = 'G'] of charges) {
    const RD = [from, to].map((hour, i) => ({
      TM: ocmfTime(START_MS + hour * HOUR_MS),
      TX: 'BE'[i],
      RV: (total + i * wh) / 1_000,
      RI: '1-0:1.8.0',
      RU: 'kWh',
      ST,
    }))
    meter.records.push(
      ocmf(JSON.stringify({ PG: `T${meter.pages.T++}`, MS: 'METER-1', ID, RD }), START_MS + to * HOUR_MS),
    )
    total += wh
  }
  return meter
}

const timed = (from, to, kWh, card = 'A') => `${card},2026-03-01 ${from},2026-03-01 ${to},${kWh}`
const dated = (day, kWh, last = day) => `A,2026-03-0${day},2026-03-0${last},${kWh}`
const results = async (meter, rows) => (await billingRun(meter, rows)).map(({ result }) => result).join(' ')

describe("a bill's file", () => {
  const cardsIn = ({ series }) => [...new Set([...series.values()].join().match(/card-\d/g))]
  const THREE = [
    [6, 7, 5_000, 'card-1'],
    [8, 9, 6_000, 'card-2'],
    [10, 11, 7_000, 'card-3'],
  ]

  it.each([
    ['matches', timed('08:00', '09:00', 6, ''), ['card-2']],
    ['matches', timed('08:00', '09:00', 6, 'card-2'), ['card-2']],
    ['differs', timed('08:00', '09:00', 9, ''), ['card-2']],
    ['undecided', timed('06:30', '10:30', 6, ''), []],
    ['undecided', ',2026-03-01,2026-03-01,6', []],
  ])('that %s for the row %s shows only the cards %j', async (result, row, cards) => {
    const [checked] = await billingRun(station(...THREE), [row], undefined, { neighbours: 1 })
    expect([checked.result, checked.series.size, cardsIn(checked)]).toEqual([result, 1, cards])
  })

  it('shows no card if its own session has none', async () => {
    const meter = station(...THREE.with(1, [8, 9, 6_000, '']))
    const [checked] = await billingRun(meter, [timed('08:00', '09:00', 6, '')], undefined, { neighbours: 1 })
    expect([checked.result, checked.series.size, cardsIn(checked)]).toEqual(['matches', 1, []])
  })

  it('for a period shows the cards that it bills, but not those on either side', async () => {
    const meter = station(...THREE, [12, 13, 1_000, 'card-4'])
    const options = { neighbours: 1, isOfCharges: false }
    const [checked] = await billingRun(meter, [timed('07:30', '11:30', 13, '')], undefined, options)
    expect([checked.result, cardsIn(checked)]).toEqual(['matches', ['card-2', 'card-3']])
  })

  it("is not written if hiding another card's record would change the result", async () => {
    const meter = station(THREE[1])
    meter.records.push(...station([8, 9, 4_000, 'card-9']).records)
    const options = { showsAll: true }
    const [checked] = await billingRun(meter, [timed('08:00', '09:00', 6, 'card-2')], undefined, options)
    expect(checked).toMatchObject({
      result: 'undecided',
      series: new Map(),
      sentence: expect.stringContaining('No file'),
    })
  })
})

describe('a billing run with date-only rows', () => {
  const NIGHTS = [
    [18, 31, 11_200],
    [42, 55, 23_500],
    [66, 79, 8_400],
  ]

  it.each([
    ['the start date of each charge', [dated(1, 11.2), dated(2, 23.5), dated(3, 8.4)], 'matches matches matches'],
    ['the end date of each charge', [dated(2, 11.2), dated(3, 23.5), dated(4, 8.4)], 'matches matches matches'],
    ['both dates of a charge', [dated(2, 23.5, 3)], 'matches'],
    ['a wrong amount', [dated(1, 11.2), dated(2, 29.5), dated(3, 8.4)], 'matches differs matches'],
    [
      'no row that shows whether its dates are start or end dates',
      [dated(2, 23.5), dated(3, 8.4)],
      'undecided undecided',
    ],
    ['a row twice', [dated(1, 11.2), dated(1, 11.2), dated(2, 23.5)], 'undecided undecided matches'],
    [
      'an invented row that makes end dates look like start dates',
      [dated(2, 23.5), dated(3, 8.4), dated(4, 5.1)],
      'undecided undecided undecided',
    ],
  ])('gives the expected verdicts if the list has %s', async (_, rows, expected) => {
    expect(await results(station(...NIGHTS), rows)).toBe(expected)
  })

  it('leaves a row undecided if the signed record of its charging session is missing', async () => {
    const meter = station(...NIGHTS)
    meter.records.splice(1, 1)
    expect(await results(meter, [dated(2, 23.5)])).toBe('undecided')
  })
})

it.each([
  ['18.436', '7', 'matches undecided'],
  ['18.436', '6.51', 'matches undecided'],
  ['18.436', '6.53', 'matches differs'],
  ['18.436', '8', 'matches differs'],
  ['18', '7', 'matches matches'],
  ['18.440001', '6.51', 'matches matches'],
  ['18.439999999999998', '6.51', 'matches matches'],
])(
  'a billing run accepts a rounded amount only if it also matches at the finest precision in the list: %s and %s give "%s"',
  async (first, second, expected) => {
    const rows = [timed('01:00', '02:00', first), timed('03:00', '04:00', second)]
    const checked = await billingRun(station([1, 2, 18_436], [3, 4, 6_512]), rows)
    expect(checked.map(({ result }) => result).join(' ')).toBe(expected)
    expect(checked[1].sentence).toMatch(new RegExp(` ${second}(\\.?0+)? kWh`))
    expect(checked[1].sentence).toContain('6.512 kWh')
  },
)

it.each([
  [timed('01:07', '02:07', 5), /^The times are 7 minutes off/, false],
  [timed('01:00', '02:00', 5, 'B'), /with another card/, false],
  [timed('03:00', '04:30', 6), /reported an error/, false],
  [timed('06:00', '06:20', 9), /NO SIGNED CHARGE.*no gap\.$/, true],
  [timed('20:00', '20:20', 9), /NO SIGNED CHARGE.*not closed yet/, true],
  [timed('05:00', '06:00', 5), /same length began at .* --zone/, true],
  [dated(3, 5), /NO SIGNED CHARGE/, true],
  [dated(1, 5), /fit 3 signed sessions/, false],
])('a billing run explains why the row %s is undecided', async (row, cause, isFlagged) => {
  const meter = station([1, 2, 5_000], [3, 4.5, 6_000, 'A', 'M'], [10, 13, 7_000])
  const [{ result, sentence, findings }] = await billingRun(meter, [row])
  expect([result, sentence, findings.includes('no-signed-charge')]).toEqual([
    'undecided',
    expect.stringMatching(cause),
    isFlagged,
  ])
})

it('a billing run matches rows to sessions by time if the records have no card id, and still detects a session that is billed to two cards', async () => {
  const meter = station([1, 2, 5_000, ''], [3, 4, 6_000, ''])
  const checked = await billingRun(meter, [
    timed('01:00', '02:00', 5),
    timed('03:00', '04:00', 6),
    timed('03:00', '04:00', 6, 'B'),
  ])
  expect(checked.map(({ result }) => result)).toEqual(['matches', 'undecided', 'undecided'])
  expect(checked[0].sentence).toContain('signs no card')
})

it("a billing run keeps filtering by card if an unfiltered series would reveal another driver's records", async () => {
  const [{ sentence, series }] = await billingRun(station([1, 2, 5_000, ''], [3, 4, 6_000, 'SECRET']), [
    timed('01:00', '02:00', 5),
  ])
  expect([sentence, [...series.values()].join()]).toEqual([
    expect.stringContaining('with no card'),
    expect.not.stringContaining('SECRET'),
  ])
})
