import { beforeAll, describe, expect, it } from 'vitest'
import { type Club, clubPool, inventForecourts, type Quirks } from '../../../../bench/worlds/cars.ts'
import { readTexts } from '../../../../bench/worlds/survey-run.ts'
import { placeKey } from '../../../../src/apps/fuel/readers/places.ts'
import type { Refuel } from '../../../../src/apps/fuel/readers/refuel.ts'
import { surveyPage } from '../../../../src/apps/fuel/surveys/page.ts'
import { resultsOf } from '../../../../src/apps/fuel/surveys/results.ts'
import type { StationResult } from '../../../../src/apps/fuel/surveys/station-result.ts'
import { balanceTexts, headline, resultJson, withLeadPumps } from '../../../../src/apps/fuel/surveys/summary.ts'
import { type Survey, surveyRefuels } from '../../../../src/apps/fuel/surveys/survey.ts'
import { unseenFuelOf } from '../../../../src/apps/fuel/surveys/unseen-fuel.ts'
import { Random } from '../../../../src/base/random.ts'
import { lnMilli } from '../../../../src/contracts/fuel/surveys/odds.ts'

const YEAR = { from: '2026-01', to: '2026-12' }
const QUIRKS: Record<string, Quirks> = {
  '1001/3': { shortage: 0.15 },
  1002: { shortage: 0.055 },
  1003: { fuller: 0.035 },
  1004: { tilt: 0.035 },
}

function pool(club: Partial<Club> = {}): Promise<readonly Refuel[]> {
  const random = new Random(3)
  const town = inventForecourts(random, 12, QUIRKS).map((it) => ({ ...it, route: 0 }))
  return readTexts([clubPool(random, town, { members: 120, fromMs: Date.UTC(2026, 0), ...club })])
}

const station = ({ results }: Pick<Survey, 'results'>, id: string) =>
  results.find(({ place }) => place.id === id) as StationResult
const withoutPumps = ({ results }: Survey) =>
  results.map(({ pumps: _, ...it }) => it).sort((a, b) => Number(a.place.id) - Number(b.place.id))
const unnumbered = (rows: readonly Refuel[]) => rows.map(({ pump: _, ...it }) => it)

let refuels: readonly Refuel[]
let survey: Survey

beforeAll(async () => {
  refuels = await pool()
  survey = surveyRefuels(refuels, YEAR)
})

describe('single pumps', () => {
  it('name the short one at a station that looks honest as a whole, and accuse no honest one', () => {
    const leads = withLeadPumps(survey.results).filter((it) => it.verdict === 'lead' && it.place.id !== '1002')
    expect(leads).toMatchObject([{ place: { id: '1001' }, pump: '3' }])
    expect(leads[0]?.deviationPpm).toBeLessThan(-120_000)
    expect(station(survey, '1001').pumps?.map(({ pump }) => pump)).toEqual(['1', '2', '3', '4'])
  })

  it('leave the results of stations as they are without pump numbers', () => {
    expect(withoutPumps(survey)).toEqual(withoutPumps(surveyRefuels(unnumbered(refuels), YEAR)))
  })

  it('come first, and are named in the headline and on the page', () => {
    const weak = refuels.filter(({ place }) => place?.id !== '1002')
    // The other pumps' unnumbered refuels make the station itself look generous.
    const generous = weak.map((it) =>
      it.place?.id === '1001' && it.pump !== '3' ? { ...it, litres: 0.93 * it.litres } : it,
    )
    const found = surveyRefuels(generous, YEAR)
    expect(found.results[0]).toMatchObject({ place: { id: '1001' }, verdict: 'inconclusive' })
    expect(headline(found)).toBe('1 of 44 pumps shows a shortage beyond chance, but no whole station does.')
    expect(surveyPage(found, YEAR, [])).toContain('Lead: gasoline at pump 3 of 1001')
  })

  it('need odds of 20 times their number', () => {
    const shortened = (factor: number) =>
      refuels.map((it) => (it.place?.id === '1005' ? { ...it, litres: it.litres * factor } : it))
    const pumps = [1.05, 1.06, 1.07].flatMap((it) => station(surveyRefuels(shortened(it), YEAR), '1005').pumps ?? [])
    expect(pumps.some(({ evidenceMilli }) => evidenceMilli >= lnMilli(20) && evidenceMilli < lnMilli(80))).toBe(true)
    for (const it of pumps) expect(it.verdict === 'lead').toBe(it.evidenceMilli >= lnMilli(80))
  })

  it('need six members, as a station does', () => {
    const atPump = (it: Refuel) => it.place?.id === '1001' && it.pump === '3'
    const members = [...Map.groupBy(refuels.filter(atPump), (it) => it.member)].sort(
      (a, b) => b[1].length - a[1].length,
    )
    const pumpsWith = (count: number) => {
      const kept = new Set(members.slice(0, count).map(([member]) => member))
      const rows = refuels.filter((it) => !atPump(it) || kept.has(it.member))
      return station(surveyRefuels(rows, YEAR), '1001').pumps?.map(({ pump }) => pump)
    }
    expect([pumpsWith(5), pumpsWith(6)]).toEqual([
      ['1', '2', '4'],
      ['1', '2', '3', '4'],
    ])
  })

  it('are limited to the 32 busiest of a station', () => {
    const crowded = refuels.map((it) =>
      Number(it.place?.id) > 1006 ? { ...it, place: refuels[0]?.place, pump: String(1 + (it.line % 40)) } : it,
    )
    expect(station(surveyRefuels(crowded, YEAR), refuels[0]?.place?.id ?? '').pumps).toHaveLength(32)
  })

  it('are not judged by calculation 4, whose entries still have the list', () => {
    const old = surveyRefuels(refuels, YEAR, { calculation: 4 })
    expect(resultJson(station(old, '1001')).pumps).toEqual([])
    expect(old.results.some((it) => 'uncreditedPpm' in it)).toBe(false)
  })
})

describe('a report', () => {
  const reported = (options: object) => {
    const places = new Set(refuels.flatMap(({ place }) => place ?? []))
    const matches = [...places].map((it) => [placeKey(it), `town/${it.id}`] as const)
    return resultsOf(refuels, { ...YEAR, calculation: 5, matches, ...options }).results
  }
  const shortPump = (options: object) =>
    reported({ withPumps: true, ...options })[0]?.pumps?.find((it) => it.pump === '3')

  it('has pumps and uncredited deviations only if the network accepts them', () => {
    expect(JSON.stringify(reported({}))).not.toMatch(/pumps|uncredited/)
    const all = reported({ withPumps: true })
    expect(all[2]?.uncreditedPpm).toBe(station(survey, '1003').uncreditedPpm)
    expect(all.map(({ pumps: _pumps, uncreditedPpm: _uncredited, ...it }) => it)).toEqual(reported({}))
  })

  it("counts a pump's refuels only from the month after its inspection", () => {
    const whole = shortPump({})
    const after = shortPump({ pumpsSince: [['town/1001', '3', '2026-06']] })
    expect([whole?.from, after?.from]).toEqual([undefined, '2026-07'])
    expect(after?.refuels).toBeLessThan(0.8 * (whole?.refuels ?? 0))
    expect(shortPump({ pumpsSince: [['town/1001', '3', '2026-10']] })).toBeUndefined()
  })
})

describe('the credit for saturated sensors', () => {
  const unseenAt = (rows: readonly Refuel[], id: string) => {
    const place = rows.find((it) => it.place?.id === id)?.place
    return place && unseenFuelOf([...Map.groupBy(rows, (it) => it.vehicle).values()])(place, 'gasoline')?.deviation
  }

  it('no longer hides a shortage of 5.5 %, and the lead shows its deviation without it', () => {
    expect(station(surveyRefuels(refuels, YEAR, { calculation: 4 }), '1002').verdict).toBe('inconclusive')
    const lead = station(survey, '1002')
    expect(lead.verdict).toBe('lead')
    expect((lead.uncreditedPpm ?? 0) + (lead.creditPpm ?? 0)).toBeCloseTo(lead.deviationPpm, -3)
    expect(balanceTexts([lead]).join()).toMatch(/Without that credit, the deviation is -[4-7]\.\d %/)
  })

  it.each(['1003', '1004'])('is measured at a station with fuller tanks or a slope: %s', (id) => {
    expect(unseenAt(refuels, id)).toBeGreaterThan(0.025)
    expect(station(survey, id).deviationPpm).toBeGreaterThan(-20_000)
    expect(station(survey, id).uncreditedPpm).toBeLessThan(-25_000)
    expect(station(survey, id).verdict).toBe('inconclusive')
  })

  it('is not measured by vehicles that rarely fill up', () => {
    const halfFilled = refuels.map((it, i) => (i % 2 === 0 ? it : { ...it, level: it.level - 20, rise: it.rise - 20 }))
    expect(unseenAt(halfFilled, '1003')).toBeUndefined()
  })

  it('is not cut where gauges reach their stop more often than elsewhere', () => {
    const isOwn = (it: Refuel) => it.place?.id === '1002' || it.line % 4 === 0
    const rows = unnumbered(refuels).map((it) => (isOwn(it) ? it : { ...it, level: it.level - 1, rise: it.rise - 1 }))
    const credit = (calculation: number) => station(surveyRefuels(rows, YEAR, { calculation }), '1002').creditPpm
    expect(credit(5)).toBeGreaterThan(20_000)
    expect(credit(5)).toBe(credit(4))
  })

  it("makes a fleet's result no more precise than the odometers that measured it", () => {
    const noisy = unnumbered(refuels).map(({ member: _, ...it }) => ({
      ...it,
      odometer: it.odometer + 60 * Math.sin(it.line ** 2),
    }))
    const { place, uncertaintyPpm } = station(surveyRefuels(noisy, YEAR), '1002')
    const { variance = 0 } = unseenFuelOf([...Map.groupBy(noisy, (it) => it.vehicle).values()])(place, 'gasoline') ?? {}
    expect(uncertaintyPpm).toBeGreaterThan(station(survey, '1002').uncertaintyPpm)
    expect(uncertaintyPpm).toBeCloseTo(1e6 * Math.sqrt(variance), -3)
  })

  it('stays assumed without odometers', async () => {
    const rows = unnumbered(await pool({ withoutOdometers: true }))
    const figures = (calculation: number) =>
      withoutPumps(surveyRefuels(rows, YEAR, { calculation })).map(({ uncreditedPpm: _, ...it }) => it)
    expect(figures(5)).toEqual(figures(4))
  })

  it('moves by less than a point for one lying member, even with fifty cars', () => {
    const visits = (rows: readonly Refuel[]) => rows.filter(({ place }) => place?.id === '1003').length
    const own =
      [...Map.groupBy(refuels, (it) => it.vehicle).values()].find((it) => visits(it) > 8 && visits(it) < 20) ?? []
    let cut = 0
    const shortened = own.map((it, i) => {
      const before = own[i - 1]
      if (before && visits([before, it]) > 0) cut += 0.3 * (it.odometer - before.odometer)
      return { ...it, odometer: it.odometer - cut, member: 'liar' }
    })
    const cars = Array.from({ length: 50 }, (_, i) => shortened.map((it) => ({ ...it, vehicle: `car-${i}` })))
    expect(cut).toBeGreaterThan(0)
    expect(unseenAt([...refuels, ...cars.flat()], '1003')).toBeGreaterThan((unseenAt(refuels, '1003') ?? 1) - 0.01)
  })
})
