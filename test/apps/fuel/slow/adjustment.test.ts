import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { normal, uniform } from '../../../../src/apps/fuel/invented/statements.ts'
import { placeKey } from '../../../../src/apps/fuel/readers/places.ts'
import { readStatement } from '../../../../src/apps/fuel/readers/statement.ts'
import { resultsOf } from '../../../../src/apps/fuel/surveys/results.ts'
import type { StationResult } from '../../../../src/apps/fuel/surveys/station-result.ts'
import { surveyRefuels } from '../../../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../../../src/base/random.ts'
import { inProcess, temporaryFolder } from '../../../cli/support.ts'

/** Eight stations, of which the first has a clientele of its own. Tanks hold 100 L. */

const YEAR = { from: '2026-01', to: '2026-12' }
const at = temporaryFolder()
let files = 0

interface Visit {
  readonly isOdd: boolean
  readonly timeMs: number
  readonly vehicle: number
  between(low: number, high: number): number
}

interface World {
  /** Returns the litres in the tank before and after a refuel. */
  readonly tank: (visit: Visit) => readonly [number, number]
  /** Without a sensor, the vehicles have fuel counters. */
  readonly sensor?: (litres: number, visit: Visit) => number
  readonly shortage?: number
  readonly isPool?: boolean
}

function statement({ tank, sensor, shortage = 0, isPool = false }: World): string {
  const random = new Random(1)
  const between = (low: number, high: number): number => low + (high - low) * uniform(random)
  const measured = sensor ? 'Level before,Level after' : 'Total fuel used'
  const lines = [`Vehicle,Date,Station ID,Product,Litres,${measured}${isPool ? ',member,full' : ''}`]
  for (let vehicle = 0; vehicle < 20; vehicle++) {
    let [last, used] = [100, 1_000]
    for (let i = 0; i < 48; i++) {
      const station = random.below(8)
      const timeMs = Date.UTC(2026, 0, 1 + 7 * i + random.below(7), 9)
      const visit = { isOdd: station === 0, timeMs, vehicle, between }
      const [before, after] = tank(visit)
      const billed = (after - before) / (visit.isOdd ? 1 - shortage : 1)
      used += (last - before) * Math.exp(0.03 * normal(random))
      last = after
      const read = (litres: number) => sensor?.(litres + 0.5 * normal(random), visit).toFixed(1)
      const reading = sensor ? `${read(before)},${read(after)}` : used.toFixed(1)
      const cells = [`v${vehicle}`, new Date(timeMs).toISOString(), `s${station}`, 'Diesel', billed.toFixed(2), reading]
      lines.push([...cells, ...(isPool ? [`m${vehicle}`, 'yes'] : [])].join())
    }
  }
  const path = at(`${++files}.csv`)
  writeFileSync(path, lines.join('\n'))
  return path
}

async function oddStation(world: World, calculation = 3): Promise<StationResult> {
  const { refuels } = await readStatement([statement(world)])
  const { results } = surveyRefuels(refuels, YEAR, { calculation, withContrasts: true })
  return results.find(({ place }) => place.id === 's0') as StationResult
}

const blindAtTop = (litres: number): number => Math.min(92, litres)
const TOP_UPS: World = {
  tank: ({ isOdd, between }) => [isOdd ? between(60, 75) : between(15, 45), 100],
  sensor: blindAtTop,
}

describe('a station with atypical customers', () => {
  it.each<[string, World]>([
    ['top-ups', TOP_UPS],
    ["a club's top-ups", { ...TOP_UPS, isPool: true }],
    [
      'top-ups, and a glitch in each sensor',
      {
        ...TOP_UPS,
        sensor: (litres, { timeMs }) => blindAtTop(litres) + (litres > 90 && timeMs < Date.UTC(2026, 0, 8) ? 160 : 0),
      },
    ],
    [
      'refuels of the usual size in the flat part of the curve',
      {
        tank: ({ isOdd, between }) => {
          const before = isOdd ? between(35, 55) : between(8, 35)
          return [before, before + between(25, 35)]
        },
        sensor: (litres) => litres + 8 * Math.sin((Math.PI * litres) / 100),
      },
    ],
    [
      'arrivals on reserve',
      {
        tank: ({ isOdd, between }) => {
          const before = isOdd ? between(0, 16) : between(8, 35)
          return [before, before + between(25, 45)]
        },
        sensor: (litres) => Math.max(12, litres),
      },
    ],
  ])(
    'is flagged as a lead by calculation version 3 only if it under-delivers, whereas an earlier version flags it falsely: %s',
    async (_, world) => {
      expect((await oddStation(world, world.isPool ? 2 : 1)).verdict).toBe('lead')
      const honest = await oddStation(world)
      expect([honest.verdict, Math.abs(honest.deviationPpm) < 25_000]).toEqual(['inconclusive', true])
      expect((await oddStation({ ...world, shortage: 0.15 })).verdict).toBe('lead')
    },
  )

  it('gets a large uncertainty if no other station has similar refuels', async () => {
    const fixed = (odd: number): World => ({ tank: ({ isOdd }) => [isOdd ? odd : 40, 100], sensor: blindAtTop })
    const [alike, unlike] = [await oddStation(fixed(40)), await oddStation(fixed(75))]
    expect(unlike.verdict).toBe('inconclusive')
    expect(unlike.uncertaintyPpm).toBeGreaterThan(10 * alike.uncertaintyPpm)
  })

  it('is not flagged as a lead when its weekend customers only top up', async () => {
    const tank: World['tank'] = (visit) =>
      TOP_UPS.tank({ ...visit, isOdd: visit.isOdd && new Date(visit.timeMs).getUTCDay() % 6 === 0 })
    expect((await oddStation({ ...TOP_UPS, tank }, 1)).contrast?.when).toBe('weekends')
    expect((await oddStation({ ...TOP_UPS, tank })).verdict).toBe('inconclusive')
  })

  it('does not get a large false shortage from the statistical adjustment if customers at other stations only partly fill their tanks', async () => {
    const tank: World['tank'] = ({ isOdd, between }) =>
      isOdd ? [between(55, 60), 100] : [between(15, 20), between(0, 1) < 0.15 ? between(80, 100) : 100]
    const [before, now] = [await oddStation({ tank }, 1), await oddStation({ tank })]
    expect(now.deviationPpm).toBeGreaterThan(before.deviationPpm - 50_000)
  })

  it('gets almost the same estimated deviation even if one pool member fabricates tank levels', async () => {
    const sensor: World['sensor'] = (litres, visit) =>
      visit.vehicle === 0 && litres < 90 ? 92 - 8 * Math.sqrt(100 - litres) : blindAtTop(litres)
    const world = { ...TOP_UPS, isPool: true }
    const [honest, found] = [await oddStation(world), await oddStation({ ...world, sensor })]
    expect(Math.abs(found.deviationPpm - honest.deviationPpm)).toBeLessThan(15_000)
  })
})

describe('the calculation version', () => {
  it('determines whether a station that sells only top-ups shows a false shortage in the published figures, both overall and for recent months', async () => {
    const { refuels } = await readStatement([statement(TOP_UPS)])
    const matches = refuels.flatMap(({ place }) => (place?.id === 's0' ? [[placeKey(place), 'town/s0'] as const] : []))
    const isShort = (calculation: number) => {
      const [result] = resultsOf(refuels, { ...YEAR, calculation, matches, since: [] }).results
      return [result, result?.recent].map((it) => it && it.deviationPpm < -60_000)
    }
    expect([isShort(1), isShort(3)]).toEqual([
      [true, true],
      [false, false],
    ])
  })

  it('cannot be 1 for a pool, because version 1 supports only fleets', async () => {
    const pool = statement({ ...TOP_UPS, isPool: true })
    const { exit, stderr } = await inProcess('fuel', 'survey', pool, '--calculation', '1')
    expect([exit, stderr]).toEqual([2, expect.stringContaining('need calculation 2 or 3')])
  })
})
