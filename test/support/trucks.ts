import { normal, uniform } from '../../src/apps/fuel/invented/statements.ts'
import { Random } from '../../src/base/random.ts'
import { DAY_MS, HOUR_MS } from '../../src/base/units.ts'
import { SHORT, STATIONS } from './statements.ts'

/** Trucks that always fill up, and the files that their cards and their telematics produce. */

/** @param depotShare of the road refuels that follow one at the depot, except at the station `SHORT` */
export function trips({
  startMs = Date.UTC(2026, 0),
  days = 120,
  everyDays = 2,
  shortage = 0,
  depotShare = 0,
  hours = [6, 21],
  seed = 1,
} = {}) {
  const random = new Random(seed)
  const rows = []
  for (let truck = 101; truck <= 112; truck++) {
    let counter = 5_000
    const fill = (day, station) => {
      const delivered = 100 + 150 * uniform(random)
      const hour = hours[0] + (hours[1] - hours[0]) * uniform(random)
      const timeMs = startMs + day * DAY_MS + Math.round((hour * HOUR_MS) / 1_000) * 1_000
      const litres = delivered / (station?.id === SHORT ? 1 - shortage : 1)
      const before = Number((90 - (delivered / 4) * (1 + 0.02 * normal(random))).toFixed(1))
      counter += delivered * (1 + 0.02 * normal(random))
      rows.push({ vehicle: String(truck), timeMs, station, litres, counter, before })
    }
    for (let day = 1; day <= days; day += everyDays) {
      const station = STATIONS[random.below(8)]
      if (station.id !== SHORT && random.chance(depotShare)) fill(day - 1, undefined)
      fill(day, station)
    }
  }
  return rows
}

/** Returns five samples on each side of each refuel, while the truck stands at the pump. */
export const samplesOf = (rows, stepMs = 30_000) =>
  rows.flatMap((row) =>
    [-6, -5, -4, -3, -2, 2, 3, 4, 5, 6].map((step) => ({
      ...row,
      timeMs: row.timeMs + step * stepMs,
      level: step < 0 ? row.before : 90,
    })),
  )

export const stamp = ({ timeMs }) => new Date(timeMs).toISOString().slice(0, 19).replace('T', ' ')
export const dayOf = (row) => stamp(row).slice(0, 10)
export const shifted = (hours) => (row) => stamp({ timeMs: row.timeMs + hours * HOUR_MS })

const WHO = { Vehicle: (it) => it.vehicle, Date: stamp }
export const CARD = {
  ...WHO,
  'Station ID': (it) => it.station.id,
  Address: (it) => it.station.address,
  City: (it) => it.station.city,
  Product: () => 'Diesel',
  Litres: (it) => it.litres.toFixed(2),
}
export const COUNTERS = { ...WHO, 'Total fuel used': (it) => it.counter.toFixed(1) }
export const LEVELS = { ...WHO, 'Level before': (it) => it.before, 'Level after': () => 90 }
const offsetOf = ({ timeMs }) => ((timeMs / 1_000) % 31) / 10
/** The same rises with varying final levels, so that a survey gives no credit for a sensor at its stop. */
export const UNSATURATED_LEVELS = {
  ...WHO,
  'Level before': (it) => (it.before + offsetOf(it)).toFixed(2),
  'Level after': (it) => (90 + offsetOf(it)).toFixed(2),
}
/** Looks like a bill. */
export const SENSOR = {
  ...WHO,
  Location: (it) => it.station.address,
  Product: () => 'Diesel',
  Volume: (it) => (4 * (90 - it.before)).toFixed(2),
}

export const table = (rows, columns, separator = ',') =>
  [Object.keys(columns), ...rows.map((row) => Object.values(columns).map((cell) => cell(row)))]
    .map((cells) => `${cells.join(separator)}\n`)
    .join('')
