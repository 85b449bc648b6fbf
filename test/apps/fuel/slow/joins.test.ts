import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readStatement } from '../../../../src/apps/fuel/readers/statement.ts'
import { surveyRefuels } from '../../../../src/apps/fuel/surveys/survey.ts'
import { temporaryFolder } from '../../../cli/support.ts'
import { SHORT } from '../../../support/statements.ts'
import {
  CARD,
  COUNTERS,
  dayOf,
  LEVELS,
  SENSOR,
  samplesOf,
  shifted,
  stamp,
  table,
  trips,
  UNSATURATED_LEVELS,
} from '../../../support/trucks.ts'

const at = temporaryFolder()
let files = 0
function file(rows, columns, name = `f${++files}.csv`, separator = ',') {
  mkdirSync(dirname(at(name)), { recursive: true })
  writeFileSync(at(name), table(rows, columns, separator))
  return at(name)
}

const billed = (rows) => rows.filter(({ station }) => station !== undefined)
const survey = async (paths, options = {}) =>
  surveyRefuels((await readStatement(paths, options)).refuels, { from: '2026-01', to: '2026-12' })
const leads = async (paths, options = {}) =>
  (await survey(paths, options)).results.filter((it) => it.verdict === 'lead').map((it) => it.place.id)
const rises = async (paths, options = {}) =>
  (await readStatement(paths, options)).refuels.map(({ rise }) => rise.toFixed(1))
const trueRises = (rows) => rows.map(({ before }) => (90 - before).toFixed(1))
const gaps = async (paths) => (await readStatement(paths)).refuels.map(({ followsGap = false }) => followsGap)
const trueGaps = (rows) =>
  rows.flatMap((it, i) => (it.station ? rows[i - 2]?.vehicle === it.vehicle && !rows[i - 1].station : []))

const ROWS = trips({ shortage: 0.1 })
const DATES_ONLY = { ...CARD, Date: dayOf }

describe('an unbilled refuel', () => {
  const rows = trips({ depotShare: 0.85 })

  it.each([
    ['times', CARD],
    ['dates', DATES_ONLY],
  ])(
    'invalidates only the interval between the billed refuels before and after it, if the statement has %s',
    async (_, card) => {
      const paths = [file(billed(rows), card), file(rows, { ...COUNTERS, Date: shifted(-8) })]
      expect(await gaps(paths)).toEqual(trueGaps(rows))
      expect(await leads(paths)).toEqual([])
    },
  )

  it('still causes a false lead when a 0.5.0 report is reproduced, as it did in that release', async () => {
    expect(await leads([file(billed(rows), CARD), file(rows, COUNTERS)], { reading: 2 })).toEqual([SHORT])
  })

  it('does not hide a real shortage', async () => {
    const short = trips({ depotShare: 0.5, shortage: 0.1 })
    expect(await leads([file(billed(short), CARD), file(short, COUNTERS)])).toEqual([SHORT])
  })

  it.each([3, 4, 7, 20])(
    'makes no station appear to under-deliver, even if the telematics data misses one in %i refuels',
    async (n) => {
      const some = rows.filter(({ timeMs }) => (timeMs / 1_000) % n !== 0)
      const { results } = await survey([file(billed(rows), CARD), file(some, COUNTERS)])
      expect(results.filter((it) => it.verdict === 'lead' || Math.abs(it.deviationPpm) > 50_000)).toEqual([])
    },
  )

  it('invalidates the intervals before and after a billed refuel on the same date, if the statement has no times of day', async () => {
    const extra = { ...ROWS[5], timeMs: ROWS[5].timeMs + 60_000 }
    const found = await gaps([file(ROWS, DATES_ONLY), file([...ROWS, extra], COUNTERS)])
    expect(found.flatMap((it, i) => (it ? i : []))).toEqual([5, 6])
  })
})

describe('two statement files', () => {
  it.each([
    ['times', CARD, SENSOR],
    ['dates', DATES_ONLY, SENSOR],
    [
      'another zone and whole gallons',
      CARD,
      { ...SENSOR, Date: shifted(7), Volume: (it) => Math.round((90 - it.before) * 1.057) },
    ],
  ])(
    'are rejected if they give different volumes for the same refuels, unless one is declared as telematics data (with %s)',
    async (_, card, sensor) => {
      const bill = file(ROWS, card)
      await expect(readStatement([bill, file(ROWS, { ...LEVELS, ...sensor })])).rejects.toThrow(
        /different volumes, such as/,
      )
      expect(await leads([bill], { telematics: [file(ROWS, sensor)] })).toEqual([SHORT])
    },
  )

  it.each([
    ['times', CARD],
    ['dates', DATES_ONLY],
  ])(
    'keep all their refuels if they come from two fuel cards used on the same days (rows have %s)',
    async (_, card) => {
      const both = [trips({ hours: [6, 8] }), trips({ hours: [17, 19], seed: 2 })]
      const { refuels } = await readStatement(both.map((rows) => file(rows, { ...LEVELS, ...card })))
      expect(refuels).toHaveLength(both.flat().length)
    },
  )
})

describe('a statement without times of day', () => {
  it.each([-11, -5.5, 0, 6, 10])(
    "is matched with the same day's tank levels, even if the telematics clock is offset by %d hours",
    async (hours) => {
      const rows = trips({ everyDays: 1, days: 40 })
      expect(await rises([file(rows, DATES_ONLY), file(rows, { ...LEVELS, Date: shifted(hours) })])).toEqual(
        trueRises(rows),
      )
    },
  )

  it('is rejected if it matches the telematics data equally well in two time zones', async () => {
    const rows = trips({ everyDays: 1, days: 40, hours: [7, 9] })
    const inner = rows.filter((_, i) => i % 40 > 2 && i % 40 < 37)
    await expect(
      readStatement([file(inner, DATES_ONLY), file(rows, { ...LEVELS, Date: shifted(-10) })]),
    ).rejects.toThrow(/no single time zone/)
  })
})

describe('joining a statement with telematics', () => {
  it.each([
    [{ Date: dayOf }, /have no time of day/],
    [{ Date: (it) => `${dayOf(it)} 23:59:59` }, /all have the same time of day/],
    [{ Vehicle: (it) => `Truck ${it.vehicle}` }, /only 0 of 720 .* "Truck 101" here and "101" in the statement/],
    [
      { Vehicle: (it) => (it.vehicle > '105' ? `T-${it.vehicle}` : it.vehicle) },
      /only 300 of 720 .* "T-106" here and "106"/,
    ],
    [{ Date: shifted(24) }, /the times do not match/],
    [{ Date: shifted(24 * 365) }, /does not cover the same period/],
  ])('fails and names the cause, unless the join is forced (case %#)', async (changes, cause) => {
    const paths = [file(ROWS, CARD), file(ROWS, { ...COUNTERS, ...changes })]
    await expect(readStatement(paths)).rejects.toThrow(cause)
    expect((await readStatement(paths, { forceJoin: true })).refuels).toHaveLength(720)
  })

  it.each([
    ['vehicles', (it) => it.vehicle < '105'],
    ['months', (it) => dayOf(it) < '2026-02'],
  ])('works if the telematics covers only some %s', async (_, isCovered) => {
    expect(await leads([file(ROWS, CARD), file(ROWS.filter(isCovered), UNSATURATED_LEVELS)])).toEqual([SHORT])
  })

  it('does not mistake a refuel list with a fuel counter and one level column for periodic samples', async () => {
    expect(await leads([file(ROWS, CARD), file(ROWS, { ...COUNTERS, 'Fuel level (%)': () => 90 })])).toEqual([SHORT])
  })
})

it.each(['ULSD', 'ULSD #2', 'ULSD2'])(
  'the product %s is read as diesel, except when an older report is reproduced',
  async (name) => {
    const path = file(ROWS.slice(0, 3), { ...CARD, ...LEVELS, Product: () => name })
    expect((await readStatement([path])).refuels[0].product).toBe('diesel')
    await expect(readStatement([path], { reading: 2 })).rejects.toThrow(/unknown product/)
  },
)

describe('periodic tank level samples', () => {
  const rows = trips({ days: 12 }).slice(0, 12)
  const samples = samplesOf(rows)
  const of = (vehicle) => samples.filter((it) => it.vehicle === vehicle)
  const metres = (it) => Math.round(it.counter * 3_000) + (it.level === 90 ? 40 : 0)
  const WIDE = { Vehicle: CARD.Vehicle, Timestamp: stamp, 'Fuel level (%)': (it) => it.level }
  const TRACCAR = {
    id: () => 1,
    deviceId: () => 102,
    serverTime: () => '2026-06-01 10:00:00',
    deviceTime: shifted(3),
    fixTime: shifted(3),
    speed: () => 0,
    address: () => '1 Mill Road, Exampleton',
    totalDistance: metres,
    fuel: (it) => it.level,
  }
  const GEOTAB = {
    'Vehicle Name': CARD.Vehicle,
    Date: (it) => new Date(it.timeMs).toISOString(),
    'Diagnostic Name': (it) => it.name,
    Value: (it) => it.value,
    Units: (it) => it.unit,
  }
  const diagnostics = (odometer) => [
    ...samples.map((it) => ({ ...it, name: 'Odometer', value: odometer(it), unit: 'UnitOfMeasureMetersId' })),
    ...samples.map((it) => ({ ...it, name: 'DEF level', value: 50, unit: '%' })),
    ...samples.map((it) => ({
      ...it,
      name: 'Fuel level (percentage)',
      value: it.level,
      unit: 'UnitOfMeasurePercentageId',
    })),
  ]
  const perTrip = (write) => samples.flatMap((first, i) => (i % 5 === 0 ? write(samples.slice(i, i + 5), first) : []))

  it.each([
    [
      'Traccar, one file for each vehicle',
      () => ['101', '102'].map((it) => file(of(it), TRACCAR, `traccar/${it}.csv`)),
    ],
    [
      "Traccar's route report",
      () =>
        ['101', '102'].map((it) =>
          file(
            of(it),
            {
              Valid: () => true,
              Time: stamp,
              Attributes: (row) => `sat=9  fuel=${row.level}  totalDistance=${metres(row)}`,
            },
            `route/${it}.csv`,
          ),
        ),
    ],
    ['Geotab, sorted by diagnostic', () => [file(diagnostics(metres), GEOTAB)]],
    [
      'overlapping files, the newest row first',
      () => [samples.slice(0, 85), samples.slice(33)].map((it) => file(it.toReversed(), WIDE)),
    ],
    ['Unix times', () => [file(samples, { ...WIDE, Timestamp: (it) => it.timeMs / 1_000 })]],
    [
      'Torque, one file for each trip',
      () =>
        perTrip((trip, { vehicle }) =>
          file(
            trip,
            {
              'GPS Time': () => '-',
              ' Device Time': (it) => `${stamp(it).replace(/^2026-01-(\d\d)/, '$1-Jan-2026')}.250`,
              'Fuel Remaining (Calculated from vehicle profile)(%)': () => 50,
              'Fuel Level (From Engine ECU)(%)': (it) => it.level,
            },
            `torque/${vehicle}/trackLog-${++files}.csv`,
          ),
        ),
    ],
    [
      'Car Scanner, with the date in the name',
      () =>
        perTrip((trip, first) =>
          file(
            trip,
            {
              SECONDS: (it) => `${(it.timeMs - first.timeMs) / 1_000},5`,
              PID: () => 'Fuel level input',
              VALUE: (it) => String(it.level).replace('.', ','),
              UNITS: () => 'l',
            },
            `scanner/${first.vehicle}/${stamp(first).replaceAll(':', '-')}.csv`,
            ';',
          ),
        ),
    ],
  ])('yield the level rise for each refuel: %s', async (_, write) => {
    expect(await rises([...write(), file(rows, CARD)])).toEqual(trueRises(rows))
  })

  it('yield no level rise for a refuel if the vehicle drove between the two samples', async () => {
    const log = file(
      diagnostics((it) => metres(it) + (it.level === 90 ? 20_000 : 0)),
      GEOTAB,
    )
    expect(new Set(await rises([file(rows, CARD), log]))).toEqual(new Set(['NaN']))
  })

  it('can be passed explicitly as telematics data, and their "Units" column is not mistaken for a volume', async () => {
    expect(await rises([file(rows, CARD)], { telematics: [file(diagnostics(metres), GEOTAB)] })).toEqual(
      trueRises(rows),
    )
  })

  it('reveal unbilled refuels at the depot', async () => {
    const all = trips({ days: 20, depotShare: 0.5 })
    expect(await gaps([file(billed(all), CARD), file(samplesOf(all), WIDE)])).toEqual(trueGaps(all))
  })

  it('are not taken as evidence of an unbilled refuel if a billed refuel falls in a gap between two samples', async () => {
    const late = samples.map((it, i) => (i >= 25 && i < 30 ? { ...it, timeMs: it.timeMs + 20 * 3_600_000 } : it))
    const paths = [file(rows, CARD), file(late, WIDE)]
    expect(await rises(paths)).toEqual(trueRises(rows).with(2, 'NaN'))
    expect(await gaps(paths)).not.toContain(true)
  })

  it('cause a warning if they are five minutes apart, but not if they are one minute apart', async () => {
    const notes = async (stepMs) =>
      (await readStatement([file(rows, CARD), file(samplesOf(rows, stepMs), WIDE)])).files[1].notes
    expect([await notes(60_000), await notes(300_000)]).toEqual([[], [expect.stringContaining('only every 5 minutes')]])
  })

  it.each([
    [() => [file(of('101'), { Time: stamp, 'Fuel level': (it) => it.level })], /which vehicle/],
    [() => [file(samples, { ...WIDE, Timestamp: dayOf })], /no date and time of day/],
    [
      () => [file(samples, WIDE), file(samples, { Vehicle: CARD.Vehicle, Date: stamp, 'Fuel level (L)': () => 9 })],
      /the unit "%" in .* and "L"/,
    ],
    [() => [file(samples, { ...WIDE, 'Fuel level 2 (%)': () => 9 })], /several columns may be the level/],
  ])('are refused with a message that names the cause (case %#)', async (write, cause) => {
    await expect(readStatement([file(rows, CARD), ...write()])).rejects.toThrow(cause)
  })

  it('are read from the column that an option specifies', async () => {
    const log = file(samples, { ...WIDE, 'Fuel level (%)': () => 9, io48: (it) => it.level })
    expect(await rises([file(rows, CARD), log], { column: ['level=io48'] })).toEqual(trueRises(rows))
  })
})
