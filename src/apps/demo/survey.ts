import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Random } from '../../base/random.ts'
import { monthNumber, monthStartMs } from '../../contracts/fuel/model.ts'
import {
  defaultPathOf,
  type InventedFleet,
  type InventedStation,
  inventStations,
  keepReport,
  listStations,
  type PumpPicker,
  planImport,
  prepareReport,
  readRegister,
  registerText,
  statementLines,
  submitReport,
  writeDriver,
} from '../fuel/index.ts'
import type { Scene } from './stage.ts'

export const DEMO_REGION = 'exampleton'
/** File names. The register is in the network's folder, and each statement in its organization's folder. */
export const DEMO_REGISTER = 'stations.csv'
export const DEMO_STATEMENT = 'statement.csv'
/** Name of the folder that has a subfolder for each member of an automobile club. */
export const DEMO_CLUB = 'club-members'

const STATIONS = 24
/** The station that under-delivers, and by how much. */
const SHORT_STATION = { id: '1004', shortage: 0.1 }
/** The pump that under-delivers at an otherwise honest station. */
export const SHORT_PUMP = { station: '1001', pump: 3, shortage: 0.1 } as const
/** The busiest stations have `PUMPS` numbered pumps each. The others' receipts show no pump number. */
const NUMBERED_STATIONS = ['1001', '1002', '1003']
export const PUMPS = 4
const MONTHS = 6

/** Returns the shortage of a refuel in a town where `shortStation` and `SHORT_PUMP` under-deliver. */
function shortageAt({ id }: InventedStation, pump: number | undefined, shortStation: typeof SHORT_STATION): number {
  if (id === SHORT_PUMP.station && pump === SHORT_PUMP.pump) return SHORT_PUMP.shortage
  return id === shortStation.id ? shortStation.shortage : 0
}

/** Returns a function that picks pumps. It has its own random generator, so it does not affect the other values. */
function pumpPicker(): PumpPicker {
  const random = new Random(2)
  return ({ id }) => (NUMBERED_STATIONS.includes(id) ? 1 + random.below(PUMPS) : undefined)
}

/** The demo organizations that run a fleet, with the measuring method and noise of their fuel statements. */
const FLEETS: readonly Pick<InventedFleet, 'name' | 'method' | 'noise' | 'habit'>[] = [
  { name: 'maker', method: 'level', noise: 0.04, habit: 0.004 },
  { name: 'notified', method: 'counter', noise: 0.07, habit: 0.004 },
  { name: 'nmi', method: 'odometer', noise: 0.12, habit: 0.02 },
]

const CLUB_MEMBERS = 80
/** This station under-delivers only gasoline, which none of the fleets buys. */
const SHORT_GASOLINE_STATION = { id: '1009', shortage: 0.13 }

function writeClub(
  folder: string,
  stations: readonly InventedStation[],
  period: Pick<InventedFleet, 'fromMs' | 'untilMs'>,
): void {
  // Use a separate random generator. This step is skipped when the scene is replayed, so using the scene's generator
  // would change all later values.
  const random = new Random(1)
  const pump = pumpPicker()
  for (let i = 1; i <= CLUB_MEMBERS; i++) {
    writeDriver(join(folder, `driver-${String(i).padStart(2, '0')}`), random, stations, {
      ...period,
      product: 'gasoline',
      refuels: 4 * MONTHS,
      loggedShare: i % 5 === 2 ? 0 : 0.8,
      route: () => 0,
      pump,
      shortage: (station, number) => shortageAt(station, number, SHORT_GASOLINE_STATION),
    })
  }
}

const silent = (): void => undefined

/**
 * The demo scene for surveys. An authority registers a town's stations, and three fleets detect a station and a
 * single pump that under-deliver. A club's data reveals a second such station.
 */
export const surveyScene: Scene = {
  name: 'surveys',
  mark: `fuel/registers/${DEMO_REGION}`,
  async play({ random, folder, clientOf, step }) {
    const settings = await clientOf('nmi').query('fuel', 'parameters', {})
    if (!('surveys' in settings))
      throw new Error('there is no survey, because the network runs fuel 1.0.0; --fresh starts over')
    const month = await step('month', () => monthNumber(new Date().toISOString()))
    const period = { fromMs: monthStartMs(month - MONTHS), untilMs: monthStartMs(month) }
    const stations = inventStations(random, STATIONS, 0.004)
    await step('register', async () => {
      const path = join(folder, DEMO_REGISTER)
      writeFileSync(path, registerText(stations, true))
      const { added } = planImport((await readRegister(path)).entries, [])
      await listStations(clientOf('utility'), DEMO_REGION, added, silent)
    })
    const shortage: InventedFleet['shortage'] = (station, _timeMs, _vehicle, pump) =>
      shortageAt(station, pump, SHORT_STATION)
    const common = { ...period, vehicles: 40, refuels: 24, shortage, pump: pumpPicker() }
    for (const fleet of FLEETS) {
      const lines = [...statementLines(random, stations, { ...fleet, ...common })]
      await step(fleet.name, async () => {
        const at = (file: string): string => join(folder, fleet.name, file)
        writeFileSync(at(DEMO_STATEMENT), lines.join(''))
        const client = clientOf(fleet.name)
        const options = { organization: fleet.name, region: DEMO_REGION, matches: at('fuel-matches.csv') }
        const prepared = await prepareReport(client, [at(DEMO_STATEMENT)], options)
        await submitReport(client, keepReport(at(defaultPathOf(prepared.report)), prepared.report), prepared, silent)
      })
    }
    await step('club', () => writeClub(join(folder, DEMO_CLUB), stations, period))
  },
}
