import { describe, expect, it } from 'vitest'
import { makeCity } from '../../../../bench/worlds/city.ts'
import { reportOf } from '../../../../bench/worlds/report.ts'
import { runWorld } from '../../../../bench/worlds/run-world.ts'
import { runSurveyWorld } from '../../../../bench/worlds/survey-run.ts'
import { SURVEY_WORLDS, type SurveyWorld, surveyReport } from '../../../../bench/worlds/survey-worlds.ts'
import { looksOf, WORLDS, type World } from '../../../../bench/worlds/worlds.ts'

/**
 * The worlds of docs/explanation/contracts/fuel-worlds.md in a small size for every test run. `npm run worlds` runs the full ones.
 */
const SMALL: World = { ...WORLDS.baseline, dispensers: 30, vehicles: 150 }

describe("the fuel contract's simulation", () => {
  it('detects at least 80 % of the fraud in a small city, and flags at most 4 % of the honest dispensers', () => {
    const outcomes = [1, 2].map((seed) => runWorld('small', SMALL, seed))
    const report = reportOf('baseline', outcomes)
    expect(report.sensitivity).toBeGreaterThanOrEqual(0.8)
    expect(report.specificity).toBeGreaterThanOrEqual(0.96)
    expect(report.unfounded).toBe(0)
  })

  it('detects at least 60 % of the fraud even if one organization submits fake readings', () => {
    const outcomes = [4].map((seed) => runWorld('small', { ...SMALL, fakeShare: 0.1 }, seed))
    expect(reportOf('fakes-10', outcomes).sensitivity).toBeGreaterThanOrEqual(0.6)
  })

  it('gives no verdict without a reference dispenser, even if 90 % of the dispensers under-deliver by the same amount', () => {
    const world = { ...WORLDS.shifted, dispensers: 20, vehicles: 100 }
    expect(runWorld('small', world, 6).unfounded).toBe(0)
  })

  it('gives no verdict on dispensers that are not linked to a reference dispenser, if each vehicle uses a single station', () => {
    const outcome = runWorld('small', { ...SMALL, singleStation: true, inspectedShare: 0.05 }, 7)
    expect(outcome.unfounded).toBe(0)
    expect(outcome.anchored).toBeLessThan(outcome.fraudulent)
  })

  it('generates the same city for the same seed, and a different city for a different seed', () => {
    expect(makeCity('small', SMALL, 8)).toEqual(makeCity('small', SMALL, 8))
    expect(makeCity('small', SMALL, 8).refuels).not.toEqual(makeCity('small', SMALL, 9).refuels)
    expect(makeCity('small', SMALL, 8).refuels).not.toEqual(makeCity('other', SMALL, 8).refuels)
  })

  it('schedules analyses at regular intervals after an initial phase, including one at the end', () => {
    expect(looksOf(1_000, 100)).toEqual([300, 400, 500, 600, 700, 800, 900, 1_000])
  })

  it('reports a missed sensitivity target if there are too few vehicles', () => {
    const outcome = runWorld('small', { ...SMALL, vehicles: 40 }, 10)
    expect(reportOf('baseline', [outcome]).missed.join()).toContain('sensitivity')
  })
})

describe('the survey simulation', () => {
  const small = (name: string): SurveyWorld => ({
    ...(SURVEY_WORLDS[name] as SurveyWorld),
    stations: 40,
    fleets: 5,
    vehicles: 50,
  })

  it('meets its targets and marks no honest station as suspect, even if one fleet lies', async () => {
    const world = small('one-liar')
    const { missed, counts } = surveyReport(world, [await runSurveyWorld(world, 1, false)])
    expect([missed, counts.honestMarked]).toEqual([[], 0])
    expect(Math.min(counts.coveredShort, counts.honestLeads)).toBeGreaterThan(0)
  })

  it('misses its target for the false discovery rate if two fleets lie', async () => {
    const world = { ...small('one-liar'), liars: 2 }
    expect(surveyReport(world, [await runSurveyWorld(world, 1, false)]).missed.join()).toContain('falseDiscoveryRate')
  })
})
