import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS } from '../generate/network.ts'
import {
  hasPumps,
  monthStart,
  PRODUCTS,
  period,
  pump,
  report,
  result,
  withdrawsInspections,
} from '../generate/surveys.ts'
import { inspection, withdrawal } from './fuel-verdicts.ts'

/** What fuel has from version 1.3.0 on. Each part expects the station sp/a without evidence. */

/** Returns `count` pumps, of which the first is short. */
const forecourt = (count: number, shortPpm: number) =>
  Array.from({ length: count }, (_, i) => pump(i + 1, i === 0 ? shortPpm : 0))

/** Two fleets report the same number of pumps, each with figures of its own. */
const accusation = (driver: Driver, count = 4, shortPpm = -80_000): Call[] =>
  ['club', 'fleet'].map((from, i) =>
    report(driver, from, [result('sp/a', i, { pumps: forecourt(count, shortPpm - i) })]),
  )

async function look(driver: Driver, timeMs = driver.timeMs): Promise<void> {
  await driver.ask('fuel.stationVerdict', { station: 'sp/a', timeMs })
  await driver.ask('fuel.stationRanking', { region: 'sp', timeMs })
}

async function odds(driver: Driver): Promise<void> {
  for (const count of [1, 4, 32]) {
    for (const shortPpm of [-40_000, -47_000, -60_000]) {
      await driver.aside(() => driver.must(...accusation(driver, count, shortPpm)))
    }
  }
}

async function refusals(driver: Driver): Promise<void> {
  const months = [5, 4, 3, 2].map((count) => [pump(1, 0, { from: period(driver.timeMs, count).from })])
  const lists = [[pump(1, 0), pump(1, 1)], forecourt(33, 0), ...months]
  const head = period(driver.timeMs, 4)
  await driver.tryEach(lists.map((pumps) => report(driver, 'club', [result('sp/a', 0, { pumps })], head)))
}

async function pastAccusations(driver: Driver): Promise<void> {
  const sale = call('fuel.listStations', 'watch', { region: 'sp', stations: [{ id: 'a', name: 'x', newOwner: true }] })
  await driver.must(...accusation(driver))
  const failure = inspection('sp/a', { pump: '1', passed: false, dateMs: driver.timeMs - DAY_MS })
  for (const step of [failure, inspection('sp/a'), sale, sale, withdrawal('club', 'sp/a')]) {
    await driver.must(step)
    await look(driver)
  }
  await look(driver, monthStart(driver.timeMs, 12))
}

async function fullStation(driver: Driver): Promise<void> {
  await driver.must(...accusation(driver))
  for (const [i, from] of ['taxi', 'rival'].entries()) {
    const results = PRODUCTS.map((product) => result('sp/a', 2 + i, { product, pumps: forecourt(32, i) }))
    await driver.must(report(driver, from, results))
  }
  await look(driver)
}

async function withdrawnInspections(driver: Driver): Promise<void> {
  const undo = (height: number, from = 'watch', station = 'sp/a'): Call =>
    call('fuel.withdrawInspection', from, { station, pump: '1', height, reason: 'another pump' })
  const heights: number[] = []
  await driver.must(...accusation(driver))
  for (let i = 0; i < 5; i++) {
    await driver.must(inspection('sp/a', { pump: '1', passed: i % 2 === 0 }))
    heights.unshift(driver.height)
  }
  await driver.must(...accusation(driver, 4, -90_000))
  await driver.tryEach([undo(0), undo(heights[0] as number, 'inmetro'), undo(0, 'watch', 'sp/nothing')])
  for (const height of heights) {
    await driver.block([undo(height)])
    await look(driver)
  }
}

export const pumpParts = (driver: Driver) => [
  ...(hasPumps(driver) ? [odds, refusals, pastAccusations, fullStation] : []),
  ...(withdrawsInspections(driver) ? [withdrawnInspections] : []),
]
