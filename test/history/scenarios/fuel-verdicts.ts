import { evidenceOf, lnMilli } from '../../../src/contracts/fuel/surveys/odds.ts'
import type { Call, Driver } from '../driver.ts'
import { call, enact } from '../generate/network.ts'
import { enactRules, FLEETS, METHODS, monthStart, period, report, result } from '../generate/surveys.ts'

/** How fuel judges listed stations. Each part expects the stations sp/a, sp/b and sp/c without evidence. */

/** One result for sp/a from each fleet in turn: its deviation, and what else differs from the usual result. */
type Case = readonly (number | readonly [deviationPpm: number, more: object])[]

const [SHORT, HONEST] = [-80_000, 0]
const ODOMETER = { method: 'odometer' }

export const inspection = (station: string, more: object = {}): Call =>
  call('fuel.inspectStation', 'watch', { station, passed: true, ...more })

export const withdrawal = (from: string, ...stations: readonly string[]): Call =>
  call('fuel.withdrawResults', from, { stations })

const reports = (driver: Driver, results: Case, head: object = {}): Call[] =>
  results.map((it, i) => {
    const [deviationPpm, more] = typeof it === 'number' ? [it, {}] : it
    return report(driver, FLEETS[i] as string, [result('sp/a', deviationPpm, more)], head)
  })

async function look(driver: Driver, timeMs = driver.timeMs): Promise<void> {
  await driver.ask('fuel.stationVerdict', { station: 'sp/a', timeMs })
  await driver.ask('fuel.stationRanking', { region: 'sp', timeMs })
}

async function judgeEach(driver: Driver, cases: readonly Case[]): Promise<void> {
  for (const results of cases) await driver.aside(() => driver.must(...reports(driver, results)))
}

/** Returns the deviation with which the usual result has exactly this evidence. */
function deviationWith(evidenceMilli: number): number {
  for (let deviationPpm = -20_000; deviationPpm > -100_000; deviationPpm--) {
    if (evidenceOf({ deviationPpm, uncertaintyPpm: 10_000 }, 10_000) === evidenceMilli) return deviationPpm
  }
  throw new Error(`no deviation has the evidence ${evidenceMilli}`)
}

/** The evidence of single results, from its floor to its cap, and with uncertainties around half of each margin. */
async function evidence(driver: Driver): Promise<void> {
  const shortages = [-1_000, -20, 0, 10, 19, 27, 33, 41, 56, 73, 98, 150, 230, 400, 700, 1_000]
  for (const marginsPpm of [undefined, { level: 2_000, counter: 10_001, odometer: 200_000 }]) {
    if (marginsPpm !== undefined) await enactRules(driver, { marginsPpm })
    for (const method of METHODS) {
      for (const uncertaintyPpm of [1, 5_001, 15_001, 60_000, 1_000_000]) {
        const results = shortages.map((it) => result('sp/a', 0 - it * 1_000, { method, uncertaintyPpm }))
        await driver.must(report(driver, 'club', results))
      }
    }
  }
}

async function verdicts(driver: Driver): Promise<void> {
  const [gasoline, ethanol] = [{ product: 'gasoline' }, { product: 'ethanol' }]
  const weak = deviationWith(2_000)
  const cases: Case[] = [
    [SHORT, weak, weak, [100_000, ODOMETER]],
    [SHORT, SHORT, SHORT, HONEST],
    [HONEST, HONEST, SHORT, -50_000],
    [-35_000, -35_000, -35_000, -35_000],
    [SHORT, [SHORT, { method: 'counter' }]],
    [SHORT, [-200_000, ODOMETER], [-200_000, ODOMETER]],
    [[-200_000, ODOMETER], -35_000, -35_000],
    [-45_000, -45_000, HONEST, HONEST],
    [SHORT, [SHORT, gasoline], [SHORT, ethanol], [SHORT, ethanol]],
    [HONEST, [-20_000, gasoline], [-60_000, ethanol], [SHORT, gasoline]],
  ]
  for (const leftOut of [1, 2, 16]) {
    await enactRules(driver, { leftOut })
    await judgeEach(driver, cases)
  }
}

/** Each way to a verdict with evidence exactly at the odds, and next to them. */
async function thresholds(driver: Driver): Promise<void> {
  const odometer = [SHORT, ODOMETER] as const
  for (const odds of [20, 10, 1_000_000]) {
    await enactRules(driver, { odds, marginsPpm: { level: 10_000, counter: 10_000, odometer: 10_000 } })
    for (const more of [-1, 0, 1]) {
      const near = deviationWith(lnMilli(odds) + more)
      const half = deviationWith(1_000)
      const rest = deviationWith(lnMilli(odds) + more - 1_000)
      await judgeEach(driver, [[near], [SHORT, near], [odometer, [near, ODOMETER]], [odometer, half, rest]])
    }
  }
}

async function medians(driver: Driver): Promise<void> {
  const weighted = (uncertainties: readonly number[]): Case =>
    uncertainties.map((uncertaintyPpm, i) => [-10_000 * i, { uncertaintyPpm }])
  const cases = [
    [9_000, 9_000],
    [9_001, 9_000, 1_000_000],
    [30_000, 20_000, 1],
    [30_000, 30_000, 1, 2],
    [1_000_000, 707_107, 707_106, 1_000_000],
    [1_000_000, 1_000_000, 710_000, 710_000],
  ].map(weighted)
  await judgeEach(driver, cases)
  await enactRules(driver, { leftOut: 2 })
  await judgeEach(driver, cases)
}

/** The results that speak for a station expire first, so it rises from a lead to a suspect before it drops out. */
async function expiry(driver: Driver): Promise<void> {
  const { timeMs } = driver
  const ofFleet = (i: number, station: string, deviationPpm: number, ago: number): Call =>
    report(driver, FLEETS[i] as string, [result(station, deviationPpm)], period(timeMs, 3, ago))
  await driver.must(
    ...[ofFleet(0, 'sp/a', -45_000, 0), ofFleet(1, 'sp/a', -45_000, 2)],
    ...[ofFleet(2, 'sp/a', HONEST, 11), ofFleet(3, 'sp/a', HONEST, 8)],
    ...[ofFleet(0, 'sp/b', SHORT, 5), ofFleet(0, 'sp/c', HONEST, 0)],
  )
  for (const months of [1, 4, 7, 10, 12]) {
    const untilMs = monthStart(timeMs, months)
    for (const at of [untilMs - 1, untilMs]) await look(driver, at)
    await driver.ask('fuel.stationRanking', { region: 'sp', timeMs: untilMs - 1, limit: 1 })
    await driver.tryAround(untilMs, inspection('sp/a'))
    await driver.tryAround(untilMs, withdrawal('taxi', 'sp/a'))
  }
}

async function withdrawals(driver: Driver): Promise<void> {
  const others = [result('sp/a', SHORT, { product: 'ethanol' }), result('sp/b', SHORT)]
  await driver.must(...reports(driver, [SHORT, SHORT]), report(driver, 'club', others))
  await driver.tryEach([
    ...['sp/b', 'sp/a', 'sp/c', 'sp/none'].map((second) => withdrawal('club', 'sp/a', second)),
    ...['taxi', 'watch'].map((from) => withdrawal(from, 'sp/a')),
    { ...withdrawal('club', 'sp/a'), client: 'collector' },
  ])
  await driver.aside(async () => {
    await enact(driver, { kind: 'expel', organization: 'club' })
    await look(driver)
    await driver.tryEach([inspection('sp/a'), withdrawal('fleet', 'sp/a'), ...reports(driver, [HONEST, HONEST])])
  })
  await enact(driver, { kind: 'roles', organization: 'club', roles: ['utility'] })
  for (const from of ['club', 'fleet']) {
    await driver.must(withdrawal(from, 'sp/a'))
    await look(driver)
  }
}

/** Only a period that begins after an inspection counts. An accusation of an earlier period stays visible. */
async function inspections(driver: Driver): Promise<void> {
  const startMs = monthStart(driver.timeMs, 1)
  for (const timeMs of [startMs - 1, startMs]) {
    await driver.aside(async () => {
      driver.timeMs = timeMs
      await driver.must({ ...inspection('sp/a', { passed: false, note: 'a seal was broken' }), member: 'operator' })
      driver.timeMs = monthStart(startMs, 3)
      await driver.must(...reports(driver, [SHORT, SHORT]))
      await look(driver)
    })
  }
  const accusations: Case[] = [[HONEST], [SHORT, HONEST], [SHORT, -70_000]]
  const old = period(driver.timeMs, 3, 6)
  const untilMs = monthStart(driver.timeMs, 6)
  await driver.must(report(driver, 'club', [result('sp/b', SHORT), result('sp/c', HONEST)]))
  for (const first of accusations) {
    await driver.aside(async () => {
      await driver.must(...reports(driver, first, old), inspection('sp/a'))
      for (const timeMs of [untilMs - 1, untilMs]) await look(driver, timeMs)
      await driver.tryEach([inspection('sp/a', { passed: false }), withdrawal('club', 'sp/a')])
      const recent = period(driver.timeMs)
      for (const timeMs of [untilMs - 1, untilMs]) {
        for (const second of accusations) {
          await driver.aside(() => {
            driver.timeMs = timeMs
            return driver.must(...reports(driver, second, recent), inspection('sp/a'))
          })
        }
      }
      driver.timeMs = monthStart(driver.timeMs, 4)
      await judgeEach(driver, accusations)
    })
  }
}

/** A station keeps the rules of its last change, and a result keeps the margin and the life of its report. */
async function newRules(driver: Driver): Promise<void> {
  await driver.must(...reports(driver, [SHORT, SHORT]))
  const marginsPpm = { level: 90_000, counter: 10_000, odometer: 30_000 }
  await enactRules(driver, { marginsPpm, leftOut: 2, odds: 50, lifeMonths: 240 })
  await look(driver)
  await driver.must(...reports(driver, [SHORT]))
  await look(driver)
}

export const VERDICT_PARTS = [evidence, verdicts, thresholds, medians, expiry, withdrawals, inspections, newRules]
