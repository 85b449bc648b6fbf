import { usage } from '../../../base/errors.js'
import type { DateOrder } from '../table/dates.js'
import { badTable, inFile, quoted, type Row } from '../table/records.js'
import { whyNoData, widthOf } from '../table/table.js'
import { TableFile } from '../table/table-file.js'
import { isWrapperFile } from '../unwrap/file.js'
import { type Columns, plainText } from './columns.js'
import { joinFiles } from './join.js'
import { LeftOut, noRows } from './left-out.js'
import { type Place, placeKey, placeLabel, plainNumber, refuseRounded } from './places.js'
import { type Product, productReader } from './products.js'
import type { FileRefuels, Refuel, StatementFile } from './refuel.js'
import { appliesTo, columnsOf, isBill, MEASURE_ROLES, needBill, type Role } from './statement-columns.js'
import { cachedByText, DateColumn, dateOrderOption, numbersOf } from './values.js'

/** Statements of fuel cards, and exports of telematics: one row for each refuel. */

/**
 * Refuels across all files in a survey.
 * @limit rows: `cli/bad-table`
 */
export const STATEMENT_ROWS_MAX = 3_000_000

/**
 * One statement file.
 * @limit bytes: `cli/bad-table`
 */
const STATEMENT_BYTES_MAX = 2 * 1024 * 1024 * 1024

export type StatementOptions = {
  /** Such as `vehicle=Unit No`. */
  readonly column?: readonly string[] | undefined
  /** Such as `V-Power=gasoline`. */
  readonly product?: readonly string[] | undefined
  readonly dates?: string | undefined
  /** Sheets of each workbook, or files of each ZIP archive. */
  readonly part?: readonly string[] | undefined
  /** Reads the files as release 0.4.0 did, to repeat its reports. */
  readonly isFirstEdition?: boolean
}

export interface Statement {
  readonly files: readonly StatementFile[]
  readonly refuels: readonly Refuel[]
}

const GALLON_LITRES = 3.785_411_784
const litresPer = (unit: string): number => (/^(?:ga|gl|units$)|\bgal/i.test(unit) ? GALLON_LITRES : 1)

/** Reads the files of one fleet. They may overlap. @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readStatement(paths: readonly string[], options: StatementOptions = {}): Promise<Statement> {
  const parts = [...new Set(options.part)]
  const partsOf = (path: string): readonly (string | undefined)[] =>
    parts.length > 0 && (isWrapperFile(path) || !paths.some(isWrapperFile)) ? parts : [undefined]
  const tables = paths.flatMap((path) => partsOf(path).map((part) => ({ path, part })))
  const reader = new StatementReader(options, tables.length > 1 && options.isFirstEdition !== true)
  for (const { path, part } of tables) await reader.read(path, part).catch(inFile(path))
  return reader.finish()
}

const NUMBER_ROLES = ['volume', 'amount', 'odometer', 'counter', 'level-before', 'level-after', 'measured'] as const
const PLACE_ROLES = ['station', 'name', 'address', 'city', 'tax-id'] as const

type Texts = Record<(typeof NUMBER_ROLES)[number], string[]>
/** What a row says by itself. Its numbers and its date are read later, when their whole columns are known. */
type PartialRefuel = Pick<Refuel, 'line' | 'vehicle' | 'place' | 'product'> & { readonly unitLitres: number }

class StatementReader {
  readonly #read: (FileRefuels & { readonly columns: Columns<Role> })[] = []
  readonly #options: StatementOptions
  readonly #isJoined: boolean
  readonly #unusedColumns: Set<string>
  readonly #productOf: (name: string) => Product | undefined
  readonly #vehicleOf = cachedByText(plainNumber)
  readonly #litresPer = cachedByText((unit) =>
    litresPer(this.#options.isFirstEdition ? unit : unit.replaceAll('_', ' ')),
  )
  readonly #places = new Map<string, Place>()
  readonly #placeOf = cachedByText((cells) => this.#place(JSON.parse(cells)))
  #rows = 0

  /** @param isJoined a file may then lack what another one has */
  constructor(options: StatementOptions, isJoined: boolean) {
    this.#options = options
    this.#isJoined = isJoined
    this.#unusedColumns = new Set(options.column)
    this.#productOf = cachedByText(productReader(options.product ?? [], options.isFirstEdition))
  }

  async read(path: string, part: string | undefined): Promise<void> {
    const order = dateOrderOption(this.#options.dates)
    const table = await TableFile.open(path, { part }, this.#options.isFirstEdition ? undefined : STATEMENT_BYTES_MAX)
    const columns = this.#columnsOf(await table.head())
    const file: StatementFile = { path, part, isBill: isBill(columns), columns: columns.used, leftOut: new LeftOut() }
    const texts = Object.fromEntries(NUMBER_ROLES.map((role) => [role, []])) as unknown as Texts
    const roles = NUMBER_ROLES.filter((role) => columns.has(role))
    const partials: PartialRefuel[] = []
    const times = new DateColumn()
    for await (const row of table.rows()) {
      if (row.line <= columns.header.line) continue
      const refuel = this.#readRow(row, columns, file)
      if (typeof refuel === 'string') file.leftOut.add(row.line, refuel)
      else {
        this.#rows += 1
        partials.push(refuel)
        times.add(columns.cell(row, 'date'), columns.cell(row, 'time'))
        for (const role of roles) texts[role].push(columns.cell(row, role))
      }
      if (this.#rows > STATEMENT_ROWS_MAX) {
        throw badTable(`the files have more than ${STATEMENT_ROWS_MAX} refuels`, 'Survey fewer months at once.')
      }
    }
    const read = refuelsOf(file, partials, texts, times.read(order, usualOrder(columns)))
    if (!read.refuels.some(({ litres }) => litres > 0 || !file.isBill)) {
      throw noRows(file.isBill ? 'a refuel with a volume' : 'a refuel', file.leftOut)
    }
    this.#read.push({ ...read, columns })
  }

  finish(): Statement {
    const read = this.#read
    const files = read.map(({ file }) => file)
    if (!this.#isJoined) return { files, refuels: read.flatMap(({ refuels }) => refuels) }
    const [unused] = this.#unusedColumns
    if (unused !== undefined) throw usage(`no file has the column given in --column ${unused}`, 'Check its title.')
    const all = read.map(({ columns }) => columns)
    if (!all.some(isBill)) for (const columns of all) needBill(columns)
    if (!all.some((it) => MEASURE_ROLES.some((role) => it.has(role)))) all[0]?.need(...MEASURE_ROLES)
    return { files, refuels: joinFiles(read) }
  }

  #columnsOf(head: readonly Row[]): Columns<Role> {
    const named = (this.#options.column ?? []).filter((option) => !this.#isJoined || appliesTo(head, option))
    for (const option of named) this.#unusedColumns.delete(option)
    const columns = columnsOf(head, named, this.#options.isFirstEdition === true)
    for (const role of ['vehicle', 'date'] as const) columns.need(role)
    const isMeasured = MEASURE_ROLES.some((role) => columns.has(role))
    if (!this.#isJoined || !isMeasured) needBill(columns)
    if (!this.#isJoined) columns.need(...MEASURE_ROLES)
    if (columns.has('level-after')) columns.need('level-before', 'measured')
    if (isBill(columns) && this.#productOf('') === undefined) columns.need('product')
    return columns
  }

  /** Returns what a row says by itself, or why it is no refuel. */
  #readRow(row: Row, columns: Columns<Role>, file: StatementFile): PartialRefuel | string {
    const noData = whyNoData(row, columns.header)
    if (noData !== undefined) return noData
    if (widthOf(row) > columns.header.cells.length) return 'more cells than the header'
    const vehicle = this.#vehicleOf(columns.cell(row, 'vehicle'))
    if (vehicle === '') return 'no vehicle'
    // Only its measurements are used, and its partner in a bill has the station and the product.
    if (!file.isBill) return { line: row.line, vehicle, place: undefined, product: 'gas', unitLitres: Number.NaN }
    const name = columns.cell(row, 'product')
    const product = this.#productOf(name)
    if (product === undefined) return `unknown product ${quoted(name)} (--product names it)`
    if (product === 'other') return 'no fuel'
    if (!this.#options.isFirstEdition)
      for (const role of ['station', 'tax-id'] as const) refuseRounded(columns.cell(row, role), row.line)
    const place = this.#placeOf(JSON.stringify(PLACE_ROLES.map((role) => columns.cell(row, role))))
    const unitLitres = this.#litresPer(columns.cell(row, 'unit') || columns.title('volume'))
    return { line: row.line, vehicle, place, product, unitLitres }
  }

  #place([id = '', name = '', address = '', city = '', taxId = '']: readonly string[]): Place | undefined {
    const read: Place = { id, name, address, city, taxId }
    if (placeLabel(read) === '') return undefined
    const key = placeKey(read)
    const place = this.#places.get(key) ?? read
    this.#places.set(key, place)
    // The spelling that is shown must not depend on the order of the files.
    if (this.#isJoined && JSON.stringify(read) < JSON.stringify(place)) Object.assign(place, read)
    return place
  }
}

function refuelsOf(
  file: StatementFile,
  partials: readonly PartialRefuel[],
  texts: Texts,
  times: Float64Array,
): FileRefuels {
  const refuels: Refuel[] = []
  let stepLitres = Number.POSITIVE_INFINITY
  const column = (role: keyof Texts, ambiguousAs: 'decimal' | 'thousands' = 'decimal') => {
    const numbers = numbersOf(texts[role], ambiguousAs)
    // The texts of millions of rows take much memory, so each column is released as soon as it is read.
    texts[role] = []
    return (i: number): number => numbers[i] ?? Number.NaN
  }
  const [volume, amount] = [column('volume'), column('amount')]
  const [odometer, counter] = [column('odometer', 'thousands'), column('counter', 'thousands')]
  const [before, after, measured] = [column('level-before'), column('level-after'), column('measured')]
  for (const [i, { line, vehicle, place, product, unitLitres }] of partials.entries()) {
    const timeMs = times[i] ?? Number.NaN
    if (Number.isNaN(timeMs)) {
      file.leftOut.add(line, 'no date, or one that is not formatted as a date')
      continue
    }
    stepLitres = Math.min(stepLitres, lastPlaceOf(volume(i)) * unitLitres || stepLitres)
    refuels.push({
      file,
      line,
      vehicle,
      timeMs,
      place,
      product,
      litres: volume(i) * unitLitres,
      isRound: volume(i) % 5 === 0 || (amount(i) > 0 && amount(i) % 5 === 0),
      odometer: odometer(i),
      counter: counter(i),
      rise: Number.isNaN(measured(i)) ? after(i) - before(i) : measured(i),
      level: after(i),
    })
  }
  return { file, refuels, stepLitres }
}

/** @example lastPlaceOf(12.25) // 0.01 */
const lastPlaceOf = (number: number): number =>
  [1, 0.1, 0.01].find((place) => Math.abs(number / place - Math.round(number / place)) < 1e-6) ?? 0.001

/** Brazilian cards write the day first, and WEX the month. */
function usualOrder(columns: Columns<Role>): DateOrder | undefined {
  if (/^data\b/.test(plainText(columns.title('date')))) return 'dmy'
  return plainText(columns.title('station')) === 'merchant site id' ? 'mdy' : undefined
}
