import type { DateOrder } from '../table/dates.js'
import { badTable, inFile, quoted, type Row } from '../table/records.js'
import { whyNoData, widthOf } from '../table/table.js'
import { TableFile } from '../table/table-file.js'
import { Columns, plainText } from './columns.js'
import { LeftOut, noRows } from './left-out.js'
import { PLACE_TITLES, type Place, placeKey, placeLabel, plainNumber } from './places.js'
import { type Product, productReader } from './products.js'
import { cachedByText, DateColumn, dateOrderOption, numbersOf } from './values.js'

/** Statements of fuel cards, and exports of telematics: one row for each refuel. */

/**
 * Refuels in all files of one survey.
 * @limit rows: `cli/bad-table`
 */
export const STATEMENT_ROWS_MAX = 3_000_000

const TITLES = {
  vehicle: 'vehicle id, placa, vehicle, veiculo, plate, license plate, kennzeichen, targa, device id, device',
  date: 'transaction date, data transacao, data, date, date time, data hora, datum, timestamp',
  time: 'transaction time, hora, time, uhrzeit',
  station: 'merchant site id, codigo estabelecimento, station id, site id',
  ...PLACE_TITLES,
  product: 'product class, tipo combustivel, produto, combustivel, product, fuel type, fuel, kraftstoff',
  volume: 'units, litros, quantidade de litros, quantidade, volume, litres, liters, liter, gallons, quantity, menge',
  unit: 'unit of measure',
  amount: 'total fuel cost, valor emissao, valor total, amount, cost, betrag',
  odometer: 'current odometer, hodometro ou horimetro, hodometro, odometro, odometer, km atual, kilometerstand',
  counter: 'total fuel used, fuel counter',
  'level-before': 'level before, fuel level before, nivel antes',
  'level-after': 'level after, fuel level after, nivel depois',
  measured: 'derived volume, measured volume',
} as const

type Role = keyof typeof TITLES

/** Names of the columns that `--column` can set. */
export const STATEMENT_COLUMNS = Object.keys(TITLES)

export type StatementOptions = {
  /** Such as `vehicle=Unit No`. */
  readonly column?: readonly string[] | undefined
  /** Such as `V-Power=gasoline`. */
  readonly product?: readonly string[] | undefined
  readonly dates?: string | undefined
  readonly part?: string | undefined
}

export interface StatementFile {
  readonly path: string
  /** Titles of the columns that were read, by their roles. */
  readonly columns: Readonly<Record<string, string>>
  readonly leftOut: LeftOut
}

/** A number is NaN if the row lacks it. */
export interface Refuel {
  readonly file: StatementFile
  readonly line: number
  readonly vehicle: string
  readonly timeMs: number
  /** Rows of one station share one object. */
  readonly place: Place | undefined
  readonly product: Exclude<Product, 'other'>
  /** Billed volume. It is negative if the row cancels another. */
  readonly litres: number
  /** The driver probably asked for this volume or amount, and did not fill the tank. */
  readonly isRound: boolean
  /** Odometer and fuel counter may have any unit, because each vehicle is compared only with itself. */
  readonly odometer: number
  readonly counter: number
  /** Rise of the tank's level, and the level after it, in any unit. */
  readonly rise: number
  readonly level: number
}

export interface Statement {
  readonly files: readonly StatementFile[]
  readonly refuels: readonly Refuel[]
}

const GALLON_LITRES = 3.785_411_784
const litresPer = (unit: string): number => (/^(?:ga|gl|units$)|\bgal/i.test(unit) ? GALLON_LITRES : 1)

/** Reads the files of one fleet. They may overlap. @throws EtalonError `cli/unreadable`, `cli/bad-table`, `cli/usage` */
export async function readStatement(paths: readonly string[], options: StatementOptions = {}): Promise<Statement> {
  const reader = new StatementReader(options)
  for (const path of paths) await reader.read(path).catch(inFile(path))
  return { files: reader.files, refuels: reader.refuels }
}

const NUMBER_ROLES = ['volume', 'amount', 'odometer', 'counter', 'level-before', 'level-after', 'measured'] as const
const PLACE_ROLES = ['station', 'name', 'address', 'city', 'tax-id'] as const

type Texts = Record<(typeof NUMBER_ROLES)[number], string[]>
/** What a row says by itself. Its numbers and its date are read later, when their whole columns are known. */
type PartialRefuel = Pick<Refuel, 'line' | 'vehicle' | 'place' | 'product'> & { readonly unitLitres: number }

class StatementReader {
  readonly files: StatementFile[] = []
  readonly refuels: Refuel[] = []
  readonly #options: StatementOptions
  readonly #productOf: (name: string) => Product | undefined
  readonly #vehicleOf = cachedByText(plainNumber)
  readonly #litresPer = cachedByText(litresPer)
  readonly #places = new Map<string, Place>()
  readonly #placeOf = cachedByText((cells) => this.#place(JSON.parse(cells)))

  constructor(options: StatementOptions) {
    this.#options = options
    this.#productOf = cachedByText(productReader(options.product ?? []))
  }

  async read(path: string): Promise<void> {
    const order = dateOrderOption(this.#options.dates)
    const table = await TableFile.open(path, this.#options)
    const columns = await this.#columnsOf(table)
    const file: StatementFile = { path, columns: columns.used, leftOut: new LeftOut() }
    this.files.push(file)
    const texts = Object.fromEntries(NUMBER_ROLES.map((role) => [role, []])) as unknown as Texts
    const roles = NUMBER_ROLES.filter((role) => columns.has(role))
    const partials: PartialRefuel[] = []
    const times = new DateColumn()
    for await (const row of table.rows()) {
      if (row.line <= columns.header.line) continue
      const refuel = this.#readRow(row, columns)
      if (typeof refuel === 'string') file.leftOut.add(row.line, refuel)
      else {
        partials.push(refuel)
        times.add(columns.cell(row, 'date'), columns.cell(row, 'time'))
        for (const role of roles) texts[role].push(columns.cell(row, role))
      }
      if (this.refuels.length + partials.length > STATEMENT_ROWS_MAX) {
        throw badTable(`the files have more than ${STATEMENT_ROWS_MAX} refuels`, 'Survey fewer months at once.')
      }
    }
    const known = this.refuels.length
    this.#addRefuels(file, partials, texts, times.read(order, usualOrder(columns)))
    if (!this.refuels.slice(known).some(({ litres }) => litres > 0))
      throw noRows('a refuel with a volume', file.leftOut)
  }

  async #columnsOf(table: TableFile): Promise<Columns<Role>> {
    const columns = new Columns(await table.head(), TITLES, this.#options.column ?? [])
    for (const role of ['vehicle', 'date', 'volume'] as const) columns.need(role)
    columns.need('station', 'name', 'tax-id')
    columns.need('odometer', 'counter', 'level-after', 'measured')
    if (columns.has('level-after')) columns.need('level-before', 'measured')
    if (this.#productOf('') === undefined) columns.need('product')
    return columns
  }

  /** Returns what a row says by itself, or why it is no refuel. */
  #readRow(row: Row, columns: Columns<Role>): PartialRefuel | string {
    const noData = whyNoData(row, columns.header)
    if (noData !== undefined) return noData
    if (widthOf(row) > columns.header.cells.length) return 'more cells than the header'
    const vehicle = this.#vehicleOf(columns.cell(row, 'vehicle'))
    if (vehicle === '') return 'no vehicle'
    const name = columns.cell(row, 'product')
    const product = this.#productOf(name)
    if (product === undefined) return `unknown product ${quoted(name)} (--product names it)`
    if (product === 'other') return 'no fuel'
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
    return place
  }

  #addRefuels(file: StatementFile, partials: readonly PartialRefuel[], texts: Texts, times: Float64Array): void {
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
      this.refuels.push({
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
  }
}

/** Brazilian cards write the day first, and WEX the month. */
function usualOrder(columns: Columns<Role>): DateOrder | undefined {
  if (/^data\b/.test(plainText(columns.title('date')))) return 'dmy'
  return plainText(columns.title('station')) === 'merchant site id' ? 'mdy' : undefined
}
