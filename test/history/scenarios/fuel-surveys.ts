import type { Call, Driver } from '../driver.ts'
import { LITRE, refuel } from '../generate/fuel.ts'
import { call, enact, settingsChange } from '../generate/network.ts'
import {
  enactRules,
  monthStart,
  PRODUCTS,
  period,
  report,
  result,
  runSurveys,
  SURVEY_RULES,
  spansYears,
} from '../generate/surveys.ts'
import { ODD_CHARACTERS, World } from '../generate/world.ts'
import { pumpParts } from './fuel-pumps.ts'
import { inspection, VERDICT_PARTS, withdrawal } from './fuel-verdicts.ts'
import { YEARS_PARTS } from './fuel-years.ts'
import { admit } from './governance.ts'

/** What fuel has from version 1.1.0 on. */

const listing = (stations: readonly object[], region = 'sp', from = 'watch'): Call =>
  call('fuel.listStations', from, { region, stations: stations.map((it) => ({ name: 'Posto', ...it })) })

const ids = (count: number): string[] => Array.from({ length: count }, (_, i) => `${i}`.padStart(4, '0'))

/** Divides items into the largest parts that one call takes. */
const parts = <T>(items: readonly T[]): T[][] =>
  Array.from({ length: Math.ceil(items.length / 16) }, (_, i) => items.slice(16 * i, 16 * i + 16))

const ranking = (driver: Driver, more: object = {}) =>
  driver.ask('fuel.stationRanking', { region: 'sp', timeMs: driver.timeMs, ...more })

async function registers(driver: Driver): Promise<void> {
  await driver.must(report(driver, 'club', [result('sp/a', -80_000)]))
  await driver.tryEach([
    ...['inmetro', 'oil'].map((from) => listing([{ id: 'd' }], 'sp', from)),
    ...[0, 16, 17].map((count) => listing(ids(count).map((id) => ({ id })))),
    ...ODD_CHARACTERS.map((it) => listing([{ id: 'd', name: `x${it}` }])),
    listing([{ id: 'd' }, { id: 'd', closed: true }, { id: 'a', name: '', area: 'RJ', taxId: '1', closed: true }]),
    ...['inmetro', 'body', 'club'].map((from) => ({ ...inspection('sp/b'), from })),
    { ...inspection('sp/b'), client: 'collector' },
    inspection('sp/none'),
  ])
  await driver.must(listing([{ id: 'a' }], 'sp.2', 'inmetro'), listing([{ id: 'a' }], 'sp2', 'inmetro'))
  for (const after of [undefined, 'sp/a', 'sp/c', 'a/a', 'z/z', 'sp'])
    await driver.ask('fuel.listedStations', { region: 'sp', after })
  for (const station of [
    'sp/b',
    'sp/none',
    'sp',
    'sp/a/a',
    `${'r'.repeat(64)}/${'s'.repeat(64)}`,
    'r/'.padEnd(130, 's'),
  ])
    await driver.ask('fuel.stationVerdict', { station, timeMs: 0 })
  await driver.ask('fuel.listedStations', { region: 'none' })
  await ranking(driver, { region: 'none' })
  await enact(driver, { kind: 'expel', organization: 'watch' })
  await driver.block(['inmetro', 'ptb'].map((from) => listing([{ id: 'a' }], 'sp', from)))
  await ranking(driver)
}

async function periods(driver: Driver): Promise<void> {
  const { timeMs } = driver
  const of = (head: object): Call => report(driver, 'club', [result('sp/a', 0)], head)
  await driver.tryEach([
    ...[-1, 0, 2, 3, 12, 13].map((months) => of(period(timeMs, months))),
    ...['2025-00', '2025-13', '2025-1', '1999-12', '2000-01', '2999-12', '3000-01'].map((from) => of({ from })),
  ])
  // The year 2028 has a leap day, and the year 2100 has none.
  for (const endMs of [Date.UTC(2027, 0), Date.UTC(2028, 2), Date.UTC(2100, 2)])
    await driver.tryAround(endMs, of(period(endMs)))
  for (const lifeMonths of [12, 1, 240]) {
    await enactRules(driver, { lifeMonths })
    await driver.tryAround(monthStart(timeMs, lifeMonths), of(period(timeMs)))
  }
}

async function reportInParts(driver: Driver): Promise<void> {
  const survey = 'ab'.repeat(32)
  const [a, b, c] = [result('sp/a', -80_000), result('sp/b', 0), result('sp/c', 20_000)]
  const part = (offset: number, results: readonly (typeof a)[], more: object = {}): Call =>
    report(driver, 'club', results, { survey, total: 3, offset, ...more })
  const ask = (organization: string) => driver.ask('fuel.survey', { organization, survey })
  await driver.must(listing([{ id: 'a' }], 'rj'))
  await driver.tryEach([
    ...[part(0, [a, b, c]), part(1, [b]), { ...part(0, [a]), client: 'collector' }, { ...part(0, [a]), from: 'oil' }],
    ...['rj/a', 'sp/none'].map((station) => part(0, [a, result(station, 0)])),
  ])
  await driver.must(part(0, [a]))
  const heads = [
    { region: 'rj' },
    period(driver.timeMs, 4),
    period(driver.timeMs, 3, 1),
    { calculation: 2 },
    { total: 4 },
  ]
  await driver.tryEach([
    ...heads.map((head) => part(1, [b], head)),
    ...[part(0, [a]), part(2, [c]), part(1, [b, c, a]), { ...part(0, [a]), from: 'taxi' }],
  ])
  await ask('club')
  await driver.must(part(1, [b, c]))
  await driver.block([part(3, [a])])
  for (const organization of ['club', 'taxi']) await ask(organization)
}

/** A full station takes a result only in place of another one. */
async function fullStation(driver: Driver): Promise<void> {
  await admit(driver, 48)
  const ofFleet = (i: number): Call => {
    const results = PRODUCTS.map((product, k) => result('sp/a', -1_000 * i * k, { product }))
    return report(driver, `o${i}`, results, period(driver.timeMs, 3, i % 3))
  }
  await driver.must(...Array.from({ length: 48 }, (_, i) => ofFleet(i)))
  const another = report(driver, 'club', [result('sp/a', 0), result('sp/b', 0)])
  await driver.must(another, report(driver, 'o0', [result('sp/a', -80_000)]))
  await driver.ask('fuel.stationVerdict', { station: 'sp/a', timeMs: driver.timeMs })
  await driver.must(withdrawal('o1', 'sp/a'), report(driver, 'club', [result('sp/a', 0)]))
}

async function places(driver: Driver): Promise<void> {
  await driver.must(
    listing([
      { id: 'a', city: 'São Paulo', area: 'AZ' },
      { id: 'b', city: 'SÃO PAULO' },
      { id: 'c', city: 'az', area: '[' },
    ]),
    report(driver, 'club', [result('sp/c', 0), result('sp/b', 0), result('sp/a', 0)]),
  )
  for (const place of ['são paulo', 'sÃo paulo', 'São', 'Az', '[', '{', '']) await ranking(driver, { place })
  await driver.must(listing([{ id: 'a', city: 'Santos' }]))
  for (const place of ['São Paulo', 'santos']) await ranking(driver, { place })
}

/** Rows that fill an answer exactly, and with one more character. */
async function longRows(driver: Driver): Promise<void> {
  const texts = { name: 'n'.repeat(120), address: 'a'.repeat(200), city: 'c'.repeat(64), area: 'e'.repeat(20) }
  // An answer has room for 128 rows of 504 characters, including their commas.
  const taxId = 't'.repeat(503 - JSON.stringify({ station: 'long/0000', ...texts, taxId: '', closed: false }).length)
  const stations = ids(129).map((id) => ({ id, ...texts, taxId }))
  await driver.must(...parts(stations).map((it) => listing(it, 'long')))
  await driver.ask('fuel.listedStations', { region: 'long' })
  await driver.must(listing([{ ...stations[0], taxId: `${taxId}t` }], 'long'))
  await driver.ask('fuel.listedStations', { region: 'long' })
  const results = ids(100).map((id) => result(`long/${id}`, 0))
  await driver.must(...parts(results).map((it) => report(driver, 'club', it)))
  await ranking(driver, { region: 'long', limit: 100 })
}

/** A ranking stops when no further station can be among the first, or when it has judged 1,000 of them. */
async function manyStations(driver: Driver): Promise<void> {
  const stations = ids(1_000).map((id, i) => ({ id, city: i === 0 ? 'Santos' : 'Bauru' }))
  const results = stations.map(({ id }, i) => result(`many/${id}`, -100 * i))
  await driver.must(
    ...parts(stations).map((it) => listing(it, 'many')),
    ...parts(results).map((it) => report(driver, 'club', it, period(driver.timeMs, 3, 1))),
    report(driver, 'fleet', [result('many/0999', 0), result('many/0200', -20_000)]),
  )
  await driver.ask('fuel.listedStations', { region: 'many' })
  // Only the results of `fleet` are left then. The more urgent of its stations is on a later page than the other.
  await ranking(driver, { region: 'many', timeMs: monthStart(driver.timeMs, 11), limit: 1 })
  const expired = { timeMs: monthStart(driver.timeMs, 12) }
  for (const more of [{}, { place: 'Santos' }, expired, { ...expired, place: 'Bauru' }])
    await ranking(driver, { region: 'many', ...more })
}

async function switchTo(driver: Driver, version = driver.genesis.contracts?.fuel): Promise<void> {
  const { BUILT_IN_CONTRACTS, codeHashOf, suite } = driver.build
  const found = BUILT_IN_CONTRACTS.find((it) => it.name === 'fuel' && it.version === version)
  await enact(driver, { kind: 'contract', contract: 'fuel', version, code: found && codeHashOf(found, suite), from: 0 })
}

/** A refuel and voted settings outlast the switch from 1.0.0. The rules of surveys get their defaults. */
async function earlierVersion(driver: Driver): Promise<void> {
  const vote = (surveys: object | undefined): Promise<void> =>
    enact(driver, settingsChange(driver, 'fuel', { samplesMin: 35, surveys }))
  await switchTo(driver, '1.0.0')
  driver.height += 100
  await vote(undefined)
  const [commit, declare, reveal] = refuel(driver, 'car', 'd0', 30 * LITRE, { samples: 34 }).calls
  await driver.must(commit, declare)
  await switchTo(driver)
  for (let i = 0; i < 8; i++) {
    await driver.block([listing([{ id: 'a' }]), report(driver, 'club', [result('sp/a', -80_000)])])
    await driver.ask('fuel.parameters')
    await ranking(driver)
  }
  await driver.must(reveal, call('fuel.analyse', 'watch', { region: 'r' }))
  for (const surveys of [{ ...SURVEY_RULES, odds: 1_000 }, undefined]) {
    await vote(surveys)
    await driver.ask('fuel.parameters')
    await driver.must(report(driver, 'fleet', [result('sp/a', -45_000)]))
  }
}

/** Expects the vehicle `car` and the dispenser `d0` in the region `r`. */
export async function fuelSurveys(driver: Driver): Promise<void> {
  await driver.aside(() => earlierVersion(driver))
  await driver.must(listing([{ id: 'a' }, { id: 'b' }, { id: 'c' }]))
  for (const part of [...VERDICT_PARTS, registers, periods, reportInParts, fullStation, places, longRows, manyStations])
    await driver.aside(() => part(driver))
  for (const part of spansYears(driver) ? YEARS_PARTS : []) await driver.aside(() => part(driver))
  for (const part of pumpParts(driver)) await driver.aside(() => part(driver))
  for (const seed of [1, 2, 3]) await driver.aside(() => runSurveys(new World(driver, seed), 'years', 16))
}
