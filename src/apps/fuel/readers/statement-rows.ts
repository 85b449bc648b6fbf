import type { TableFile } from '../../tables/index.ts'
import { badTable, type DateOrder, type Row, serialDate, whyNoData, widthOf } from '../../tables/index.ts'
import { type Columns, plainText } from './columns.ts'
import { noRows } from './left-out.ts'
import { type Place, placeKey, placeLabel, plainNumber, refuseRounded } from './places.ts'
import { type Product, productReader } from './products.ts'
import { isNozzleTitle, PumpColumn, withAgreedPumps } from './pumps.ts'
import type { Reading } from './reading.ts'
import type { FileRefuels, Refuel, StatementFile } from './refuel.ts'
import type { Role } from './statement-columns.ts'
import { cachedByText, DateColumn, flagOf, GALLON_LITRES, numbersOf } from './values.ts'

/** Reads tables with one row for each refuel: card statements, pools, and the refuelling events of telematics. */

/**
 * Maximum number of refuels across all files in a survey.
 * @limit rows. Beyond the limit: `cli/bad-table`
 */
export const STATEMENT_ROWS_MAX = 3_000_000

const litresPer = (unit: string): number => (/^(?:ga|gl|units$)|\bgal/i.test(unit) ? GALLON_LITRES : 1)

const NUMBER_ROLES = ['volume', 'amount', 'odometer', 'counter', 'level-before', 'level-after', 'measured'] as const
const PLACE_ROLES = ['station', 'name', 'address', 'city', 'tax-id'] as const

type Texts = Record<(typeof NUMBER_ROLES)[number], string[]>
/**
 * The fields that can be read from a single row. Numbers and dates are parsed later, once their whole columns are
 * known.
 */
interface UnknownProduct {
  readonly productName: string
}

type PartialRefuel = Pick<Refuel, 'line' | 'vehicle' | 'place' | 'product'> & {
  readonly unitLitres: number
  readonly pump?: string | undefined
  readonly pooled?: Pooled
}
type Pooled = Pick<Refuel, 'member' | 'followsGap'> & { readonly isRound?: boolean }

export class RowReader {
  /** Maps each normalized vehicle name to the first spelling seen. */
  readonly spellings = new Map<string, string>()
  readonly productOf: (name: string) => Product | undefined
  readonly vehicleOf = cachedByText((name) => {
    const vehicle = plainNumber(name)
    if (!this.spellings.has(vehicle)) this.spellings.set(vehicle, name)
    return vehicle
  })
  readonly #reading: Reading
  readonly #isJoined: boolean
  readonly #litresPer = cachedByText((unit) => litresPer(this.#reading === 1 ? unit : unit.replaceAll('_', ' ')))
  readonly #places = new Map<string, Place>()
  readonly #placeOf = cachedByText((cells) => this.#place(JSON.parse(cells)))
  #rows = 0

  /** @param products options such as `V-Power=gasoline` */
  constructor(reading: Reading, isJoined: boolean, products: readonly string[]) {
    this.#reading = reading
    this.#isJoined = isJoined
    this.productOf = cachedByText(productReader(products, reading))
  }

  /** @throws EtalonError `cli/unreadable`, `cli/bad-table` */
  async read(table: TableFile, columns: Columns<Role>, file: StatementFile, order?: DateOrder): Promise<FileRefuels> {
    const texts = Object.fromEntries(NUMBER_ROLES.map((role) => [role, []])) as unknown as Texts
    const roles = NUMBER_ROLES.filter((role) => columns.has(role))
    const partials: PartialRefuel[] = []
    const times = new DateColumn()
    const pumps = new PumpColumn()
    for await (const row of table.rows()) {
      if (row.line <= columns.header.line) continue
      const refuel = this.#readRow(row, columns, file, pumps)
      if (typeof refuel === 'string') file.leftOut.add(row.line, refuel)
      else if ('productName' in refuel) file.leftOut.addUnknownProduct(row.line, refuel.productName)
      else {
        this.#rows += 1
        partials.push(refuel)
        const date = columns.cell(row, 'date')
        times.add((this.#reading >= 5 && serialDate(date, 1900)) || date, columns.cell(row, 'time'))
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
    file.notes.push(...pumps.notes(columns.has('pump') ? undefined : columns.header.cells.find(isNozzleTitle)))
    return read
  }

  /** Returns the fields that can be read from this row alone, or the reason why the row is not a refuel. */
  #readRow(
    row: Row,
    columns: Columns<Role>,
    file: StatementFile,
    pumps: PumpColumn,
  ): PartialRefuel | UnknownProduct | string {
    const noData = whyNoData(row, columns.header)
    if (noData !== undefined) return noData
    if (widthOf(row) > columns.header.cells.length) return 'more cells than the header'
    const vehicle = this.vehicleOf(columns.cell(row, 'vehicle'))
    if (vehicle === '') return 'no vehicle'
    // In a file without billed volumes, only the row's measurements are used. The matching billed row supplies the
    // station and the product.
    if (!file.isBill) return { line: row.line, vehicle, place: undefined, product: 'gas', unitLitres: Number.NaN }
    const name = columns.cell(row, 'product')
    const product = this.productOf(name)
    if (product === undefined) return { productName: name }
    if (product === 'other') return 'no fuel'
    if (this.#reading > 1)
      for (const role of ['station', 'tax-id'] as const) refuseRounded(columns.cell(row, role), row.line)
    const place = this.#placeOf(JSON.stringify(PLACE_ROLES.map((role) => columns.cell(row, role))))
    const unitLitres = this.#litresPer(columns.cell(row, 'unit') || columns.title('volume'))
    const pump = pumps.read(columns.cell(row, 'pump'), row.line)
    const refuel = { line: row.line, vehicle, place, pump, product, unitLitres }
    return columns.has('member') ? { ...refuel, pooled: pooledOf(row, columns) } : refuel
  }

  #place([id = '', name = '', address = '', city = '', taxId = '']: readonly string[]): Place | undefined {
    const read: Place = { id, name, address, city, taxId }
    if (placeLabel(read) === '') return undefined
    const key = placeKey(read)
    const place = this.#places.get(key) ?? read
    this.#places.set(key, place)
    // Keep the spelling that sorts first, so that the displayed spelling does not depend on the order of the files.
    if (this.#isJoined && JSON.stringify(read) < JSON.stringify(place)) Object.assign(place, read)
    return place
  }
}

/**
 * Reads a pool's extra columns. `full` is yes, no, or `first`, which means a full tank after a refuel that the member
 * did not log.
 */
function pooledOf(row: Row, columns: Columns<Role>): Pooled {
  const [member, full] = [plainText(columns.cell(row, 'member')), columns.cell(row, 'full')]
  if (member === '') throw badTable('the row has no member', 'Make the pool again with `etalon fuel pool`.', row.line)
  if (full === '') return { member }
  if (plainText(full) === 'first') return { member, isRound: false, followsGap: true }
  return { member, isRound: !flagOf(full, row.line) }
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
    // The strings of millions of rows use a lot of memory, so each column is released as soon as it is parsed.
    texts[role] = []
    return (i: number): number => numbers[i] ?? Number.NaN
  }
  const [volume, amount] = [column('volume'), column('amount')]
  const [odometer, counter] = [column('odometer', 'thousands'), column('counter', 'thousands')]
  const [before, after, measured] = [column('level-before'), column('level-after'), column('measured')]
  for (const [i, { line, vehicle, place, pump, product, unitLitres, pooled }] of partials.entries()) {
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
      ...(pump !== undefined && { pump }),
      ...pooled,
    })
  }
  return { file, refuels: withAgreedPumps(refuels), stepLitres }
}

/**
 * Returns the place value of a number's last decimal digit, from 1 for an integer down to 0.001.
 * @example lastPlaceOf(12.25) // 0.01
 */
const lastPlaceOf = (number: number): number =>
  [1, 0.1, 0.01].find((place) => Math.abs(number / place - Math.round(number / place)) < 1e-6) ?? 0.001

/**
 * Returns the usual date order for a known layout. Brazilian card issuers write the day first, and the US issuer WEX
 * writes the month first.
 */
function usualOrder(columns: Columns<Role>): DateOrder | undefined {
  if (/^data\b/.test(plainText(columns.title('date')))) return 'dmy'
  return plainText(columns.title('station')) === 'merchant site id' ? 'mdy' : undefined
}
