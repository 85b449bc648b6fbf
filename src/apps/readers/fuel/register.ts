import { createHash } from 'node:crypto'
import { CsvError, parse } from 'csv-parse/sync'
import { Id } from '../../../contracts/fuel/arguments.js'
import { LISTING_LENGTHS_MAX } from '../../../contracts/fuel/v1-1/arguments.js'
import {
  CSV_DIALECT,
  HEAD_LINES_MAX,
  LINE_BREAK,
  type Row,
  readTableText,
  refuseBinary,
  rowOf,
  separatorOf,
  withPathInErrors,
} from '../table/records.js'
import { whyNoData, widthOf } from '../table/table.js'
import { Columns, plainText } from './columns.js'
import { LeftOut, noRows } from './left-out.js'
import { PLACE_FORMS, PLACE_TITLES, plainNumber, refuseRounded } from './places.js'

/** An authority's register of fuel stations: one row for each station. */

const TITLES = {
  id: 'codigo isimp, id impianto, uuid, merchant site id, codigo estabelecimento, station id, id',
  ...PLACE_TITLES,
  brand: 'bandeira, bandiera, brand, marke',
  'house-number': 'house number, hausnummer',
  area: 'uf, provincia, merchant state province, state, province, area, bundesland',
} as const

type Role = keyof typeof TITLES

/** Names of the columns that `--column` can set. */
export const REGISTER_COLUMNS = Object.keys(TITLES)

export type RegisterEntry = { readonly id: string } & Readonly<Record<keyof typeof LISTING_LENGTHS_MAX, string>>

export interface Register {
  readonly entries: readonly RegisterEntry[]
  readonly columns: Readonly<Record<string, string>>
  readonly leftOut: LeftOut
}

export interface RegisterOptions {
  readonly column?: readonly string[] | undefined
  readonly part?: string | undefined
}

/** @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readRegister(path: string, options: RegisterOptions = {}): Promise<Register> {
  const text = await readTableText(path, options)
  return withPathInErrors(path, () => registerOf(registerRows(text), options.column ?? []))
}

const ID = new RegExp(Id.pattern ?? '')

function registerOf(rows: readonly Row[], named: readonly string[]): Register {
  const columns = new Columns(rows.slice(0, HEAD_LINES_MAX), TITLES, named, PLACE_FORMS)
  columns.need('name', 'brand')
  columns.need('address')
  const { header } = columns
  const entries = new Map<string, RegisterEntry>()
  const leftOut = new LeftOut()
  const whyLeftOut = (row: Row, { id, address, city }: RegisterEntry): string | undefined => {
    if (widthOf(row) > header.cells.length) return 'more cells than the header'
    if (row.cells.length <= columns.indexOf('address')) return 'fewer cells than the header'
    if (plainNumber(id) === '') return columns.has('id') ? 'no id' : 'no address'
    if (!ID.test(id) || id.length > (Id.maxLength ?? 0)) return 'the id is too long, or has other signs than . _ : -'
    const first = entries.get(plainNumber(id))
    if (first === undefined) return undefined
    return first.address === address && first.city === city ? 'repeats a station' : 'repeats an id with another address'
  }
  const body = rows.filter(({ line }) => line > header.line).map((row) => withoutWebAddress(row, header))
  const given = body.map((row) => entryOf(row, columns))
  const all = columns.has('id') ? given : withIds(given)
  for (const [i, row] of body.entries()) {
    const entry = all[i] as RegisterEntry
    refuseRounded(entry.taxId, row.line)
    const reason = whyNoData(row, header) ?? whyLeftOut(row, entry)
    if (reason === undefined) entries.set(plainNumber(entry.id), entry)
    else leftOut.add(row.line, reason)
  }
  if (entries.size === 0) throw noRows('a station', leftOut)
  return { entries: [...entries.values()], columns: columns.used, leftOut }
}

/** Makes ids from addresses, which outlast a change of owner. Stations that share an address also need their names. */
function withIds(entries: readonly RegisterEntry[]): RegisterEntry[] {
  const placeOf = ({ address, city, area }: RegisterEntry): string => [address, city, area].map(plainText).join('|')
  const names = new Map<string, Set<string>>()
  for (const it of entries)
    names.set(placeOf(it), (names.get(placeOf(it)) ?? new Set<string>()).add(plainText(it.name)))
  return entries.map((entry) => {
    const place = placeOf(entry)
    const text = names.get(place)?.size === 1 ? place : `${place}|${plainText(entry.name)}`
    // The letter keeps a spreadsheet from taking the id for a number.
    const id = `s${createHash('sha256').update(text).digest('hex').slice(0, 12)}`
    return { ...entry, id: entry.address === '' ? '' : id }
  })
}

/** Italy's register has names such as `NAME | www.example.it`, whose bar is also its separator. */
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
    // A tax number can serve as the id, but its slash would end the name of the region.
    id: /^\d[\d.-]*\/[\d.-]+$/.test(cell('id')) ? cell('id').replaceAll(/\D/g, '') : cell('id'),
    name: fitted('name', isBrandNamed ? name : name === '' ? brand : `${name} (${brand})`),
    address: fitted('address', `${cell('address')} ${cell('house-number')}`),
    city: fitted('city', cell('city')),
    area: fitted('area', cell('area')),
    taxId: fitted('taxId', cell('tax-id')),
  }
}

/**
 * Some registers are written without quoting, so that a lone quotation mark in a name would swallow the next stations. If a
 * file is no proper CSV, each of its lines is therefore read by itself.
 */
function registerRows(text: string): Row[] {
  refuseBinary(text)
  const lines = text.split(LINE_BREAK)
  const delimiter = separatorOf(lines)
  const ofLine = (line: string, i: number): Row[] => {
    const [quoted] = (line.includes('"') ? properRows(line, delimiter) : undefined) ?? []
    const row = rowOf(quoted?.cells ?? line.split(delimiter), i + 1)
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
