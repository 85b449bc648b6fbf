import { existsSync } from 'node:fs'
import type { StationListing } from '../../contracts/fuel/v1-1/records.js'
import { csvLine } from '../../metrology/formats/spreadsheet.js'
import { replaceFile } from '../../node/files/replace-file.js'
import { Columns } from '../readers/fuel/columns.js'
import { type Place, placeKey } from '../readers/fuel/places.js'
import type { Refuel } from '../readers/fuel/statement.js'
import { badTable, HEAD_LINES_MAX, quoted, readTableText, rowsOf, withPathInErrors } from '../readers/table/records.js'
import { Matcher } from './matching.js'
import { groupBy } from './statistics.js'

/** The table in which a fleet sees how its stations were matched, and corrects that. The corrections stay for later reports. */

const TITLES = { listed: 'listed', id: 'id', name: 'name', address: 'address', city: 'city', taxId: 'tax id' } as const
/** In the column `listed`, this keeps a station from being matched, for example the fleet's own depot. */
const SKIP = 'skip'

interface Correction {
  readonly place: Place
  readonly listed: string
}

/**
 * Matches the stations of a statement, and writes the table again with those that are new.
 * @returns the listed station for the key of each place that has one
 * @throws EtalonError `cli/bad-table` if a correction names no listed station
 */
export async function matchPlaces(
  refuels: readonly Refuel[],
  listings: readonly StationListing[],
  region: string,
  path: string,
): Promise<Record<string, string>> {
  const text = existsSync(path) ? await readTableText(path) : undefined
  const corrections =
    text === undefined
      ? new Map<string, Correction>()
      : withPathInErrors(path, () => correctionsOf(text, listings, region))
  const matcher = new Matcher(listings)
  const counts = [...groupBy(refuels, ({ place }) => place)].sort(([, a], [, b]) => b.length - a.length)
  const matches: Record<string, string> = {}
  const lines = [csvLine([...Object.values(TITLES), 'refuels', 'found', 'candidates'], ',')]
  const cellsOf = ({ listed, place: { id, name, address, city, taxId } }: Correction) => [
    listed,
    id,
    name,
    address,
    city,
    taxId,
  ]
  for (const [place, ofPlace] of counts) {
    if (place === undefined) continue
    const key = placeKey(place)
    const listed = corrections.get(key)?.listed ?? ''
    corrections.delete(key)
    const found = matcher.find(place)
    const station = listed || found?.station
    if (station?.startsWith(`${region}/`)) matches[key] = station
    const candidates = found === undefined ? matcher.candidates(place).map(described) : []
    const own = [String(ofPlace.length), found === undefined ? '' : described(found), candidates.join(' OR ')]
    lines.push(csvLine([...cellsOf({ place, listed }), ...own], ','))
  }
  for (const correction of corrections.values()) lines.push(csvLine([...cellsOf(correction), '0', '', ''], ','))
  // With the byte order mark, Excel reads UTF-8.
  replaceFile(path, `\uFEFF${lines.join('')}`)
  return matches
}

const described = ({ station, name, address }: StationListing): string => `${station} ${name}, ${address}`

function correctionsOf(text: string, listings: readonly StationListing[], region: string): Map<string, Correction> {
  const rows = rowsOf(text)
  const columns = new Columns(rows.slice(0, HEAD_LINES_MAX), TITLES, [])
  // The file is written again, so it must not be any other table.
  if (Object.keys(columns.used).length < Object.keys(TITLES).length) {
    throw badTable(
      'this is no table of matches',
      `Restore its columns ${Object.values(TITLES).join(', ')}, or name a new file.`,
    )
  }
  const stations = new Set(listings.map(({ station }) => station))
  const corrections = new Map<string, Correction>()
  for (const row of rows.filter(({ line }) => line > columns.header.line)) {
    const cell = (role: keyof typeof TITLES): string => columns.cell(row, role)
    // A candidate may be pasted whole.
    const [word = ''] = (row.cells[columns.indexOf('listed')] ?? '').split(' ')
    if (word === '') continue
    const listed = word.toLowerCase() === SKIP ? SKIP : word
    const isOfOtherRegion = listed.includes('/') && !listed.startsWith(`${region}/`)
    if (listed !== SKIP && !isOfOtherRegion && !stations.has(listed)) {
      throw badTable(`${quoted(listed)} is no listed station`, `Write it as ${region}/ID, or write ${SKIP}.`, row.line)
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
