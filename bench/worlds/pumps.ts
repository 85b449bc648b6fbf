import { isAccused, type StationResult } from '../../src/apps/fuel/surveys/station-result.ts'
import { surveyRefuels } from '../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../src/base/random.ts'
import { say } from '../../src/cli/output.ts'
import { type Club, clubPool, type Forecourt, inventForecourts, type Quirks } from './cars.ts'
import { cityLedger, isSuspect, readTexts, report, reportedOf, YEAR } from './survey-run.ts'

/** How well private cars find short stations and short pumps, and how often they accuse honest ones. */

const PERIOD = { from: `${YEAR}-01`, to: `${YEAR}-12` }
const FROM_MS = Date.UTC(YEAR, 0)
const STATIONS = 40
const MEMBERS = 300
const STATION_PERCENTS = [3, 5, 7, 10]
const PUMP_PERCENTS = [5, 7, 10, 20]
/** Honest stations and pumps that look short to a gauge. */
const ODD: Readonly<Record<string, Quirks>> = {
  1031: { fuller: 0.035 },
  1032: { tilt: 0.03 },
  '1033/1': { fuller: 0.035 },
  '1034/2': { tilt: 0.03 },
}
const TARGETS = { stations: { 5: 0.35, 10: 0.9 }, pumps: { 10: 0.75, 20: 0.95 }, honestShareMax: 0.005 } as const

/** Short stations have the first ids. The first pump of each following station is short. */
const stationId = (index: number): string => String(1_001 + index)
const pumpStationId = (index: number): string => stationId(STATION_PERCENTS.length + index)
const SHORT: Readonly<Record<string, Quirks>> = Object.fromEntries([
  ...STATION_PERCENTS.map((percent, i) => [stationId(i), { shortage: percent / 100 }]),
  ...PUMP_PERCENTS.map((percent, i) => [`${pumpStationId(i)}/1`, { shortage: percent / 100 }]),
])

const isHonest = ({ pumps }: Forecourt): boolean => pumps.every(({ shortage }) => shortage === 0)
const isLead = (it: Pick<StationResult, 'verdict'> | undefined): number => Number(it?.verdict === 'lead')
const firstPump = (it: StationResult | undefined) => it?.pumps?.find(({ pump }) => pump === '1')

async function surveyOf(random: Random, town: readonly Forecourt[], club: Omit<Club, 'fromMs'>) {
  const refuels = await readTexts([clubPool(random, town, { ...club, fromMs: FROM_MS })])
  return new Map(surveyRefuels(refuels, PERIOD).results.map((it) => [it.place.id, it]))
}

/** Counts the leads by shortage in percent, and the honest stations that are accused for themselves or a pump. */
async function detection(seeds: readonly number[], club: Omit<Club, 'fromMs'>) {
  const stations: Record<number, number> = {}
  const pumps: Record<number, number> = {}
  const honest = { stations: 0, accused: 0 }
  for (const seed of seeds) {
    const random = new Random(seed)
    const town = inventForecourts(random, STATIONS, { ...ODD, ...SHORT })
    const results = await surveyOf(random, town, club)
    for (const [i, percent] of STATION_PERCENTS.entries()) {
      stations[percent] = (stations[percent] ?? 0) + isLead(results.get(stationId(i)))
    }
    for (const [i, percent] of PUMP_PERCENTS.entries()) {
      pumps[percent] = (pumps[percent] ?? 0) + isLead(firstPump(results.get(pumpStationId(i))))
    }
    const judged = town.filter(isHonest).flatMap(({ id }) => results.get(id) ?? [])
    honest.stations += judged.length
    honest.accused += judged.filter(isAccused).length
  }
  return { towns: seeds.length, stations, pumps, honest }
}

/** Counts the towns in which colluding members get a pump or its station accused. The pump fills tanks fuller. */
async function framing(seeds: readonly number[], count: number) {
  const counts = { towns: seeds.length, pumps: 0, stations: 0 }
  for (const seed of seeds) {
    const random = new Random(seed)
    const town = inventForecourts(random, STATIONS, ODD)
    const station = town.find(({ id }) => ODD[`${id}/1`]) as Forecourt
    const results = await surveyOf(random, town, { members: MEMBERS, liars: { count, station, pump: '1' } })
    counts.pumps += isLead(firstPump(results.get(station.id)))
    counts.stations += isLead(results.get(station.id))
  }
  return counts
}

/** Three clubs of one town report to the ledger. Their routes and forecourts are the same, and so are those errors. */
async function suspects(seeds: readonly number[]) {
  const counts = { towns: seeds.length, clubs: 3, short: 0, shortSuspects: 0, honest: 0, honestSuspects: 0 }
  for (const seed of seeds) {
    const random = new Random(seed)
    const town = inventForecourts(random, STATIONS, { ...ODD, ...SHORT })
    const ledger = cityLedger('1.3.0', town, counts.clubs)
    ledger.timeMs = Date.UTC(YEAR + 1, 0, 2)
    for (let i = 0; i < counts.clubs; i++) {
      const refuels = await readTexts([clubPool(random, town, { members: MEMBERS, fromMs: FROM_MS })])
      report(ledger, `fleet-${i}`, PERIOD, reportedOf(refuels, PERIOD, { withPumps: true }))
    }
    for (const station of town) {
      const kind = isHonest(station) ? 'honest' : 'short'
      counts[kind] += 1
      if (isSuspect(ledger, station)) counts[`${kind}Suspects`] += 1
    }
  }
  return counts
}

export async function runPumps(firstSeed: number, count: number) {
  const seeds = Array.from({ length: count }, (_, i) => firstSeed + i)
  const half = seeds.slice(0, Math.ceil(count / 2))
  const told = <T>(name: string, counts: T): T => {
    say(`${name}: ${JSON.stringify(counts)}`)
    return counts
  }
  const clubs = {
    large: told('300 members', await detection(seeds, { members: MEMBERS })),
    small: told('150 members', await detection(half, { members: MEMBERS / 2 })),
    withoutOdometers: told('no odometers', await detection(half, { members: MEMBERS, withoutOdometers: true })),
  }
  const liars: Record<number, Awaited<ReturnType<typeof framing>>> = {}
  for (const it of [1, 3, 8]) liars[it] = told(`${it} liars`, await framing(half, it))
  const ledger = told('ledger', await suspects(half))
  const { honest } = clubs.large
  const finds = (kind: 'stations' | 'pumps'): boolean =>
    Object.entries(TARGETS[kind]).every(
      ([percent, share]) => (clubs.large[kind][Number(percent)] ?? 0) >= share * count,
    )
  const isFair = honest.accused <= TARGETS.honestShareMax * honest.stations && ledger.honestSuspects === 0
  return { clubs, liars, ledger, isMet: finds('stations') && finds('pumps') && isFair }
}
