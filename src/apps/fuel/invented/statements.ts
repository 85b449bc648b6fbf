import type { Random } from '../../../base/random.ts'
import type { SurveyMethod } from '../../../contracts/index.ts'

/**
 * Simulates fuel stations, and the statements of fleets that refuel there. Relative errors are fractions, such as 0.04.
 */

export interface InventedStation {
  readonly id: string
  readonly name: string
  readonly address: string
  readonly city: string
  /** The relative measurement error that all vehicles share at this station. */
  readonly bias: number
}

/** Picks the pump of a refuel. Returns `undefined` if the receipt shows no pump number. */
export type PumpPicker = (station: InventedStation) => number | undefined

export interface InventedFleet {
  /** Prefix of the fleet's number plates. */
  readonly name: string
  readonly vehicles: number
  /** Number of refuels per vehicle, spread between `fromMs` and `untilMs`. */
  readonly refuels: number
  readonly fromMs: number
  readonly untilMs: number
  readonly method: SurveyMethod
  /** Standard deviations of the error of one refuel, and of a vehicle's constant error at one station. */
  readonly noise: number
  readonly habit: number
  /** Returns the share of a billed volume that does not reach the tank. */
  readonly shortage: (station: InventedStation, timeMs: number, vehicle: number, pump?: number) => number
  /** Without it, the statement has no pump column. */
  readonly pump?: PumpPicker
  /** If set, level sensors saturate at about 90 %, and most drivers fill the tank at some stations. */
  readonly saturates?: boolean
}

export const uniform = (random: Random): number => (random.uint32() + 0.5) / 2 ** 32

/** Returns a value of the standard normal distribution (Box and Muller 1958). */
export const normal = (random: Random): number =>
  Math.sqrt(-2 * Math.log(uniform(random))) * Math.cos(2 * Math.PI * uniform(random))

/** Returns a value of Student's distribution with 4 degrees of freedom, scaled to a standard deviation of 1. */
export const heavyTailed = (random: Random): number =>
  normal(random) / Math.sqrt(-Math.log(uniform(random) * uniform(random)))

const STREETS = ['Harbour', 'Market', 'Bridge', 'Airport', 'Valley', 'Mill', 'Church', 'Canal', 'Forest', 'Castle']
const BRANDS = ['Comet', 'Falcon', 'Orbit']

/** Creates stations, the most popular first. @param bias the standard deviation of their biases */
export function inventStations(random: Random, count: number, bias: number): InventedStation[] {
  return Array.from({ length: count }, (_, i) => {
    const street = STREETS[i % STREETS.length]
    const name = `${BRANDS[i % BRANDS.length]} ${street}`
    return {
      id: String(1_001 + i),
      name,
      address: `${i + 1} ${street} Road`,
      city: 'Exampleton',
      bias: bias * normal(random),
    }
  })
}

/** Returns latitude and longitude. The stations form a grid in the Atlantic, about a kilometre apart. */
export const positionOf = ({ id }: InventedStation): number[] => [
  30 + (Number(id) % 10) / 100,
  -40 + Math.floor(Number(id) / 10) / 100,
]

export function registerText(stations: readonly InventedStation[], withPositions = false): string {
  const rows = stations.map((it) => [
    it.id,
    it.name,
    it.address,
    it.city,
    ...positionOf(it).map((degrees) => degrees.toFixed(5)),
  ])
  const table = [['id', 'name', 'address', 'city', 'latitude', 'longitude'], ...rows]
  return table.map((cells) => `${(withPositions ? cells : cells.slice(0, -2)).join()}\n`).join('')
}

const MEASURED_TITLES = { level: 'Level before,Level after', counter: 'Total fuel used', odometer: 'Odometer' } as const
const STATIONS_OF_VEHICLE = 13
/** Share of a vehicle's refuels at its usual station. */
const USUAL_SHARE = 0.4
/** A station's popularity is inversely proportional to its rank raised to this power. */
const POPULARITY_POWER = 0.7
const TANK_LITRES = 80
const KM_PER_LITRE = 9

/** Yields the lines of a statement, with their line breaks. */
export function* statementLines(
  random: Random,
  stations: readonly InventedStation[],
  fleet: InventedFleet,
): Generator<string> {
  yield `Vehicle,Driver,Date,Station ID,Station,Address,City,Product,Litres,${MEASURED_TITLES[fleet.method]}${fleet.pump ? ',Pump' : ''}\n`
  const stepMs = (fleet.untilMs - fleet.fromMs) / fleet.refuels
  for (let vehicle = 0; vehicle < fleet.vehicles; vehicle++) {
    const own = stationsOf(random, stations).map((station) => ({ station, habit: fleet.habit * normal(random) }))
    const gain = Math.exp(0.05 * normal(random))
    const fullAt = fleet.saturates === true ? 88 + 7 * uniform(random) : Number.POSITIVE_INFINITY
    let usedLitres = 1_000 + random.below(9_000)
    for (let i = 0; i < fleet.refuels; i++) {
      const { station, habit } = own[
        random.chance(USUAL_SHARE) ? 0 : 1 + random.below(own.length - 1)
      ] as (typeof own)[0]
      const timeMs = fleet.fromMs + (i + 0.9 * uniform(random)) * stepMs
      const before = 8 + 15 * uniform(random)
      const fillsUp = fleet.saturates === true && random.chance(Number(station.id) % 2 === 0 ? 0.9 : 0.2)
      const delivered = fillsUp ? (TANK_LITRES * (100 - before)) / 100 : 25 + 20 * uniform(random)
      const pump = fleet.pump?.(station)
      const billed = delivered / (1 - fleet.shortage(station, timeMs, vehicle, pump))
      const measured = delivered * Math.exp(station.bias + habit + fleet.noise * heavyTailed(random))
      usedLitres += measured * gain
      const after = Math.min(fullAt, before + (100 * measured) / TANK_LITRES)
      const reading = {
        level: `${(before * gain).toFixed(1)},${(after * gain).toFixed(1)}`,
        counter: usedLitres.toFixed(1),
        odometer: (usedLitres * KM_PER_LITRE).toFixed(0),
      }[fleet.method]
      const time = new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ')
      const { id, name, address, city } = station
      const who = `${fleet.name}-${1_000 + vehicle},Driver ${fleet.name} ${vehicle}`
      yield `${who},${time},${id},${name},${address},${city},Diesel,${billed.toFixed(2)},${reading}${fleet.pump ? `,${pump ?? ''}` : ''}\n`
    }
  }
}

/** Picks a random station, weighted by popularity. */
export function popularStation(random: Random, stations: readonly InventedStation[]): InventedStation {
  const exponent = 1 - POPULARITY_POWER
  const [low, high] = [0.5 ** exponent, (stations.length + 0.5) ** exponent]
  const rank = Math.round((low + (high - low) * uniform(random)) ** (1 / exponent))
  return stations[rank - 1] as InventedStation
}

function stationsOf(random: Random, stations: readonly InventedStation[]): InventedStation[] {
  const chosen = new Set<InventedStation>()
  while (chosen.size < Math.min(STATIONS_OF_VEHICLE, stations.length)) chosen.add(popularStation(random, stations))
  return [...chosen]
}
