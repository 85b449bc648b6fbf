import type * as records from '../../../src/contracts/fuel/stations/records.ts'
import type { Call, Driver } from '../driver.ts'
import { call, DAY_MS, enact, settingsChange } from './network.ts'
import { type Drafter, type Repertoire, sha256, type World } from './world.ts'

/** What fuel has from version 1.1.0 on. */

export const FLEETS = ['club', 'fleet', 'taxi', 'rival'] as const
export const METHODS = ['level', 'counter', 'odometer'] as const
export const PRODUCTS = ['diesel', 'gasoline', 'ethanol'] as const
const PLACES = ['Santos', 'SANTOS', 'São Paulo', 'SÃO PAULO', 'SP', '']

/** Returns the time at which a month begins. The month is counted from the one that contains a time. */
export function monthStart(timeMs: number, months: number): number {
  const date = new Date(timeMs)
  return Date.UTC(date.getUTCFullYear(), date.getUTCMonth() + months)
}

/** Returns a period that ended some months before the month of a time began. */
export function period(timeMs: number, months = 3, ago = 0): { from: string; to: string } {
  const month = (later: number): string => new Date(monthStart(timeMs, later)).toISOString().slice(0, 7)
  return { from: month(-ago - months), to: month(-ago - 1) }
}

/** Returns a result for diesel by levels, with an uncertainty of 1 %. */
export const result = (station: string, deviationPpm: number, more: object = {}) => ({
  ...{ station, product: 'diesel', method: 'level', deviationPpm, uncertaintyPpm: 10_000, refuels: 30, vehicles: 10 },
  ...more,
})

/** Returns a whole report on the last three months, for the region of its first result. */
export function report(driver: Driver, from: string, results: readonly { station: string }[], more: object = {}): Call {
  const survey = sha256(JSON.stringify([driver.height, results, more]))
  const head = { survey, region: results[0]?.station.split('/')[0], ...period(driver.timeMs), calculation: 1 }
  return call('fuel.reportSurvey', from, { ...head, total: results.length, offset: 0, results, ...more })
}

export const SURVEY_RULES = {
  marginsPpm: { level: 10_000, counter: 10_000, odometer: 30_000 },
  leftOut: 1,
  odds: 20,
  lifeMonths: 12,
}

/** Votes for the default rules of surveys with some changes. */
export const enactRules = (driver: Driver, changed: object): Promise<void> =>
  enact(driver, settingsChange(driver, 'fuel', { surveys: { ...SURVEY_RULES, ...changed } }))

/** Returns whether the network started with fuel 1.2.0 or later, which knows owners, dates and recent months. */
export const spansYears = ({ versions }: Driver): boolean => !['1.0.0', '1.1.0'].includes(versions.fuel ?? '1.0.0')

/** Returns whether the network started with fuel 1.3.0 or later, which knows pumps. */
export const hasPumps = (driver: Driver): boolean => spansYears(driver) && driver.versions.fuel !== '1.2.0'

/** Returns whether the network started with fuel 1.4.0 or later, which withdraws a pump's inspection. */
export const withdrawsInspections = (driver: Driver): boolean => hasPumps(driver) && driver.versions.fuel !== '1.3.0'

/** Returns a pump's result by levels, with an uncertainty of 1 %. */
export function pump(number: number, deviationPpm: number, more: object = {}) {
  const { station: _, product: __, ...figures } = result('', deviationPpm)
  return { ...figures, pump: String(number), ...more }
}

/** Draws up to four pumps, of which the first is short. Versions before 1.3.0 draw nothing. */
function somePumps(world: World): object {
  if (!hasPumps(world.driver) || world.chance(0.3)) return {}
  const pumps = Array.from({ length: world.below(5) }, (_, i) =>
    pump(world.chance(0.03) ? 1 : i + 1, world.between(-15_000, 15_000) - (i === 0 ? 60_000 : 0), {
      method: world.pick(METHODS),
    }),
  )
  return { pumps, uncreditedPpm: world.maybe(0.3, -world.below(120_000)) }
}

/** Draws the arguments that 1.2.0 added. Earlier versions draw nothing, so their seeds keep their calls. */
const later = (world: World, draw: () => object): object => (spansYears(world.driver) ? draw() : {})

const someDate = (world: World): object =>
  later(world, () => ({ dateMs: world.maybe(0.5, world.near(world.timeMs + DAY_MS * world.mostly(-40, -1, 0, 1))) }))

const someResult = (world: World, station: string, usualPpm: number) =>
  result(station, world.mostly(usualPpm + world.between(-15_000, 15_000), 0, world.between(-1_000_000, 1_000_000)), {
    product: world.mostly('diesel', ...PRODUCTS),
    method: world.pick(METHODS),
    uncertaintyPpm: world.mostly(world.between(4_000, 20_000), 1, 10_000, world.between(1, 1_000_000)),
    refuels: world.between(3, 300),
    vehicles: world.between(3, 30),
    ...later(world, () => ({
      recent: world.maybe(0.3, { deviationPpm: -world.below(120_000), uncertaintyPpm: world.between(4_000, 30_000) }),
    })),
    ...somePumps(world),
  })

const someListing = (world: World, id: string) => ({
  id,
  name: world.text(),
  address: world.maybe(0.5, 'Rua 1'),
  city: world.maybe(0.8, world.pick(PLACES)),
  area: world.maybe(0.5, world.pick(PLACES)),
  taxId: world.maybe(0.5, '00.000.000/0001-91'),
  closed: world.maybe(0.2, world.chance(0.5)),
  ...later(world, () => ({
    taxId: world.mostly('00.000.000/0001-91', '191', '22.222.222/0001-22', undefined),
    newOwner: world.maybe(0.2, world.chance(0.7)),
  })),
})

const someRegion = (world: World): string => world.idOf('fuel/registers', 'region')
const someStation = (world: World): string =>
  world.mostly(world.some<records.StationListing>('fuel/listings')?.station, undefined) ?? 'r0/nothing'
const someTime = (world: World): number =>
  world.mostly(world.timeMs, 0, world.near(monthStart(world.timeMs, world.between(1, 13))))

const listStations: Drafter = (world) => {
  const region = `r${world.below(2)}`
  const keeper = world.driver.get<records.StationRegister>(`fuel/registers/${region}`)?.organization
  return {
    from: keeper,
    args: { region, stations: world.several(1, 3, () => someListing(world, `s${world.below(4)}`)) },
  }
}

const reportSurvey: Drafter = (world) => {
  const begun = world.maybe(
    0.4,
    world.some<records.SurveyRecord>('fuel/surveys', ({ received, total }) => received < total),
  )
  const region = begun?.region ?? someRegion(world)
  const listed = () => world.some<records.StationListing>('fuel/listings', (it) => it.station.startsWith(`${region}/`))
  const stations = world.several(1, begun === undefined ? 3 : 1, listed).flatMap((it) => it?.station ?? [])
  if (stations.length === 0) return undefined
  const results = stations.map((station) => someResult(world, station, station.endsWith('0') ? 0 : -60_000))
  if (begun !== undefined) {
    const { organization, survey, from, to, calculation, total, received: offset } = begun
    return { from: organization, args: { survey, region, from, to, calculation, total, offset, results } }
  }
  const ago = world.mostly(world.below(3), -1, 11, 12)
  const more = {
    ...period(world.timeMs, world.mostly(world.between(3, 12), 2, 13), ago),
    total: results.length + world.mostly(0, 1, 2),
    ...later(world, () => ({ replace: world.maybe(0.3, world.chance(0.7)) })),
  }
  const { args } = report(world.driver, '', results, more)
  return { args: args as object, edgeMs: monthStart(world.timeMs, ago < 0 ? 1 : SURVEY_RULES.lifeMonths - ago) }
}

const withdrawResults: Drafter = (world) => {
  const evidence = world.some<records.StationEvidence>('fuel/station-evidence', ({ results }) => results.length > 0)
  if (evidence === undefined || evidence.results.length === 0) return undefined
  const { organization, untilMs } = world.pick(evidence.results)
  const stations = [evidence.listing.station, ...world.mostly([], [someStation(world)])]
  return { from: organization, args: { stations }, edgeMs: untilMs }
}

const inspectStation: Drafter = (world) => ({
  args: {
    station: someStation(world),
    passed: world.chance(0.5),
    note: world.maybe(0.5, world.text()),
    ...someDate(world),
    ...(withdrawsInspections(world.driver) && { pump: world.maybe(0.8, `${world.between(1, 3)}`) }),
  },
})

const withdrawInspection: Drafter = (world) => {
  const evidence = world.some<records.StationEvidence>('fuel/station-evidence', (it) => 'pumpInspections' in it)
  if (evidence?.pumpInspections === undefined) return undefined
  const { organization, pump, at } = world.pick(evidence.pumpInspections)
  const station = world.mostly(evidence.listing.station, someStation(world))
  const args = { station, pump, height: world.mostly(at.height, at.height - 1), reason: world.text() }
  return { from: world.mostly(organization, undefined), args }
}

const rankingOf = (world: World, region: string) => ({
  region,
  timeMs: someTime(world),
  limit: world.maybe(0.5, world.between(1, 3)),
  place: world.maybe(0.3, world.pick(PLACES)),
})

export const SURVEYS: Repertoire = {
  methods: {
    listStations: [2, listStations],
    reportSurvey: [6, reportSurvey],
    withdrawResults: [1, withdrawResults],
    inspectStation: [1, inspectStation],
    withdrawInspection: [1, withdrawInspection],
  },
  queries: {
    stationRanking: (world) => rankingOf(world, someRegion(world)),
    stationVerdict: (world) => ({ station: someStation(world), timeMs: someTime(world) }),
    listedStations: (world) => ({ region: someRegion(world), after: world.maybe(0.5, someStation(world)) }),
    survey(world) {
      const found = world.some<records.SurveyRecord>('fuel/surveys')
      return {
        organization: found?.organization ?? 'club',
        survey: world.mostly(found?.survey, undefined) ?? world.hash(),
      }
    },
  },
}

function someRules(world: World): object {
  const margin = (): number => world.mostly(world.between(2_000, 40_000), 2_000, 200_000)
  return {
    marginsPpm: { level: margin(), counter: margin(), odometer: margin() },
    leftOut: world.mostly(1, 2, 3, 16),
    odds: world.mostly(world.between(10, 200), 10, 1_000_000),
    lifeMonths: world.mostly(world.between(4, 14), 1, 240),
  }
}

/**
 * Lets fleets survey a region with fraud for some years, with inspections, withdrawals and votes on the rules. The other
 * generated calls span less than a day, so no result expires among them and no period begins after an inspection.
 */
export async function runSurveys(world: World, region: string, rounds: number): Promise<void> {
  const { driver } = world
  const errors = world.several(5, 8, (i) => (i % 2 === 0 ? 0 : -world.between(20_000, 90_000)))
  const stations = errors.map((_, i) => `${region}/s${i}`)
  const listed = errors.map((_, i) => ({ ...someListing(world, `s${i}`), name: 'Posto' }))
  await driver.must(call('fuel.listStations', 'watch', { region, stations: listed }))
  for (let round = 0; round < rounds; round++) {
    if (round % 4 === 3) await enactRules(driver, someRules(world))
    const reports = FLEETS.filter(() => world.chance(0.6)).map((from) => {
      const visited = world.several(2, 6, () => world.below(stations.length))
      const results = visited.map((i) => someResult(world, stations[i] as string, errors[i] as number))
      return report(driver, from, results, period(driver.timeMs, world.between(3, 6), world.below(3)))
    })
    await driver.block([
      ...reports,
      call('fuel.inspectStation', 'watch', {
        station: world.pick(stations),
        passed: world.chance(0.5),
        ...someDate(world),
      }),
      call('fuel.withdrawResults', world.pick(FLEETS), { stations: [world.pick(stations)] }),
    ])
    if (spansYears(driver)) {
      const updated = someListing(world, `s${world.below(stations.length)}`)
      await driver.block([call('fuel.listStations', 'watch', { region, stations: [updated] })])
    }
    await driver.ask('fuel.stationRanking', rankingOf(world, region))
    await driver.ask('fuel.stationVerdict', { station: world.pick(stations), timeMs: someTime(world) })
    driver.timeMs = monthStart(driver.timeMs, world.between(1, 4)) + world.mostly(9 * DAY_MS, -1, 0)
  }
}
