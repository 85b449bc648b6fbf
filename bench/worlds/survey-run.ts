import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type InventedFleet,
  type InventedStation,
  inventStations,
  statementLines,
} from '../../src/apps/fuel/invented/statements.ts'
import { placeKey } from '../../src/apps/fuel/readers/places.ts'
import type { Refuel } from '../../src/apps/fuel/readers/refuel.ts'
import { readStatement } from '../../src/apps/fuel/readers/statement.ts'
import { chunks } from '../../src/apps/fuel/surveys/listings.ts'
import type { Period } from '../../src/apps/fuel/surveys/period.ts'
import { type ResultOptions, resultsOf } from '../../src/apps/fuel/surveys/results.ts'
import { CURRENT_CALCULATION, surveyRefuels } from '../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../src/base/random.ts'
import { LISTED_STATIONS_MAX, REPORTED_RESULTS_MAX } from '../../src/contracts/fuel/model.ts'
import {
  BUILT_IN_CONTRACTS,
  judgePumps,
  judgeStation,
  type ReportedResult,
  type StationEvidence,
} from '../../src/contracts/index.ts'
import { inventTown, type Town, townStatement } from './clienteles.ts'
import { depotFiles } from './depots.ts'
import { MemoryLedger, resultOf } from './memory-ledger.ts'
import type { SurveyOutcome, SurveyWorld } from './survey-worlds.ts'

/** One year in one city: the statements of its fleets, their surveys, and the verdicts of the contract. */

export const REGION = 'city'
export const YEAR = 2026
const REFUELS = 40
const SHORT_SHARE = 0.05

const isTenth = ({ id }: InventedStation): boolean => Number(id) % 10 === 0

export function cityLedger(version: string, stations: readonly InventedStation[], fleets: number): MemoryLedger {
  const organizations = Array.from({ length: fleets }, (_, i) => [`fleet-${i}`, ['enroller']] as const)
  const ledger = new MemoryLedger(BUILT_IN_CONTRACTS, version, [['authority', ['surveillance']], ...organizations])
  for (const some of chunks(stations, LISTED_STATIONS_MAX)) {
    const listed = some.map(({ id, name }) => ({ id, name, taxId: `1${id}` }))
    ledger.block([ledger.call('authority', 'listStations', { region: REGION, stations: listed })])
  }
  return ledger
}

/**
 * Counts the stations where a fleet refuelled at least 30 times, and how many of them its own survey flags as leads.
 */
export async function runOwnSurveys(world: SurveyWorld, seed: number) {
  const random = new Random(seed)
  const stations = inventStations(random, world.stations, world.bias)
  const short = new Set(stations.filter(() => random.chance(SHORT_SHARE)))
  const shortIds = new Set([...short].map(({ id }) => id))
  const counts = { short: 0, shortLeads: 0, honest: 0, honestLeads: 0 }
  for (const refuels of await statementsOf(world, random, stations, short)) {
    const { results } = surveyRefuels(refuels, { from: `${YEAR}-01`, to: `${YEAR}-12` }, { withContrasts: true })
    const leads = new Set(results.filter(({ verdict }) => verdict === 'lead').map(({ place }) => place.id))
    for (const [id = '', some] of Map.groupBy(refuels, ({ place }) => place?.id)) {
      if (some.length < 30) continue
      const kind = shortIds.has(id) ? 'short' : 'honest'
      counts[kind] += 1
      if (leads.has(id)) counts[`${kind}Leads`] += 1
    }
  }
  return counts
}

export async function runSurveyWorld(world: SurveyWorld, seed: number, monthly: boolean): Promise<SurveyOutcome> {
  return judgeCity(world, await inventCity(world, seed), monthly)
}

interface City {
  readonly stations: readonly InventedStation[]
  readonly short: ReadonlySet<InventedStation>
  readonly fleets: readonly (readonly Refuel[])[]
}

async function inventCity(world: SurveyWorld, seed: number): Promise<City> {
  const random = new Random(seed)
  const stations = inventStations(random, world.stations, world.bias)
  const short = new Set(stations.filter(() => random.chance(SHORT_SHARE) && world.shortage > 0))
  return { stations, short, fleets: await statementsOf(world, random, stations, short) }
}

function judgeCity(world: SurveyWorld, city: City, monthly: boolean): SurveyOutcome {
  const { stations, short, fleets } = city
  const ledger = cityLedger('1.2.0', stations, fleets.length)
  const ever = {
    suspect: new Set<InventedStation>(),
    lead: new Set<InventedStation>(),
    inconclusive: new Set<InventedStation>(),
  }
  for (let months = monthly ? 3 : 12; months <= 12; months++) {
    const period = { from: `${YEAR}-01`, to: `${YEAR}-${String(months).padStart(2, '0')}` }
    ledger.timeMs = Date.UTC(YEAR, months, 2)
    for (const [i, refuels] of fleets.entries()) {
      report(
        ledger,
        `fleet-${i}`,
        period,
        i < (world.liars ?? 0) ? lies(stations, short, i) : reportedOf(refuels, period, { since: [] }),
      )
    }
    for (const station of stations) ever[verdictOn(ledger, station, world.leftOut)].add(station)
  }
  const accused = new Set([...ever.lead, ...ever.suspect])
  const marked = world.method === 'odometer' ? accused : ever.suspect
  const covered = coveredOf(fleets, stations)
  const honest = stations.filter((it) => !short.has(it))
  const count = (some: readonly InventedStation[], ...sets: readonly ReadonlySet<InventedStation>[]): number =>
    some.filter((it) => sets.every((set) => set.has(it))).length
  return {
    covered: covered.length,
    coveredShort: count(covered, short),
    coveredFound: count(covered, short, marked),
    coveredLeads: count(covered, ever.lead),
    coveredShortAccused: count(covered, short, accused),
    coveredHonestAccused: count(covered, new Set(honest), accused),
    honest: honest.length,
    marked: marked.size,
    honestMarked: count(honest, marked),
    honestLeads: count(honest, ever.lead),
    suspects: ever.suspect.size,
  }
}

async function statementsOf(
  world: SurveyWorld,
  random: Random,
  stations: readonly InventedStation[],
  short: ReadonlySet<InventedStation>,
) {
  const isCheated = (timeMs: number): boolean => {
    if (world.cheats === 'weekends') return new Date(timeMs).getUTCDay() % 6 === 0
    return world.cheats === undefined || random.chance(1 / 4)
  }
  const town = world.fillShareMin === undefined ? undefined : inventTown(random, stations, world.fillShareMin)
  const fleets: (readonly Refuel[])[] = []
  for (let i = 0; i < world.fleets; i++) {
    const shortage: InventedFleet['shortage'] = (station, timeMs, vehicle) => {
      const isOvercharged = world.driversCheat === true && i === 0 && vehicle % 2 === 0 && isTenth(station)
      return (short.has(station) && isCheated(timeMs) ? world.shortage : 0) + (isOvercharged ? 1 - 1 / 1.15 : 0)
    }
    const year = { refuels: REFUELS, fromMs: Date.UTC(YEAR, 0), untilMs: Date.UTC(YEAR + 1, 0) }
    const fleet = { ...world, ...year, name: `F${i}`, habit: world.bias, shortage }
    fleets.push(await statementOf(random, stations, fleet, town))
  }
  return fleets
}

/** Generates a fleet's statement, and parses it with the production reader. */
export async function statementOf(
  random: Random,
  stations: readonly InventedStation[],
  fleet: InventedFleet & Pick<SurveyWorld, 'hasDepot'>,
  town?: Town,
): Promise<readonly Refuel[]> {
  if (fleet.hasDepot) return readTexts(depotFiles(random, stations, fleet))
  return readTexts([town ? townStatement(random, town, fleet) : [...statementLines(random, stations, fleet)].join('')])
}

/** Reads CSV strings as the files of one statement. */
export async function readTexts(texts: readonly string[]): Promise<readonly Refuel[]> {
  const folder = mkdtempSync(join(tmpdir(), 'etalon-worlds-'))
  try {
    const files = new Map(texts.map((text, i) => [join(folder, `${i}.csv`), text]))
    for (const [path, text] of files) writeFileSync(path, text)
    return (await readStatement([...files.keys()])).refuels
  } finally {
    rmSync(folder, { recursive: true })
  }
}

export function reportedOf(
  refuels: readonly Refuel[],
  period: Period,
  options: Partial<Pick<ResultOptions, 'since' | 'calculation' | 'withPumps'>> = {},
): readonly ReportedResult[] {
  const places = [...new Set(refuels.flatMap(({ place }) => place ?? []))]
  const matches = places.map((place) => [placeKey(place), `${REGION}/${place.id}`] as const)
  return resultsOf(refuels, { ...period, calculation: CURRENT_CALCULATION, matches, ...options }).results
}

/**
 * A liar claims the best method and the smallest uncertainty. Liars use different vehicle counts, because identical
 * results count once.
 */
const lies = (
  stations: readonly InventedStation[],
  short: ReadonlySet<InventedStation>,
  liar: number,
): ReportedResult[] =>
  stations
    .filter((station) => short.has(station) || isTenth(station))
    .map((station) => ({
      station: `${REGION}/${station.id}`,
      product: 'diesel',
      method: 'level',
      deviationPpm: short.has(station) ? 20_000 : -100_000,
      uncertaintyPpm: 1,
      refuels: 500,
      vehicles: 100 + liar,
    }))

export function report(ledger: MemoryLedger, fleet: string, period: Period, all: readonly ReportedResult[]): void {
  const survey = ledger.serial.toString(16).padStart(64, '0')
  const head = { survey, region: REGION, ...period, calculation: 1, total: all.length }
  const parts = chunks(all, REPORTED_RESULTS_MAX).map((results, i) => ({
    ...head,
    offset: i * REPORTED_RESULTS_MAX,
    results,
  }))
  ledger.block(parts.map((args) => ledger.call(fleet, 'reportSurvey', args, true)))
}

export function verdictOn(ledger: MemoryLedger, { id }: InventedStation, leftOut?: number) {
  const stored = ledger.state.get(`fuel/station-evidence/${REGION}/${id}`)
  if (stored === undefined) return 'inconclusive'
  const evidence = resultOf<StationEvidence>(stored)
  const rules = { ...evidence.rules, leftOut: leftOut ?? evidence.rules.leftOut }
  return judgeStation({ ...evidence, rules }, ledger.timeMs)?.stationVerdict ?? 'inconclusive'
}

/** Returns whether the station or one of its pumps is a suspect. */
export function isSuspect(ledger: MemoryLedger, station: InventedStation): boolean {
  const stored = ledger.state.get(`fuel/station-evidence/${REGION}/${station.id}`)
  const pumps = stored === undefined ? [] : judgePumps(resultOf<StationEvidence>(stored), ledger.timeMs)
  return [verdictOn(ledger, station), ...pumps.map(({ verdict }) => verdict)].includes('suspect')
}

function coveredOf(fleets: readonly (readonly Refuel[])[], stations: readonly InventedStation[]): InventedStation[] {
  const visits = fleets.map((refuels) => Map.groupBy(refuels, ({ place }) => place?.id))
  return stations.filter(({ id }) => {
    const counts = visits.flatMap((ofFleet) => ofFleet.get(id)?.length ?? [])
    return counts.length >= 3 && counts.reduce((sum, count) => sum + count) >= 100
  })
}
