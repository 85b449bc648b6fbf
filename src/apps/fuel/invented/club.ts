import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '../../../base/random.ts'
import { type InventedStation, normal, type PumpPicker, popularStation, positionOf, uniform } from './statements.ts'

/** Simulates private drivers and the files that they submit: a Fuelio export and a Torque log. */

export interface InventedDriver {
  readonly product: 'gasoline' | 'diesel'
  /** Number of refuels, spread between `fromMs` and `untilMs`. */
  readonly refuels: number
  readonly fromMs: number
  readonly untilMs: number
  /** Share of the refuels that an OBD log covers. */
  readonly loggedShare: number
  /** Returns the share of a billed volume that does not reach the tank. */
  readonly shortage: (station: InventedStation, pump?: number) => number
  /** The driver writes the pump into the refuel's note. */
  readonly pump?: PumpPicker
  /**
   * Returns how the route to a station affects fuel economy: the natural logarithm of the km per litre on that route
   * divided by the car's usual km per litre.
   */
  readonly route: (station: InventedStation) => number
  /**
   * If set, it replaces the `noise` of both the odometer and the fuel level readings, and removes the driver's constant
   * error at each station (`habit`).
   */
  readonly scatter?: number
  /** The driver's usual stations. By default, one to three are chosen at random. */
  readonly usual?: readonly InventedStation[]
}

const USUAL_SHARE = 0.85
const LOCATED_SHARE = 0.85
const PARTIAL_SHARE = 0.06
/**
 * Standard deviations of the error of one refuel (`noise`), and of a driver's constant error at a station (`habit`).
 */
const ODOMETER = { noise: 0.069, habit: 0.02 } as const
const LEVEL = { noise: 0.05, habit: 0.004 } as const
/** Standard deviation of a GPS position, about 10 m. */
const GPS_DEGREES = 0.000_1
const TANK_LITRES = 60
const SAMPLES_OF_SIDE = 5

const FUELIO_HEAD = `"## Vehicle"
"Name","DistUnit","FuelUnit"
"My car","0","0"
"## Log"
"Data","Odo (km)","Fuel (litres)","Full","latitude (optional)","longitude (optional)","Missed","FuelType","Notes (optional)"
`
const TORQUE_HEAD = 'Device Time,Fuel Level (From Engine ECU)(%)\n'

const stamp = (timeMs: number): string => new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ')

export function writeDriver(
  folder: string,
  random: Random,
  stations: readonly InventedStation[],
  driver: InventedDriver,
): void {
  const usual = driver.usual ?? Array.from({ length: 1 + random.below(3) }, () => popularStation(random, stations))
  const habits = new Map(stations.map((it) => [it, driver.scatter === undefined ? normal(random) : 0]))
  const kmPerLitre = 14 * Math.exp(0.15 * normal(random))
  const stepMs = (driver.untilMs - driver.fromMs) / driver.refuels
  const [refuels, samples] = [[FUELIO_HEAD], [TORQUE_HEAD]]
  let odometer = 10_000 + random.below(90_000)
  let missingLitres = 0
  for (let i = 0; i < driver.refuels; i++) {
    const station = random.chance(USUAL_SHARE)
      ? (usual[random.below(usual.length)] as InventedStation)
      : popularStation(random, stations)
    const error = ({ noise, habit }: typeof LEVEL | typeof ODOMETER): number =>
      Math.exp(habit * (habits.get(station) ?? 0) + (driver.scatter ?? noise) * normal(random))
    const timeMs = driver.fromMs + (i + 0.1 + 0.6 * uniform(random)) * stepMs
    const room = 30 + 15 * uniform(random)
    odometer += (room - missingLitres) * kmPerLitre * Math.exp(driver.route(station)) * error(ODOMETER)
    missingLitres = random.chance(PARTIAL_SHARE) ? 0.4 * room : 0
    const delivered = room - missingLitres
    const pump = driver.pump?.(station)
    const billed = delivered / (1 - driver.shortage(station, pump))
    const position = random.chance(LOCATED_SHARE)
      ? positionOf(station).map((it) => (it + GPS_DEGREES * normal(random)).toFixed(5))
      : [0, 0]
    const cells = [
      stamp(timeMs).slice(0, 16),
      odometer.toFixed(0),
      billed.toFixed(2),
      Number(missingLitres === 0),
      ...position,
      0,
      driver.product === 'diesel' ? 201 : 110,
      pump === undefined ? '' : `pump ${pump}`,
    ]
    refuels.push(`${cells.map((it) => `"${it}"`).join()}\n`)
    if (!random.chance(driver.loggedShare)) continue
    const after = 96 - (100 * missingLitres) / TANK_LITRES
    const before = Math.max(1, after - (100 * delivered * Math.exp(station.bias) * error(LEVEL)) / TANK_LITRES)
    for (const [startMs, level] of [
      [timeMs - 240_000, before],
      [timeMs + 60_000, after],
    ] as const) {
      for (let k = 0; k < SAMPLES_OF_SIDE; k++) samples.push(`${stamp(startMs + k * 5_000)},${level.toFixed(1)}\n`)
    }
  }
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'vehicle-1-sync.csv'), refuels.join(''))
  if (samples.length > 1) writeFileSync(join(folder, 'trackLog.csv'), samples.join(''))
}
