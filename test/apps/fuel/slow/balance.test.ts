import { writeFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { HABIT_STATIONS, HABITS, type Habit, habitStatement } from '../../../../bench/worlds/habits.ts'
import { inventStations } from '../../../../src/apps/fuel/invented/statements.ts'
import type { Refuel } from '../../../../src/apps/fuel/readers/refuel.ts'
import { readStatement } from '../../../../src/apps/fuel/readers/statement.ts'
import { balanceOf } from '../../../../src/apps/fuel/surveys/balance/balance.ts'
import { loopsOf } from '../../../../src/apps/fuel/surveys/balance/loops.ts'
import type { StationResult } from '../../../../src/apps/fuel/surveys/station-result.ts'
import { balanceTexts } from '../../../../src/apps/fuel/surveys/summary.ts'
import { surveyRefuels } from '../../../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../../../src/base/random.ts'
import type { SurveyMethod } from '../../../../src/contracts/index.ts'
import { temporaryFolder } from '../../../cli/support.ts'

const YEAR = { from: '2026-01', to: '2026-12' }
/** The station that each habit singles out. */
const ODD = '1001'
const at = temporaryFolder()

async function fleet(habit: Habit, methods: readonly SurveyMethod[], shortage = 0): Promise<readonly Refuel[]> {
  const random = new Random(1)
  const stations = inventStations(random, HABIT_STATIONS, 0)
  const options = { fromMs: Date.UTC(2026, 0), visits: habit(random), methods, shortage }
  writeFileSync(at('fleet.csv'), habitStatement(random, stations, options))
  return (await readStatement([at('fleet.csv')])).refuels
}

const oddStation = (refuels: readonly Refuel[], calculation = 4) =>
  surveyRefuels(refuels, YEAR, { calculation, withContrasts: true }).results.find(
    ({ place }) => place.id === ODD,
  ) as StationResult

const brimming: Habit = (random) => () => {
  const station = random.below(HABIT_STATIONS)
  return { station, fillTo: station === 0 ? 1.12 : 1 }
}

const drifting: Habit = (random) => (day) => ({
  station: day < 330 ? 1 + random.below(3) : random.below(4),
  fillTo: 0.85,
  tankSize: 1 + (0.2 * day) / 365,
})

describe('version 4 of the survey calculation', () => {
  it.each<[string, Habit, SurveyMethod[], RegExp]>([
    [
      'the effect of card limits at other stations',
      HABITS.cardLimit,
      ['counter'],
      /the fuel balance confirms it, with -(9|10)\.\d %/,
    ],
    ['a sloping forecourt', HABITS.slope, ['level'], /no fuel balance confirms it.* excludes [56]/],
    ['new tanks', HABITS.newTanks, ['level'], /no fuel balance confirms it/],
    ['drifting sensors', drifting, ['level'], /no fuel balance confirms it/],
    ['tanks filled far above the sensor', brimming, ['level', 'odometer'], /by odometer/],
  ])('distinguishes a shortage from %s', async (_, habit, methods, text) => {
    const honest = await fleet(habit, methods)
    expect([oddStation(honest, 3).verdict, oddStation(honest).verdict]).toEqual(['lead', 'inconclusive'])
    const short = oddStation(await fleet(habit, methods, methods.includes('odometer') ? 0.3 : 0.1))
    expect(balanceTexts([short])).toEqual([expect.stringMatching(text)])
  })

  it('understates a shortage until a fuel balance confirms it, and then reports the full amount', async () => {
    const plain: Habit = (random) => () => ({ station: random.below(4) })
    const alone = oddStation(await fleet(plain, ['level'], 0.12))
    expect(alone.deviationPpm).toBeGreaterThan(-80_000)
    expect(alone.detectablePpm).toBeGreaterThan(80_000)
    const confirmed = oddStation(await fleet(plain, ['level', 'odometer'], 0.12))
    expect(confirmed).toMatchObject({ method: 'level', balance: { verdict: 'confirmed' } })
    expect(confirmed.deviationPpm / 1e6).toBeCloseTo(Math.log(0.88), 1)
  })

  it('does not claim that a fuel balance confirms a lead if the balance shows no shortage', async () => {
    const honest = oddStation(await fleet(HABITS.cardLimit, ['counter']))
    expect(honest.balance?.verdict).toBe('unconfirmed')
    expect(balanceTexts([{ ...honest, verdict: 'lead' }])).toEqual([expect.stringContaining('does not confirm it')])
  })

  it('finds no evidence for or against a shortage if vehicles alternate between full tanks at the station and partial fills elsewhere', async () => {
    const alternating: Habit = (random) => (day) =>
      day % 2 === 0 ? { station: 0 } : { station: 1 + random.below(5), fillTo: 0.9 }
    const result = oddStation(await fleet(alternating, ['counter']))
    expect(result).toMatchObject({ detectablePpm: null, balance: { verdict: 'unavailable', isRequired: true } })
    expect(Math.abs(result.evidenceMilli)).toBeLessThan(100)
  })
})

describe('a fuel balance', () => {
  const loopsAt = (refuels: readonly Refuel[], station = ODD) =>
    [...Map.groupBy(refuels, ({ vehicle }) => vehicle).values()]
      .flatMap((history) => loopsOf(history, 'counter'))
      .filter(({ end }) => end.place?.id === station)

  it('can span a partial fill, but not a gap in the data, a refuel of unknown volume or a different fuel type', async () => {
    const [first] = await fleet(HABITS.slope, ['counter'])
    const visit = (counter: number): Refuel => ({ ...(first as Refuel), counter, litres: 41, isRound: false })
    const loopsWith = (middle: Partial<Refuel>) =>
      loopsOf([visit(100), { ...visit(140), place: undefined, ...middle }, visit(180)], 'counter')
    expect(loopsWith({ isRound: true, litres: 20 })).toMatchObject([{ refuels: 2, litres: 61, burnt: 80 }])
    const breaks = [{ followsGap: true }, { litres: Number.NaN }, { product: 'gas' }] as const
    expect(breaks.flatMap(loopsWith)).toEqual([])
  })

  it('has a large uncertainty for a station at which tanks are not always filled to the same level', async () => {
    const refuels = await fleet(HABITS.cardLimit, ['counter'])
    expect(balanceOf(loopsAt(refuels), 'counter')?.variance).toBeLessThan(0.015 ** 2)
    expect(balanceOf(loopsAt(refuels, '1002'), 'counter')?.variance).toBeGreaterThan(0.045 ** 2)
  })

  it('cannot be skewed by a single pool member who invents many cars', async () => {
    const members = (await fleet(HABITS.cardLimit, ['counter'], 0.1)).map((it) => ({ ...it, member: it.vehicle }))
    const invented = (await fleet(HABITS.cardLimit, ['counter'], -0.3)).map((it) => ({ ...it, member: 'liar' }))
    const balance = balanceOf([...loopsAt(members), ...loopsAt(invented)], 'counter')
    expect(Math.abs((balance?.deviation ?? 0) - Math.log(0.9))).toBeLessThan(0.01)
  })
})
