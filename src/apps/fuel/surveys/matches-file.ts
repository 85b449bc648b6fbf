import { existsSync } from 'node:fs'
import type { StationListing } from '../../../contracts/fuel/model.ts'
import { csvLine } from '../../../metrology/formats/spreadsheet.ts'
import { replaceFile } from '../../../platform/replace-file.ts'
import { badTable, HEAD_LINES_MAX, quoted, readTableText, rowsOf, withPathInErrors } from '../../tables/index.ts'
import { Columns } from '../readers/columns.ts'
import { type Place, placeKey } from '../readers/places.ts'
import type { Refuel } from '../readers/refuel.ts'
import { Matcher } from './matching.ts'

/** The CSV file in which a fleet reviews and corrects its station matches. Corrections carry over to later reports. */

const TITLES = { listed: 'listed', id: 'id', name: 'name', address: 'address', city: 'city', taxId: 'tax id' } as const
/** Entering this in the `listed` column excludes a station from matching, for example the fleet's own depot. */
const SKIP = 'skip'

interface Correction {
  readonly place: Place
  readonly listed: string
}

/** Matches a statement's stations to the listed ones. */
export class Matches {
  /** Maps place keys to listed stations. */
  readonly pairs: [key: string, station: string][] = []
  readonly #path: string
  readonly #matcher: Matcher
  readonly #corrections: ReadonlyMap<string, Correction>
  /** Each place with its number of refuels, the most used place first. */
  readonly #counts: readonly (readonly [Place, number])[]

  /** @throws EtalonError `cli/bad-table` if a correction names no listed station */
  static async read(
    refuels: readonly Refuel[],
    listings: readonly StationListing[],
    region: string,
    path: string,
  ): Promise<Matches> {
    const text = existsSync(path) ? await readTableText(path) : undefined
    const corrections =
      text === undefined ? new Map() : withPathInErrors(path, () => correctionsOf(text, listings, region))
    return new Matches(refuels, new Matcher(listings), corrections, region, path)
  }

  private constructor(
    refuels: readonly Refuel[],
    matcher: Matcher,
    corrections: ReadonlyMap<string, Correction>,
    region: string,
    path: string,
  ) {
    this.#path = path
    this.#matcher = matcher
    this.#corrections = corrections
    this.#counts = [...Map.groupBy(refuels, ({ place }) => place)]
      .flatMap(([place, some]) => (place === undefined ? [] : [[place, some.length] as const]))
      .sort(([, a], [, b]) => b - a)
    for (const [place] of this.#counts) {
      const station = corrections.get(placeKey(place))?.listed ?? matcher.find(place)?.station
      if (station?.startsWith(`${region}/`)) this.pairs.push([placeKey(place), station])
    }
  }

  /** Rewrites the table, listing the places that have a result and keeping all corrections. */
  write(withResult: ReadonlySet<Place>): void {
    const rest = new Map(this.#corrections)
    const lines = [csvLine([...Object.values(TITLES), 'refuels', 'found', 'candidates'], ',')]
    const cellsOf = ({ listed, place }: Correction): string[] => [
      listed,
      place.id,
      place.name,
      place.address,
      place.city,
      place.taxId,
    ]
    for (const [place, refuels] of this.#counts) {
      const listed = rest.get(placeKey(place))?.listed ?? ''
      rest.delete(placeKey(place))
      if (listed === '' && !withResult.has(place)) continue
      const found = this.#matcher.find(place)
      const candidates = found === undefined ? this.#matcher.candidates(place).map(described) : []
      const own = [String(refuels), found === undefined ? '' : described(found), candidates.join(' OR ')]
      lines.push(csvLine([...cellsOf({ place, listed }), ...own], ','))
    }
    for (const correction of rest.values()) lines.push(csvLine([...cellsOf(correction), '0', '', ''], ','))
    // Excel needs the byte order mark to detect UTF-8.
    replaceFile(this.#path, `\uFEFF${lines.join('')}`)
  }
}

const described = ({ station, name, address }: StationListing): string => `${station} ${name}, ${address}`

function correctionsOf(text: string, listings: readonly StationListing[], region: string): Map<string, Correction> {
  const rows = rowsOf(text)
  const columns = new Columns(rows.slice(0, HEAD_LINES_MAX), TITLES, [])
  // The file will be overwritten, so make sure that it is not an unrelated table.
  if (Object.keys(columns.used).length < Object.keys(TITLES).length) {
    throw badTable(
      'this is not a table of station matches',
      `Restore its columns ${Object.values(TITLES).join(', ')}, or name a new file.`,
    )
  }
  const stations = new Set(listings.map(({ station }) => station))
  const corrections = new Map<string, Correction>()
  for (const row of rows.filter(({ line }) => line > columns.header.line)) {
    const cell = (role: keyof typeof TITLES): string => columns.cell(row, role)
    // Use only the first word, because the user may have pasted a whole suggestion rather than just its id.
    const [word = ''] = (row.cells[columns.indexOf('listed')] ?? '').split(' ')
    if (word === '') continue
    const listed = word.toLowerCase() === SKIP ? SKIP : word
    const isOfOtherRegion = listed.includes('/') && !listed.startsWith(`${region}/`)
    if (listed !== SKIP && !isOfOtherRegion && !stations.has(listed)) {
      throw badTable(
        `${quoted(listed)} is not a listed station`,
        `Write it as ${region}/ID, or write ${SKIP}.`,
        row.line,
      )
    }
    const place = {
      id: cell('id'),
      name: cell('name'),
      address: cell('address'),
      city: cell('city'),
      taxId: cell('taxId'),
    }
    if ((corrections.get(placeKey(place))?.listed ?? listed) !== listed) {
      throw badTable('an earlier row matches the same station differently', 'Remove one of the rows.', row.line)
    }
    corrections.set(placeKey(place), { place, listed })
  }
  return corrections
}
