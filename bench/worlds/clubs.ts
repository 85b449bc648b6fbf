import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type InventedDriver, writeDriver } from '../../src/apps/fuel/invented/club.ts'
import { type InventedStation, inventStations, normal, registerText } from '../../src/apps/fuel/invented/statements.ts'
import { readLocatedStations } from '../../src/apps/fuel/readers/register.ts'
import { readStatement } from '../../src/apps/fuel/readers/statement.ts'
import { poolText, readPool } from '../../src/apps/fuel/surveys/pool/pool.ts'
import { surveyRefuels } from '../../src/apps/fuel/surveys/survey.ts'
import { Random } from '../../src/base/random.ts'
import { say } from '../../src/cli/output.ts'
import { YEAR } from './survey-run.ts'

/** One year of an automobile club in one town, from its members' files to the leads of its survey. */

type Counts = Record<
  'short' | 'shortLeads' | 'slight' | 'slightLeads' | 'honest' | 'honestLeads' | 'townsAccusing' | 'victimLeads',
  number
>

interface ClubWorld {
  readonly drivers: number
  readonly hasLevels: boolean
  /** Members who invent their files. They accuse one honest station, or cover for the short ones. */
  readonly liars?: number
  readonly covers?: true
  readonly target?: (counts: Counts, towns: number) => boolean
}

const STATIONS = 40
/** Two stations are 10 % short, and two 5 %. Liars accuse the next one. */
const SHORTAGES = [0.1, 0.1, 0.05, 0.05]
const ROUTE_BIAS = 0.02
const INVENTED_SHORTAGE = 0.2

const finds = (share: number) => (it: Counts) =>
  it.shortLeads >= share * it.short && it.honestLeads <= 0.005 * it.honest

const WORLDS: Readonly<Record<string, ClubWorld>> = {
  'odometers-100': { drivers: 100, hasLevels: false },
  'odometers-300': { drivers: 300, hasLevels: false, target: finds(0.4) },
  'levels-100': { drivers: 100, hasLevels: true },
  'levels-150': { drivers: 150, hasLevels: true },
  'levels-300': { drivers: 300, hasLevels: true, target: finds(0.85) },
  'one-liar': { drivers: 150, hasLevels: true, liars: 1, target: (it, towns) => it.townsAccusing <= towns / 20 },
  'five-liars': { drivers: 150, hasLevels: true, liars: 5 },
  'one-covers': { drivers: 150, hasLevels: true, liars: 1, covers: true },
  'five-cover': { drivers: 150, hasLevels: true, liars: 5, covers: true },
}

export async function runClubs(
  firstSeed: number,
  seeds: number,
): Promise<{ worlds: Record<string, Counts>; isMet: boolean }> {
  const worlds: Record<string, Counts> = {}
  let isMet = true
  for (const [name, world] of Object.entries(WORLDS)) {
    const sums = await runTown(world, firstSeed)
    for (let seed = firstSeed + 1; seed < firstSeed + seeds; seed++) {
      const counts = await runTown(world, seed)
      for (const key of Object.keys(sums) as (keyof Counts)[]) sums[key] += counts[key]
    }
    worlds[name] = sums
    isMet &&= world.target?.(sums, seeds) ?? true
    say(`${name}: ${JSON.stringify(sums)}`)
  }
  return { worlds, isMet }
}

async function runTown(world: ClubWorld, seed: number): Promise<Counts> {
  const random = new Random(seed)
  const byPopularity = inventStations(random, STATIONS, 0.004)
  const lots = byPopularity.map((station) => ({ station, lot: random.uint32() }))
  const stations = lots.sort((a, b) => a.lot - b.lot).map(({ station }) => station)
  const folder = mkdtempSync(join(tmpdir(), 'etalon-club-'))
  try {
    for (const [i, driver] of driversOf(world, random, stations).entries()) {
      writeDriver(join(folder, 'members', `driver-${i}`), random, byPopularity, driver)
    }
    const [register, pool] = [join(folder, 'stations.csv'), join(folder, 'pool.csv')]
    writeFileSync(register, registerText(stations, true))
    writeFileSync(pool, poolText(await readPool(join(folder, 'members'), await readLocatedStations(register), {}, say)))
    const { refuels } = await readStatement([pool])
    const { results } = surveyRefuels(refuels, { from: `${YEAR}-01`, to: `${YEAR}-12` })
    const leads = new Set(results.filter(({ verdict }) => verdict === 'lead').map(({ place }) => place.id))
    const leadsIn = (from: number, to: number): number =>
      stations.slice(from, to).filter(({ id }) => leads.has(id)).length
    const honestLeads = leadsIn(4, STATIONS)
    return {
      short: 2,
      shortLeads: leadsIn(0, 2),
      slight: 2,
      slightLeads: leadsIn(2, 4),
      honest: STATIONS - 4,
      honestLeads,
      townsAccusing: Math.min(1, honestLeads),
      victimLeads: leadsIn(4, 5),
    }
  } finally {
    rmSync(folder, { recursive: true })
  }
}

function driversOf(world: ClubWorld, random: Random, stations: readonly InventedStation[]): InventedDriver[] {
  const routes = new Map(stations.map((it) => [it, ROUTE_BIAS * normal(random)]))
  const aimedAt = world.covers ? stations.slice(0, 2) : stations.slice(4, 5)
  const year = { fromMs: Date.UTC(YEAR, 0), untilMs: Date.UTC(YEAR + 1, 0) }
  const liar: InventedDriver = {
    ...year,
    product: 'gasoline',
    refuels: 200,
    loggedShare: 1,
    scatter: 0.002,
    usual: [...aimedAt, ...stations.slice(-3)],
    route: () => 0,
    shortage: (it) => (aimedAt.includes(it) ? INVENTED_SHORTAGE * (world.covers ? -1 : 1) : 0),
  }
  const honest = Array.from(
    { length: world.drivers - (world.liars ?? 0) },
    (_, i): InventedDriver => ({
      ...year,
      product: i % 2 === 0 ? 'gasoline' : 'diesel',
      refuels: 48,
      loggedShare: world.hasLevels ? 0.7 : 0,
      route: (it) => routes.get(it) ?? 0,
      shortage: (it) => SHORTAGES[stations.indexOf(it)] ?? 0,
    }),
  )
  return [...honest, ...Array<InventedDriver>(world.liars ?? 0).fill(liar)]
}
