import type { DateOrder } from '../../../tables/index.ts'
import {
  badTable,
  HEAD_LINES_MAX,
  quoted,
  REPEATED_HEADER,
  type Row,
  rowsOf,
  titleList,
  whyNoData,
  widthOf,
} from '../../../tables/index.ts'
import { KM_PER_MILE } from '../../tank/distance.ts'
import { Columns, plainText } from '../columns.ts'
import { LeftOut, noRows } from '../left-out.ts'
import type { MonthNames } from '../month-names.ts'
import { type Position, positionsOf } from '../places.ts'
import type { Product } from '../products.ts'
import type { FileRefuels, Refuel, StatementFile } from '../refuel.ts'
import { cachedByText, DateColumn, flagOf, GALLON_LITRES, numbersOf } from '../values.ts'
import { APPS, type App, type AppRow, REQUIRED_ROLES, type Role, UNNEEDED_TITLE } from './apps.ts'
import { pumpInNote } from './note.ts'

/** Reads the export of a private driver's fuel-log app. */

const IMPERIAL_GALLON_LITRES = 4.546_09

export interface LoggedRefuel extends Refuel {
  /** If this is false, `product` is only a placeholder. */
  readonly hasProduct: boolean
  /** The name or code of a product whose kind is unknown. */
  readonly unknownProduct?: string
  readonly position: Position | undefined
  /** The station name as the driver typed it, or an empty string. */
  readonly stationName: string
}

export interface FuelLog extends FileRefuels {
  readonly app: string
  /** The names of the cars in the log, if the app exports them. */
  readonly cars: readonly string[]
  readonly refuels: readonly LoggedRefuel[]
}

export interface FuelLogOptions {
  /**
   * The date order to assume if a log's dates fit both day-first and month-first. It is only a fallback, because the
   * drivers' phones may use different orders.
   */
  readonly order: DateOrder | undefined
  readonly months: MonthNames
  /** Looks up a product by name. It is called with an empty name for a row without a product. */
  readonly productOf: (name: string) => Product | undefined
}

/** Identifies the app that exported a table, and maps its columns. Returns `undefined` if no known app matches. */
export function appOf(head: readonly Row[]): { readonly app: App; readonly columns: Columns<Role> } | undefined {
  return APPS.map((app) => ({ app, columns: new Columns(head, app.titles, []) })).find(({ app, columns }) =>
    [...REQUIRED_ROLES, app.mark].every((role) => columns.has(role)),
  )
}

/**
 * Returns whether a row is a section heading such as `## Costs`. Fuelio and Drivvo write several tables into one file,
 * each below such a heading.
 */
const isSection = (row: Row): boolean => widthOf(row) === 1 && /^#+ ?\p{L}+$/u.test(row.cells[0] ?? '')

/**
 * Parses a fuel-log export. Returns `undefined` if the text does not come from a known app.
 * @throws EtalonError `cli/bad-table`
 */
export function readFuelLog(path: string, text: string, options: FuelLogOptions): FuelLog | undefined {
  // Spritmonitor escapes the quotes in a note with a backslash.
  const all = rowsOf(text.replaceAll(/\\"(?![;,\r\n]|$)/g, "'"))
  const { app, columns } = appOf(all.slice(0, HEAD_LINES_MAX)) ?? {}
  if (app === undefined || columns === undefined) return undefined
  const file: StatementFile = {
    path,
    part: undefined,
    isBill: true,
    columns: columns.used,
    leftOut: new LeftOut(),
    notes: unknownTitles(columns),
  }
  const rows = rowsOfLog(all, columns.header, file.leftOut)
  const setting = settingsIn(all)
  const refuels = refuelsOf({ app, columns, rows, setting, file }, options)
  if (!refuels.some(({ litres }) => litres > 0))
    throw noRows('a refuel with a date and a volume', file.leftOut, 'Export it again.')
  const cars = new Set(rows.map((row) => columns.cell(row, 'car') || setting('Name')))
  return { file, app: app.name, cars: [...cars].filter((it) => it !== ''), refuels, stepLitres: 0.01 }
}

/**
 * Returns a warning about unrecognized titles, because a translated or new column may hold the fuel type or station.
 */
function unknownTitles({ header, used }: Columns<Role>): string[] {
  // Drivvo repeats its titles for a second and a third fuel.
  const stemOf = (title: string): string => plainText(title).replace(/ \d$/, '')
  const known = new Set(['', ...Object.values(used)].map(stemOf))
  const unknown = header.cells.filter((it) => !known.has(stemOf(it)) && !UNNEEDED_TITLE.test(stemOf(it)))
  return unknown.length === 0 ? [] : [`unknown titles: ${titleList(unknown)}`]
}

function rowsOfLog(all: readonly Row[], header: Row, leftOut: LeftOut): Row[] {
  const rows: Row[] = []
  let isInLog = false
  for (const row of all) {
    const reason = whyNoData(row, header)
    if (isSection(row) || reason === REPEATED_HEADER) isInLog = !isSection(row)
    else if (!isInLog) continue
    else if (reason !== undefined) leftOut.add(row.line, reason)
    else if (widthOf(row) <= header.cells.length) rows.push(row)
    else throw badTable('the row has more cells than the header', "Use the app's original export.", row.line)
  }
  return rows
}

function settingsIn(all: readonly Row[]): AppRow['setting'] {
  const index = all.findIndex((row) => isSection(row) && plainText(row.cells[0] ?? '') === 'vehicle')
  const [titles, values] = index < 0 ? [] : all.slice(index + 1, index + 3)
  return (title) => values?.cells[titles?.cells.findIndex((it) => plainText(it) === plainText(title)) ?? -1] ?? ''
}

interface Export extends Pick<AppRow, 'setting'> {
  readonly app: App
  readonly columns: Columns<Role>
  readonly rows: readonly Row[]
  readonly file: StatementFile
}

function refuelsOf(
  { app, columns, rows, setting, file }: Export,
  { order, months, productOf }: FuelLogOptions,
): LoggedRefuel[] {
  const cellsOf = (role: Role): string[] => rows.map((row) => columns.cell(row, role))
  const numbers = cachedByText((role) =>
    numbersOf(cellsOf(role as Role), role === 'odometer' ? 'thousands' : 'decimal'),
  )
  const dates = new DateColumn()
  for (const cell of cellsOf('date')) dates.add(cell, '')
  const timesMs = dates.read(undefined, order, months)
  const positions = positionsOf(cellsOf('latitude'), cellsOf('longitude'))
  const unitLitres = litresIn(`${columns.title('volume')} ${columns.title('price')}`)
  const isMiles =
    /\bmi/i.test(columns.title('odometer')) || columns.header.cells.some((it) => plainText(it) === 'miles')
  return rows.flatMap((cells, i): LoggedRefuel | [] => {
    const { line } = cells
    const text = (role: Role): string => columns.cell(cells, role)
    const row: AppRow = {
      text,
      setting,
      number: (role) => numbers(role)[i] ?? Number.NaN,
      flag: (role) => flagOf(text(role), line),
    }
    const timeMs = timesMs[i] ?? Number.NaN
    // Throw instead of dropping the refuel, which would merge the intervals before and after it.
    if (Number.isNaN(timeMs) && row.number('odometer') > 0) {
      throw badTable(`${quoted(text('date'))} is not a date`, "Use the app's original export.", line)
    }
    const given = app.product(row)
    const product = 'kind' in given ? given.kind : productOf(given.name)
    if (product === 'other' || Number.isNaN(timeMs)) {
      file.leftOut.add(line, Number.isNaN(timeMs) ? 'no date' : 'no fuel')
      return []
    }
    // If two fuels were bought in one stop, the refuel cannot be used to judge either pump.
    const isMixed = text('second-fuel') !== ''
    const pump = pumpInNote(text('note'))
    return {
      file,
      line,
      vehicle: '',
      timeMs,
      place: undefined,
      ...(pump !== undefined && { pump }),
      position: positions[i],
      stationName: [...new Set([...text('station').split(/ -(?: |$)/), text('city')])].join(' ').trim(),
      product: product ?? 'gas',
      hasProduct: product !== undefined,
      ...(product === undefined && 'name' in given && given.name !== '' && { unknownProduct: given.name }),
      litres: isMixed ? Number.NaN : row.number('volume') * unitLitres,
      isRound: isMixed || !app.isFull(row),
      ...(app.followsGap(row) && { followsGap: true }),
      odometer: (row.number('odometer') || Number.NaN) * (isMiles ? KM_PER_MILE : 1),
      counter: Number.NaN,
      rise: Number.NaN,
      level: Number.NaN,
    }
  })
}

function litresIn(titles: string): number {
  if (!/gal/i.test(titles)) return 1
  return /\b(?:uk|imp)/i.test(titles) ? IMPERIAL_GALLON_LITRES : GALLON_LITRES
}
