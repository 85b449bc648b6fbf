import type { QueryResult } from '../../../src/client/calls/typed.ts'
import type { StationListing, StationRegister } from '../../../src/contracts/fuel/model.ts'
import { withFilters } from '../address.ts'
import { entries, query } from '../replica.ts'
import { t } from '../texts.ts'
import { type Findings, hasWords, isSame, type Match } from './match.ts'

/** Finds listed stations. No query searches them, so the browser reads the lists. */

/**
 * Maximum number of stations per region that the dashboard's search reads.
 * @limit stations. Beyond the limit: The page says how many it searched.
 */
const SEARCHED_STATIONS_MAX = 20_000
/** How long a list serves further searches, such as one for each typed letter. */
const KEPT_MS = 60_000

interface Listed {
  readonly stations: readonly StationListing[]
  readonly isPartial: boolean
}

async function readList(region: string): Promise<Listed> {
  const stations: StationListing[] = []
  while (stations.length < SEARCHED_STATIONS_MAX) {
    const args = { region, after: stations.at(-1)?.station }
    const { value } = await query<QueryResult<'fuel', 'listedStations'>>('fuel', 'listedStations', args)
    stations.push(...value.stations)
    if (value.stations.length === 0 || stations.length >= value.register.stations) return { stations, isPartial: false }
  }
  return { stations, isPartial: true }
}

const lists = new Map<string, Promise<Listed>>()

function listOf(region: string): Promise<Listed> {
  const known = lists.get(region)
  if (known !== undefined) return known
  const list = readList(region)
  const forget = () => lists.delete(region)
  list.then(() => setTimeout(forget, KEPT_MS), forget)
  lists.set(region, list)
  return list
}

/** Finds a region's stations by any words of their name, address, id or tax number. */
export async function findStationsIn(region: string, text: string): Promise<Findings> {
  const { stations, isPartial } = await listOf(region)
  const matches = stations
    .filter((it) => hasWords(text, it.name, it.address, it.city, it.area, it.station, it.taxId))
    .map(
      ({ station, name, address, city, area, taxId }): Match => ({
        href: withFilters('#/fuel/stations', { register: region, station }),
        label: name || station,
        detail: [station, address, city, area].filter(Boolean).join(', '),
        isExact: isSame(text, name, station, station.slice(region.length + 1), taxId),
      }),
    )
  return { matches, gaps: isPartial ? [t('searchedStations', { count: stations.length, region })] : [] }
}

export async function findStations(text: string): Promise<Findings> {
  const found: Findings[] = []
  for (const { value } of await entries<StationRegister>('fuel/registers/'))
    found.push(await findStationsIn(value.region, text))
  return { matches: found.flatMap(({ matches }) => matches), gaps: found.flatMap(({ gaps = [] }) => gaps) }
}
