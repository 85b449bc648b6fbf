import { expect, test } from 'vitest'
import { outlookOf } from '../../dashboard/src/fuel/outlook.ts'
import type { Reading, Series } from '../../dashboard/src/fuel/readings.ts'
import type { Dispenser, FuelSettings, RegionData } from '../../dashboard/src/fuel/region.ts'
import { settings } from '../../src/contracts/fuel/settings.ts'

/** What the page about fuel says about refuels and inspections that have not happened. */

const AT = { height: 1, timeMs: 1 }
const ORGANIZATIONS = 3
const NOISE_PPM = 10_000

const inspectionOf = (untilMs: number) => {
  return { errorPpm: 0, uncertaintyPpm: 500, passed: true, organization: 'notified', at: AT, untilMs }
}

function dispenserOf(dispenser: string, number: number, isInspected: boolean): Dispenser {
  const place = { station: 'harbour', region: 'north', owner: 'utility', number, instrument: null }
  const inspection = isInspected ? inspectionOf(10) : null
  return { dispenser, ...place, status: 'in-service', registered: AT, inspection, epoch: 0, counted: 0 }
}

/** Readings of vehicles 0, 1, 2, ... that alternate around an error. */
const readingsOf = (count: number, errorPpm: number): readonly Reading[] =>
  Array.from({ length: count }, (_, i) => [i, i % ORGANIZATIONS, errorPpm + (i % 2 === 0 ? NOISE_PPM : -NOISE_PPM)])

function regionOf(readings: Readonly<Record<string, readonly Reading[]>>, inspected: readonly string[]) {
  const series = Object.entries(readings).map(([dispenser, own], number): Series => {
    return { dispenser: dispenserOf(dispenser, number, inspected.includes(dispenser)), readings: own }
  })
  const data: RegionData = {
    region: { region: 'north', country: 'br', organization: 'nmi', dispensers: series.length },
    analysis: undefined,
    dispensers: series.map(({ dispenser }) => dispenser),
    ranking: [],
    findings: new Map(),
    settings: settings.defaults as FuelSettings,
  }
  return { data, series }
}

const GOOD = { good: readingsOf(30, 0), fine: readingsOf(30, 0), fair: readingsOf(30, 0) }

test('the forecast on the fuel page shows how many refuels a dispenser without readings needs for a verdict', () => {
  const { data, series } = regionOf({ ...GOOD, new: [] }, Object.keys(GOOD))
  const { refuels } = outlookOf(data, series, 'new')
  const [none, one, enough] = refuels
  expect(none).toEqual({ refuels: 0, finding: undefined })
  expect(one?.finding).toMatchObject({ verdict: 'inconclusive', readings: 1 })
  expect(enough?.refuels).toBeGreaterThan(1)
  expect(enough?.finding).toMatchObject({ verdict: 'conforming', organizations: ORGANIZATIONS })
})

test('the forecast on the fuel page stops after one more refuel if that refuel already changes the verdict', () => {
  const { data, series } = regionOf({ ...GOOD, cheat: readingsOf(4, -150_000) }, ['good', 'fine'])
  const { refuels } = outlookOf(data, series, 'cheat')
  expect(refuels.map(({ refuels: count, finding }) => [count, finding?.verdict])).toEqual([
    [0, 'inconclusive'],
    [1, 'suspect'],
  ])
})

test("the forecast on the fuel page shows that a region's first inspection would expose another dispenser as a suspect", () => {
  const { data, series } = regionOf({ ...GOOD, cheat: readingsOf(30, -150_000) }, [])
  const { changed, deviationsPpm } = outlookOf(data, series, 'good').inspection
  expect(changed.map(({ dispenser, verdict }) => [dispenser, verdict])).toContainEqual(['cheat', 'suspect'])
  expect(deviationsPpm).toEqual([undefined, expect.any(Number)])
})

test('the forecast on the fuel page shows no change to other verdicts if an under-delivering dispenser passes an inspection', () => {
  const { data, series } = regionOf({ ...GOOD, cheat: readingsOf(30, -150_000) }, ['good', 'fine', 'fair'])
  expect(outlookOf(data, series, 'cheat').inspection.changed).toEqual([])
})
