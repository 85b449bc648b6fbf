import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS, enact } from '../generate/network.ts'
import { monthStart, period, report, result } from '../generate/surveys.ts'
import { inspection, withdrawal } from './fuel-verdicts.ts'

/** What fuel has from version 1.2.0 on. Each part expects the station sp/a without evidence. */

const SHORT = -80_000

const listing = (more: object): Call =>
  call('fuel.listStations', 'watch', { region: 'sp', stations: [{ id: 'a', name: 'Posto', ...more }] })
const sale = listing({ newOwner: true })

/** Two fleets accuse the station, each with figures of its own. */
const accusation = (driver: Driver, head: object = {}): Call[] =>
  ['club', 'fleet'].map((from, i) => report(driver, from, [result('sp/a', SHORT - i)], head))

async function look(driver: Driver, timeMs = driver.timeMs): Promise<void> {
  await driver.ask('fuel.stationVerdict', { station: 'sp/a', timeMs })
  await driver.ask('fuel.stationRanking', { region: 'sp', timeMs })
}

function wait(driver: Driver, months: number): void {
  driver.timeMs = monthStart(driver.timeMs, months) + 9 * DAY_MS
}

async function recentMonths(driver: Driver): Promise<void> {
  for (const deviationPpm of [0, -30_000, SHORT]) {
    for (const recentPpm of [20_000, -30_000, -50_000, -200_000]) {
      const recent = { deviationPpm: recentPpm, uncertaintyPpm: 14_000 }
      const reports = ['club', 'fleet'].map((from, i) =>
        report(driver, from, [result('sp/a', deviationPpm - i, { recent })]),
      )
      await driver.aside(() => driver.must(...reports))
    }
  }
}

async function dates(driver: Driver): Promise<void> {
  await driver.must(...accusation(driver))
  const dateMs = driver.timeMs + 2 * DAY_MS
  await driver.tryAround(dateMs - DAY_MS, inspection('sp/a', { dateMs }))
  const lastMs = driver.timeMs - 5 * DAY_MS
  await driver.must(inspection('sp/a', { dateMs: lastMs, passed: false }))
  await driver.tryEach([-1, 0, 1].map((ms) => inspection('sp/a', { dateMs: lastMs - DAY_MS + ms })))
  for (const ms of [-1, 0]) await look(driver, lastMs + 1_826 * DAY_MS + ms)
}

/** A further result replaces the current one, or the one behind an earlier accusation, only if it is no thinner. */
async function furtherResults(driver: Driver): Promise<void> {
  const further = (more: object, head: object = {}): Call => report(driver, 'club', [result('sp/a', 0, more)], head)
  await driver.must(
    report(driver, 'club', [result('sp/a', SHORT, { uncertaintyPpm: 6_000 })], period(driver.timeMs, 4)),
  )
  const calls = [
    ...[8_333, 8_334].map((uncertaintyPpm) => further({ uncertaintyPpm }, period(driver.timeMs, 4))),
    further({ uncertaintyPpm: 6_000 }),
    further({}, { replace: true }),
    further({}, period(driver.timeMs, 3, 1)),
    ...[period(driver.timeMs, 3, 1), period(driver.timeMs, 7), period(driver.timeMs, 2)].map((own) =>
      further(own, period(driver.timeMs, 6)),
    ),
    further(period(driver.timeMs, 3, 12), period(driver.timeMs, 12, 3)),
    report(driver, 'fleet', [result('sp/a', SHORT, { uncertaintyPpm: 6_000 })], period(driver.timeMs, 4)),
  ]
  await driver.tryEach(calls)
  await driver.must(inspection('sp/a'))
  await driver.tryEach(calls)
}

async function taxNumbers(driver: Driver): Promise<void> {
  await driver.must(...accusation(driver), listing({ taxId: '11.111/0001' }))
  const changes = [{ taxId: '0111110001' }, { taxId: '2' }, { taxId: '2', newOwner: false }, { taxId: 'none' }, {}]
  await driver.tryEach(changes.map(listing))
}

/** A late report goes to the former owner only if all its months were that owner's. */
async function owners(driver: Driver): Promise<void> {
  wait(driver, 1)
  await driver.must(sale)
  wait(driver, 5)
  await driver.must(sale)
  wait(driver, 3)
  for (const [months, ago] of [
    [3, 4],
    [4, 3],
    [5, 3],
    [3, 7],
    [3, 2],
    [3, 1],
  ] as const)
    await driver.aside(() => driver.must(...accusation(driver, period(driver.timeMs, months, ago))))
  await driver.must(...accusation(driver, period(driver.timeMs, 3, 4)), sale)
  await look(driver)
  await driver.must(withdrawal('club', 'sp/a'), withdrawal('fleet', 'sp/a'))
}

/** Accusations of the past end with the expiry of their results, and with the expulsion of an accuser. */
async function pastAccusations(driver: Driver): Promise<void> {
  await driver.must(...accusation(driver))
  for (const end of [inspection('sp/a'), sale]) {
    await driver.aside(async () => {
      await driver.must(end)
      await driver.tryAround(monthStart(driver.timeMs, 12), listing({}))
      await enact(driver, { kind: 'expel', organization: 'club' })
      await driver.must(listing({}))
      await look(driver)
    })
  }
}

export const YEARS_PARTS = [recentMonths, dates, furtherResults, taxNumbers, owners, pastAccusations]
