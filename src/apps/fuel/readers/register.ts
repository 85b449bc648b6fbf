import { createHash } from 'node:crypto'
import { CsvError, parse } from 'csv-parse/sync'
import { Id, LISTING_LENGTHS_MAX } from '../../../contracts/fuel/model.ts'
import {
  badTable,
  CSV_DIALECT,
  countsRows,
  HEAD_LINES_MAX,
  isBareIdTitle,
  LINE_BREAK,
  quoted,
  type Row,
  readTableText,
  refuseBinary,
  rowOf,
  separatorOf,
  whyNoData,
  widthOf,
  withPathInErrors,
} from '../../tables/index.ts'
import { Columns, plainText, type Titles } from './columns.ts'
import { LeftOut, noRows } from './left-out.ts'
import { PLACE_FORMS, PLACE_TITLES, type Position, plainNumber, positionsOf, refuseRounded } from './places.ts'

/** An authority's register of fuel stations: one row for each station. */

const TITLES = {
  id: 'codigo isimp, id impianto, uuid, merchant site id, codigo estabelecimento, station id, id',
  ...PLACE_TITLES,
  brand: 'bandeira, bandiera, brand, marke',
  'house-number': 'house number, hausnummer',
  area: 'uf, provincia, merchant state province, state, province, area, bundesland',
} as const

const LOCATED_TITLES = {
  ...TITLES,
  latitude: 'latitude, latitudine, latitud, lat, breitengrad',
  longitude: 'longitude, longitudine, longitud, lon, lng, langengrad',
  aliases: 'aliases, alias',
} as const

type Role = keyof typeof LOCATED_TITLES

/** Names of the columns that `--column` can set. */
export const REGISTER_COLUMNS = Object.keys(TITLES)
export const LOCATED_COLUMNS = Object.keys(LOCATED_TITLES)

export type RegisterEntry = { readonly id: string } & Readonly<Record<keyof typeof LISTING_LENGTHS_MAX, string>>

export interface Register {
  readonly entries: readonly RegisterEntry[]
  readonly columns: Readonly<Record<string, string>>
  readonly leftOut: LeftOut
}

/** A station, with the position and names by which a driver's app may identify it. */
export interface LocatedStation {
  readonly entry: RegisterEntry
  readonly position: Position | undefined
  readonly names: readonly string[]
}

export interface RegisterOptions {
  readonly column?: readonly string[] | undefined
  readonly part?: string | undefined
}

/** @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readRegister(path: string, options: RegisterOptions = {}): Promise<Register> {
  const { entries, columns, leftOut } = await readTable(path, TITLES, options)
  return { entries, columns: columns.used, leftOut }
}

/** @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readLocatedStations(path: string, options: RegisterOptions = {}): Promise<LocatedStation[]> {
  const { entries, rows, columns } = await readTable(path, LOCATED_TITLES, options)
  const cellsOf = (role: Role): string[] => rows.map((row) => columns.cell(row, role))
  const positions = positionsOf(cellsOf('latitude'), cellsOf('longitude'))
  const brands = new Set(cellsOf('brand').map(plainText))
  return entries.map((entry, i) => {
    const cell = (role: Role): string => columns.cell(rows[i] as Row, role)
    const { address, city } = entry
    const labels = [cell('name'), cell('brand')].filter((it) => it !== '')
    const names = labels.flatMap((it) => [it, `${it} ${address}`, `${it} ${city}`, `${it} ${address} ${city}`])
    // A brand alone does not identify a station, even if the register lists only one station of that brand.
    const telling = names.filter((it) => !brands.has(plainText(it)))
    return { entry, position: positions[i], names: [...telling, ...cell('aliases').split('|')] }
  })
}

/** A parsed register with its source rows: `entries[i]` was read from `rows[i]`. */
type RegisterTable = Omit<Register, 'columns'> & { readonly rows: readonly Row[]; readonly columns: Columns<Role> }

async function readTable(path: string, titles: Titles<Role>, options: RegisterOptions): Promise<RegisterTable> {
  const text = await readTableText(path, options)
  return withPathInErrors(path, () => registerOf(registerRows(text), titles, options.column ?? []))
}

const ID = new RegExp(Id.pattern ?? '')

function registerOf(rows: readonly Row[], titles: Titles<Role>, named: readonly string[]): RegisterTable {
  const columns = new Columns<Role>(rows.slice(0, HEAD_LINES_MAX), titles, named, PLACE_FORMS)
  columns.need('name', 'brand')
  columns.need('address')
  const { header } = columns
  const entries = new Map<string, RegisterEntry>()
  const kept: Row[] = []
  const leftOut = new LeftOut()
  const whyLeftOut = (row: Row, { id, address, city }: RegisterEntry): string | undefined => {
    if (widthOf(row) > header.cells.length) return 'more cells than the header'
    if (row.cells.length <= columns.indexOf('address')) return 'fewer cells than the header'
    if (plainNumber(id) === '') return columns.has('id') ? 'no id' : 'no address'
    if (!ID.test(id) || id.length > (Id.maxLength ?? 0))
      return 'the id is too long, or contains punctuation other than . _ : -'
    const first = entries.get(plainNumber(id))
    if (first === undefined) return undefined
    return first.address === address && first.city === city ? 'repeats a station' : 'repeats an id with another address'
  }
  const body = rows.filter(({ line }) => line > header.line).map((row) => withoutWebAddress(row, header))
  if (!named.some((it) => it.startsWith('id='))) refuseRowNumbers(columns, body)
  const given = body.map((row) => entryOf(row, columns))
  const all = columns.has('id') ? given : withIds(given)
  for (const [i, row] of body.entries()) {
    const entry = all[i] as RegisterEntry
    refuseRounded(entry.taxId, row.line)
    const reason = whyNoData(row, header) ?? whyLeftOut(row, entry)
    if (reason === undefined) {
      entries.set(plainNumber(entry.id), entry)
      kept.push(row)
    } else leftOut.add(row.line, reason)
  }
  if (entries.size === 0) throw noRows('a station', leftOut)
  return { entries: [...entries.values()], rows: kept, columns, leftOut }
}

const OTHER_ID =
  /^(?:store|station|site|shop|facility|permit|licen[cs]e|business) ?(?:id|no|nr|number|code)$|^(?:id|code|codigo)$/

/** @throws EtalonError `cli/bad-table` if the column `id` counts the rows, and another one may hold the real ids */
function refuseRowNumbers(columns: Columns<Role>, body: readonly Row[]): void {
  const { header } = columns
  const ids = body.filter((row) => whyNoData(row, header) === undefined).map((row) => columns.cell(row, 'id'))
  if (!isBareIdTitle(columns.title('id')) || !countsRows(ids)) return
  const other = header.cells.find((title, i) => i !== columns.indexOf('id') && OTHER_ID.test(plainText(title)))
  if (other === undefined) return
  throw badTable(
    `the column ${quoted(columns.title('id'))} counts the rows, so it is not taken as the id`,
    `Name the column whose ids stay the same in every edition, as in --column ${quoted(`id=${other}`)}.`,
    header.line,
  )
}

/** Derives ids from addresses, which survive a change of owner. If stations share an address, the name is included. */
function withIds(entries: readonly RegisterEntry[]): RegisterEntry[] {
  const placeOf = ({ address, city, area }: RegisterEntry): string => [address, city, area].map(plainText).join('|')
  const names = new Map<string, Set<string>>()
  for (const it of entries)
    names.set(placeOf(it), (names.get(placeOf(it)) ?? new Set<string>()).add(plainText(it.name)))
  return entries.map((entry) => {
    const place = placeOf(entry)
    const text = names.get(place)?.size === 1 ? place : `${place}|${plainText(entry.name)}`
    // The leading letter stops a spreadsheet from treating the id as a number.
    const id = `s${createHash('sha256').update(text).digest('hex').slice(0, 12)}`
    return { ...entry, id: entry.address === '' ? '' : id }
  })
}

/**
 * Drops web addresses from an overlong row. Italy's register has names such as `NAME | www.example.it`, although it
 * also uses the bar as its separator.
 */
function withoutWebAddress(row: Row, header: Row): Row {
  if (row.cells.length <= header.cells.length) return row
  return { ...row, cells: row.cells.filter((cell) => !/^[a-z-]+(?:\.[a-z-]+){2,}$/.test(cell)) }
}

function entryOf(row: Row, columns: Columns<Role>): RegisterEntry {
  const cell = (role: Role): string => columns.cell(row, role)
  const fitted = (field: keyof typeof LISTING_LENGTHS_MAX, text: string): string =>
    [...text.replace(/[\s\p{Cc}]+/gu, ' ').trim()].slice(0, LISTING_LENGTHS_MAX[field]).join('')
  const [name, brand] = [cell('name'), cell('brand')]
  const isBrandNamed = plainText(name).includes(plainText(brand))
  return {
    // If the id is a tax number with a slash, such as a CNPJ, keep only its digits. The slash would be mistaken for the
    // separator between a region's name and a station's id.
    id: /^\d[\d.-]*\/[\d.-]+$/.test(cell('id')) ? cell('id').replaceAll(/\D/g, '') : cell('id'),
    name: fitted('name', isBrandNamed ? name : name === '' ? brand : `${name} (${brand})`),
    address: fitted('address', `${cell('address')} ${cell('house-number')}`),
    city: fitted('city', cell('city')),
    area: fitted('area', cell('area')),
    taxId: fitted('taxId', cell('tax-id')),
  }
}

/**
 * Parses a register into rows. Some registers are written without quoting, so a stray quotation mark in a name would
 * swallow the following stations. If a file is not valid CSV, each line is therefore parsed separately.
 */
function registerRows(text: string): Row[] {
  refuseBinary(text)
  const lines = text.split(LINE_BREAK)
  const delimiter = separatorOf(lines)
  const ofLine = (line: string, i: number): Row[] => {
    const [proper] = (line.includes('"') ? properRows(line, delimiter) : undefined) ?? []
    const row = rowOf(proper?.cells ?? line.split(delimiter), i + 1)
    return row === undefined ? [] : [row]
  }
  return properRows(lines.join('\n'), delimiter) ?? lines.flatMap(ofLine)
}

function properRows(text: string, delimiter: string): Row[] | undefined {
  const onRecord = (record: string[], { lines }: { lines: number }) => (rowOf(record, lines) ?? null) as string[] | null
  try {
    return parse(text, { ...CSV_DIALECT, relax_quotes: false, delimiter, on_record: onRecord }) as unknown as Row[]
  } catch (error) {
    if (error instanceof CsvError) return undefined
    throw error
  }
}
