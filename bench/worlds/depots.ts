import {
  type InventedFleet,
  type InventedStation,
  statementLines,
  uniform,
} from '../../src/apps/fuel/invented/statements.ts'
import type { Random } from '../../src/base/random.ts'
import { HOUR_MS } from '../../src/base/units.ts'

/** Share of the road refuels that follow one at the depot, unless the station lies far out. */
const DEPOT_SHARE = 0.7
/** Share of all refuels that the telematics does not notice. */
const MISSED_SHARE = 0.02
const ZONE_MS = 5 * HOUR_MS

/**
 * Returns the card statement and the telematics export of a fleet with fuel counters and its own pump. Every tenth station
 * lies far out, so vehicles never reach it straight from the depot.
 */
export function depotFiles(random: Random, stations: readonly InventedStation[], fleet: InventedFleet): string[] {
  const [header = [], ...rows] = [...statementLines(random, stations, fleet)].map((line) => line.trimEnd().split(','))
  const events = ['Vehicle,Date,Total fuel used']
  let depotLitres = 0
  for (const [i, [vehicle, , time, station, ...rest]] of rows.entries()) {
    const record = (timeMs: number, counter: number): void => {
      const cells = [vehicle, new Date(timeMs + ZONE_MS).toISOString(), (counter + depotLitres).toFixed(1)]
      if (!random.chance(MISSED_SHARE)) events.push(cells.join())
    }
    const [timeMs, previous = []] = [Date.parse(`${time}Z`), rows[i - 1]]
    if (previous[0] === vehicle && Number(station) % 10 !== 0 && random.chance(DEPOT_SHARE)) {
      depotLitres += 25 + 20 * uniform(random)
      record((Date.parse(`${previous[2]}Z`) + timeMs) / 2, Number(previous.at(-1)))
    }
    record(timeMs, Number(rest.at(-1)))
  }
  return [[header, ...rows].map((cells) => cells.slice(0, -1).join()), events].map((lines) => lines.join('\n'))
}
