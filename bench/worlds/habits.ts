import { type InventedStation, normal, uniform } from '../../src/apps/fuel/invented/statements.ts'
import type { Random } from '../../src/base/random.ts'
import { DAY_MS, HOUR_MS } from '../../src/base/units.ts'
import type { SurveyMethod } from '../../src/contracts/index.ts'

/** Fleets whose tanks conserve fuel, with habits that make honest stations look short. Volumes are shares of a tank. */

/** What happens at one refuel. By default, the driver arrives with a low tank and fills it. */
interface Visit {
  /** Index of the station. Habits single out station 0. */
  readonly station: number
  /** Fuel burnt since the last refuel. */
  readonly burnt?: number
  readonly fillTo?: number
  /** The pump stops after billing this much. */
  readonly limit?: number
  /** Offset of the level sensor on a sloping forecourt. */
  readonly tilt?: number
  /** Size of the tank, relative to the start of the year. */
  readonly tankSize?: number
}

type Visits = (day: number) => Visit

/** Draws a town's habits, which all its fleets share. */
export type Habit = (random: Random) => Visits

export const HABIT_STATIONS = 12
const VEHICLES = 30
const DAYS_BETWEEN_REFUELS = 5
const TANK_LITRES = 300
const SEPTEMBER_DAY = 243
const TITLES = { level: 'Level before,Level after', counter: 'Total fuel used', odometer: 'Odometer' } as const

const between = (random: Random, low: number, high: number): number => low + (high - low) * uniform(random)
const anyStation = (random: Random): number => random.below(HABIT_STATIONS)
const otherStation = (random: Random): number => 1 + random.below(HABIT_STATIONS - 1)

export const HABITS = {
  /** Every pump except the home station's stops at the card's limit. */
  cardLimit: (random) => () =>
    random.chance(0.3) ? { station: 0 } : { station: otherStation(random), limit: between(random, 0.585, 0.625) },
  slope: (random) => () => {
    const station = anyStation(random)
    return { station, tilt: station === 0 ? 0.03 : 0 }
  },
  /** In September, the fleet gets larger tanks and starts to use a new station. */
  newTanks: (random) => (day) =>
    day < SEPTEMBER_DAY ? { station: otherStation(random) } : { station: anyStation(random), tankSize: 1.1 },
  /** Each station has its own usual fill level, and half have unmarked partial fills. Towns vary from mild to extreme. */
  randomFills: (random) => {
    const range = between(random, 0.02, 0.15)
    const partialShareMax = random.pick([0, 0.2, 0.6])
    const stations = Array.from({ length: HABIT_STATIONS }, (_, station) => ({
      station,
      usual: random.chance(0.2) ? 1 : 1 - range * between(random, 0.5, 1),
      partialShare: random.chance(0.5) ? 0 : between(random, 0, partialShareMax),
    }))
    return () => {
      const { station, usual, partialShare } = random.pick(stations)
      return { station, fillTo: random.chance(partialShare) ? between(random, 0.6, usual) : usual }
    }
  },
  /** Drivers buy a station's usual amount whatever the level, so a deficit can build up over several refuels. */
  randomAmounts: (random) => {
    const stations = Array.from({ length: HABIT_STATIONS }, (_, station) => ({
      station,
      amount: random.chance(0.25) ? 2 : between(random, 0.25, 0.55),
    }))
    return () => {
      const { station, amount } = random.pick(stations)
      return { station, burnt: between(random, 0.3, 0.5), limit: amount * between(random, 0.95, 1.05) }
    }
  },
} as const satisfies Record<string, Habit>

export interface HabitFleet {
  readonly fromMs: number
  readonly visits: Visits
  readonly methods: readonly SurveyMethod[]
  /** Share of the billed volume that station 0 does not deliver. */
  readonly shortage: number
}

/** Returns a fleet's statement for one year, as CSV. */
export function habitStatement(random: Random, stations: readonly InventedStation[], fleet: HabitFleet): string {
  const lines = [`Vehicle,Date,Station ID,Product,Litres,${fleet.methods.map((it) => TITLES[it]).join()}`]
  for (let vehicle = 0; vehicle < VEHICLES; vehicle++) {
    const sensorStop = between(random, 0.93, 0.98)
    let [fuel, counter, odometer] = [1, 5_000, 20_000]
    for (let day = vehicle % DAYS_BETWEEN_REFUELS; day < 365; day += DAYS_BETWEEN_REFUELS) {
      const { station, burnt, fillTo = 1, limit = 2, tilt = 0, tankSize = 1 } = fleet.visits(day)
      const { id, bias } = stations[station] as InventedStation
      const tankLitres = TANK_LITRES * tankSize
      const before = burnt === undefined ? between(random, 0.17, 0.47) : Math.max(0.05, fuel - burnt)
      counter += tankLitres * (fuel - before) * Math.exp(0.02 * normal(random))
      odometer += 3 * tankLitres * (fuel - before) * Math.exp(0.08 * normal(random))
      const deliveredShare = Math.exp(bias) * (station === 0 ? 1 - fleet.shortage : 1)
      fuel = Math.min(before + limit * deliveredShare, fillTo + 0.005 * normal(random))
      const gauge = (level: number): string =>
        (100 * Math.min(1, (level + tilt + 0.01 * normal(random)) / sensorStop)).toFixed(1)
      const readings = {
        level: `${gauge(before)},${gauge(fuel)}`,
        counter: counter.toFixed(1),
        odometer: odometer.toFixed(0),
      }
      const time = new Date(fleet.fromMs + day * DAY_MS + between(random, 6, 20) * HOUR_MS).toISOString().slice(0, 19)
      const billed = ((tankLitres * (fuel - before)) / deliveredShare).toFixed(2)
      lines.push([`V-${vehicle}`, time, id, 'Diesel', billed, ...fleet.methods.map((it) => readings[it])].join())
    }
  }
  return lines.join('\n')
}
