import { plainText } from '../../readers/columns.ts'
import type { LoggedRefuel } from '../../readers/drivers/fuel-log.ts'
import type { Position } from '../../readers/places.ts'
import type { LocatedStation, RegisterEntry } from '../../readers/register.ts'

/**
 * Matches a driver's refuel to a station in a register. It never guesses, because a wrong match would accuse the wrong
 * owner.
 */

/**
 * Maximum distance from a refuel's position to its station. No other station may be within twice this distance of the
 * refuel.
 * @limit metres. Beyond the limit: The refuel is matched by name, or not at all.
 */
const STATION_METRES_MAX = 50
/** A refuel is not matched by name to a station that is further than this from the refuel's position. */
const NAMED_METRES_MAX = 1_000
/**
 * A match by position is rejected if the refuel's station name matches only other stations within this distance. Beyond
 * this distance, a matching name is probably a coincidence.
 */
const TOWN_METRES = 20_000
const METRES_PER_DEGREE = 111_195

function metresBetween(a: Position, b: Position): number {
  const east = (a.longitude - b.longitude) * Math.cos((a.latitude * Math.PI) / 180)
  return METRES_PER_DEGREE * Math.hypot(a.latitude - b.latitude, east)
}

const bandOf = ({ latitude }: Position): number => Math.floor((latitude * METRES_PER_DEGREE) / (2 * STATION_METRES_MAX))

export class StationFinder {
  readonly #byBand: ReadonlyMap<number | undefined, readonly LocatedStation[]>
  readonly #byName: ReadonlyMap<string, readonly { readonly station: LocatedStation }[]>

  constructor(stations: readonly LocatedStation[]) {
    this.#byBand = Map.groupBy(stations, ({ position }) => position && bandOf(position))
    const names = stations.flatMap((station) =>
      [...new Set(station.names.map(plainText))].map((name) => ({ name, station })),
    )
    this.#byName = Map.groupBy(
      names.filter(({ name }) => name !== ''),
      ({ name }) => name,
    )
  }

  find({ position, stationName }: Pick<LoggedRefuel, 'position' | 'stationName'>): RegisterEntry | undefined {
    const named = (this.#byName.get(plainText(stationName)) ?? []).map(({ station }) => station)
    if (position === undefined) return only(named)?.entry
    const metresTo = (station: LocatedStation): number => metresBetween(position, station.position ?? position)
    const around = [-1, 0, 1].flatMap((step) => this.#byBand.get(bandOf(position) + step) ?? [])
    const nearest = only(around.filter((it) => metresTo(it) <= 2 * STATION_METRES_MAX))
    if (nearest === undefined || metresTo(nearest) > STATION_METRES_MAX) {
      return only(named.filter((it) => metresTo(it) <= NAMED_METRES_MAX))?.entry
    }
    // If the typed name matches other stations in town but not the nearest one, match nothing. The driver may have
    // entered the refuel later, while at another station.
    const inTown = named.filter((it) => metresTo(it) <= TOWN_METRES)
    return inTown.length === 0 || inTown.includes(nearest) ? nearest.entry : undefined
  }
}

const only = <T>(items: readonly T[]): T | undefined => (items.length === 1 ? items[0] : undefined)
