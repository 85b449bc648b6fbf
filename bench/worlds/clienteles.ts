import {
  heavyTailed,
  type InventedFleet,
  type InventedStation,
  normal,
  popularStation,
  uniform,
} from '../../src/apps/fuel/invented/statements.ts'
import type { Random } from '../../src/base/random.ts'
import { DAY_MS } from '../../src/base/units.ts'

/** A town whose stations differ in who refuels there, how much, when and from which level. Levels are shares of a tank. */

interface Clientele {
  /** Usual level on arrival, and its standard deviation. */
  readonly arrival: number
  readonly arrivalSpread: number
  /** Share of the refuels that fill the tank, and the usual size of the others. */
  readonly fillShare: number
  readonly partialSize: number
  /** From -1 to 1: how much the station is preferred in winter, at weekends, and by large vehicles. */
  readonly winter: number
  readonly weekends: number
  readonly large: number
}

export interface Town {
  readonly clienteles: ReadonlyMap<InventedStation, Clientele>
  /** Log slopes of the curve that all sensors share, from the bottom of the tank to the top. */
  readonly curve: readonly number[]
}

const SEGMENTS = 6
const SLOPE_SPREAD = 0.15
const STATIONS_OF_VEHICLE = 8
const USUAL_SHARE = 0.3
/** A vehicle uses at least this share of its tank between two refuels, and buys at least as much. */
const STEP_MIN = 0.12
/** Share of the partial fills with a round volume. The others look like full tanks to counters and odometers. */
const ROUND_SHARE = 0.8
/**
 * Consumption that each method misses: a relative share in winter and at weekends, plus a fixed share of the tank per
 * refuel.
 */
const UNSEEN = {
  counter: { winter: 0.03, weekends: 0, fixed: 0.01 },
  odometer: { winter: 0.07, weekends: 0.04, fixed: 0.03 },
} as const
const TITLES = { level: 'Level before,Level after', counter: 'Total fuel used', odometer: 'Odometer' } as const

const between = (random: Random, low: number, high: number): number => low + (high - low) * uniform(random)
const clamp = (value: number, low: number, high: number): number => Math.max(low, Math.min(high, value))

export function inventTown(random: Random, stations: readonly InventedStation[], fillShareMin: number): Town {
  const clienteleOf = (): Clientele => ({
    // One station in five is a cheap one, where drivers top up.
    arrival: random.chance(0.2) ? between(random, 0.45, 0.7) : between(random, 0.05, 0.4),
    arrivalSpread: between(random, 0.04, 0.12),
    fillShare: between(random, fillShareMin, 1),
    partialSize: between(random, 0.2, 0.55),
    winter: between(random, -1, 1),
    weekends: between(random, -1, 1),
    large: between(random, -1, 1),
  })
  return {
    clienteles: new Map(stations.map((it) => [it, clienteleOf()])),
    curve: Array.from({ length: SEGMENTS }, () => SLOPE_SPREAD * normal(random)),
  }
}

/** Returns a sensor that is linear in segments, and blind to up to 10 % of the tank at the bottom and 12 % at the top. */
function sensorOf(random: Random, { curve }: Town): (level: number) => number {
  const slopes = curve.map((it) => Math.exp(it + SLOPE_SPREAD * normal(random)))
  const total = slopes.reduce((sum, it) => sum + it)
  const [bottom, top] = [between(random, 0, 0.1), between(random, 0.88, 0.98)]
  const [empty, full] = [random.chance(0.5) ? 0 : between(random, 0, 8), between(random, 90, 100)]
  return (level) => {
    const position = (SEGMENTS * (level - bottom)) / (top - bottom)
    const share = slopes.reduce((sum, slope, i) => sum + slope * clamp(position - i, 0, 1), 0) / total
    return empty + (full - empty) * share
  }
}

/** Returns a fleet's statement, tracking each tank's level from one refuel to the next. */
export function townStatement(random: Random, town: Town, fleet: InventedFleet): string {
  const lines = [`Vehicle,Date,Station ID,Station,Product,Litres,${TITLES[fleet.method]}`]
  for (let vehicle = 0; vehicle < fleet.vehicles; vehicle++) lines.push(...vehicleLines(random, town, fleet, vehicle))
  return lines.join('\n')
}

function* vehicleLines(random: Random, town: Town, fleet: InventedFleet, vehicle: number): Generator<string> {
  const stations = [...town.clienteles.keys()]
  const clienteleAt = (station: InventedStation): Clientele => town.clienteles.get(station) as Clientele
  const largeness = between(random, -1, 1)
  const tank = 90 * 2 ** largeness
  const habits = new Map<InventedStation, number>()
  while (habits.size < Math.min(STATIONS_OF_VEHICLE, stations.length)) {
    const station = popularStation(random, stations)
    if (random.chance((1 + largeness * clienteleAt(station).large) / 2)) habits.set(station, normal(random))
  }
  const own = [...habits.keys()]
  const sensor = sensorOf(random, town)
  let [level, used] = [1, 1_000]
  for (let i = 0; i < fleet.refuels; i++) {
    const timeMs = fleet.fromMs + ((i + 0.9 * uniform(random)) * (fleet.untilMs - fleet.fromMs)) / fleet.refuels
    const winter = Math.cos((2 * Math.PI * (timeMs - fleet.fromMs)) / (365 * DAY_MS))
    const weekend = new Date(timeMs).getUTCDay() % 6 === 0 ? 1 : -1
    const suits = (it: Clientele): boolean =>
      random.chance(((1 + winter * it.winter) * (1 + weekend * it.weekends)) / 4)
    let station: InventedStation
    do station = random.chance(USUAL_SHARE) ? (own[0] as InventedStation) : random.pick(own)
    while (!suits(clienteleAt(station)))
    const { arrival, arrivalSpread, fillShare, partialSize } = clienteleAt(station)
    const before = clamp(arrival + arrivalSpread * normal(random), 0.01, level - STEP_MIN)
    const kept = 1 - fleet.shortage(station, timeMs, vehicle)
    const asked = tank * Math.max(STEP_MIN, partialSize * Math.exp(0.25 * normal(random)))
    const partial = random.chance(ROUND_SHARE) ? 5 * Math.ceil(asked / 5) : asked
    // The nozzle does not always stop at the same level.
    const room = (tank * (1 + 0.005 * normal(random) - before)) / kept
    const billed = random.chance(fillShare) ? room : Math.min(room, partial)
    const after = before + (billed * kept) / tank
    const bias = Math.exp(station.bias + fleet.habit * (habits.get(station) ?? 0))
    let reading: string
    if (fleet.method === 'level') {
      // Scaled so that a half-tank refuel, measured by two readings, has the world's noise.
      const read = (it: number): string => sensor(it + (fleet.noise * heavyTailed(random)) / Math.sqrt(8)).toFixed(1)
      reading = `${read(before)},${read(before + (after - before) * bias)}`
    } else {
      const unseen = UNSEEN[fleet.method]
      const error = fleet.noise * heavyTailed(random) - unseen.winter * winter - (unseen.weekends * weekend) / 2
      used += tank * (level - before - unseen.fixed) * bias * Math.exp(error)
      reading = fleet.method === 'counter' ? used.toFixed(1) : (9 * used).toFixed(0)
    }
    level = after
    const time = new Date(timeMs).toISOString().slice(0, 19)
    yield `${fleet.name}-${vehicle},${time},${station.id},${station.name},Diesel,${billed.toFixed(2)},${reading}`
  }
}
