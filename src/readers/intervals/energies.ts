import {
  addDecimals,
  type Decimal,
  decimalOf,
  divideRounded,
  formatDecimal,
  multiplyDecimals,
  parseDecimal,
  subtractDecimals,
  tenTo,
} from '../../formats/frozen/decimal.js'
import { type DecimalMark, decimalMarkOf, exactReadings, isBlank } from '../table/numbers.js'
import { badTable, quoted, type Row } from '../table/records.js'
import { columnNamed, plainTitle, type Table } from '../table/table.js'
import { isTime, prefer } from './stamps.js'

/** The values of interval data: their column, their unit, and their exact energy. */

/**
 * Energy of one interval, as the contract bounds it.
 * @limit W h: `cli/bad-table`
 */
const WATT_HOURS_MAX = 1_000_000_000n

/** Watts or watt hours in each unit. A power is the mean over its interval. */
const FACTORS = { Wh: 1, kWh: 1_000, MWh: 1_000_000, W: 1, kW: 1_000, MW: 1_000_000 } as const
export type Unit = keyof typeof FACTORS
export const UNITS = Object.keys(FACTORS) as readonly Unit[]

/** Only the letter case tells mega from milli. */
export const unitNamed = (text: string): Unit | undefined =>
  text.startsWith('m') ? undefined : UNITS.find((it) => it.toLowerCase() === joined(text).toLowerCase())

const ANY_UNIT = /(?<![\p{L}\d/])(?:[kmg]?(?:wh?|varh?|vah?)|therms?|ccf|m3|m³|gal|[mg]j)(?![\p{L}\d/])/iu
const FACTOR = /(?<![\d.,])(?:10{2,9}|1[.,]000|0[.,]0{0,9}1)(?![\d.,])|\b(?:kilo|mega|milli)\b/i
const UNIT_TITLE = /^(?:units?(?: of measure\w*)?|uom|(?:mass|maß|mengen)?einheit|unidade(?: de medida)?)$/
const ENERGY =
  /usage|consum|verbrauch|bezug|energ|import|deliver|arbeit|lastgang|leistung|power|potencia|\b(?:value|wert|messwert|valor|menge|quantity|reading)\b/
const OTHER =
  /export|feed|einspeis|lieferung|erzeug|generat|solar|receiv|injet|gerac|gerad|reactive|reativ|blind|cost|price|kosten|preis|preco|custo|[$€]|\b(?:eur|usd|brl|max\w*|peak|demand|status|2 8 0|2 29 0)\b/
const REGISTER = /za?e?hlerstand|(?:meter|register) read|\bregister\b|cumul|kumul|leitura|\b1 8 0\b/

export const isEnergyTitle = (title: string): boolean =>
  ANY_UNIT.test(title) || ENERGY.test(plainTitle(title)) || REGISTER.test(plainTitle(title))

export const isRegisterTitle = (title: string): boolean => REGISTER.test(plainTitle(title))

/** Joins a unit that is written apart, such as `kW h` or `k_wh`. Its parts are other units. */
const joined = (text: string): string =>
  text.replace(/(?<!\p{L})(?:([kmg])[\s_.-])?([kmg]?w)(?:[\s_.·*-]?(h))?(?!\p{L})/giu, '$1$2$3')

function unitIn(title: string): string | undefined {
  const words = joined(title.replace(/(?<=[a-z]{3})(?=[KM]?W)/, ' '))
  // With a factor such as `kWh x 1000`, the unit is not one of the known ones.
  return ANY_UNIT.test(words) && FACTOR.test(words) ? title : ANY_UNIT.exec(words)?.[0]
}

/** Splits a cell such as `0,25 kWh`. */
function split(cell: string): { readonly text: string; readonly unit: string | undefined } {
  const [, text = cell, unit] = /^(.{0,63}\d) ?([a-z]{1,6})$/i.exec(cell) ?? []
  return { text, unit }
}

/** Returns the index of the column with the energy. @throws EtalonError `cli/bad-table`, `cli/usage` */
export function valueColumn({ header, headerLine, rows }: Table, named: string | undefined): number {
  if (named !== undefined) return columnNamed(header, named)
  const columns = header.map((title, index) => {
    const cells = rows.slice(0, 8).map((row) => row.cells[index] ?? '')
    const unit = unitIn(title) ?? cells.map((it) => split(it).unit).find((it) => ANY_UNIT.test(it ?? ''))
    const isNumeric = cells.some((it) => exactReadings(split(it).text).length > 0 && !isTime(it))
    return { title, index, unit, isNumeric }
  })
  const titled = columns.filter(({ title, unit }) => unit !== undefined || isEnergyTitle(title))
  const numeric = columns.filter(({ isNumeric }) => isNumeric)
  const own = (titled.length > 0 ? titled : numeric).filter(({ title }) => !OTHER.test(plainTitle(title)))
  const filled = prefer(own, ({ isNumeric }) => isNumeric)
  const energies = prefer(filled, ({ unit }) => unit === undefined || /wh$/i.test(unit))
  const [best, second] = prefer(energies, ({ title }) => !isRegisterTitle(title))
  if (best !== undefined && second === undefined) return best.index
  const titles = (best === undefined ? columns : energies).slice(0, 20).map(({ title }) => quoted(title))
  const why =
    best === undefined
      ? 'no column is named as the consumed energy; the table has'
      : 'several columns may be the energy:'
  throw badTable(`${why} ${titles.join(', ')}`, 'Choose one with --column.', headerLine || undefined)
}

export interface Value {
  readonly line: number
  readonly text: string
  readonly amount: Decimal
}

/**
 * Reads the values of some rows, in the unit on which title, rows and option agree.
 * @throws EtalonError `cli/bad-table`
 */
export function valuesOf(
  table: Table,
  index: number,
  rows: readonly Row[],
  options: { readonly unit: Unit | undefined; readonly mark: DecimalMark | undefined },
): { readonly unit: Unit; readonly values: readonly Value[] } {
  const unit = unitOf(table, index, rows, options.unit)
  const textOf = ({ cells }: Row): string => split(cells[index] ?? '').text
  const mark = options.mark ?? decimalMarkOf(table.rows.map(textOf))
  const values = rows.map((row) => {
    const [text, { line }] = [textOf(row), row]
    const remedy = 'Correct the row, or choose a part with --from and --until.'
    if (isBlank(text)) throw badTable('the interval has no value', remedy, line)
    const [exact = '', other] = exactReadings(text, mark)
    if (other !== undefined) {
      throw badTable(`${text} may mean ${exact} or ${other}`, 'Use --decimal point or --decimal comma.', line)
    }
    const amount = parseDecimal(exact)
    if (amount === undefined) throw badTable(`${quoted(text)} is not a number`, 'Check --column and --decimal.', line)
    if (amount.unscaled < 0n)
      throw badTable(`the value ${text} is negative`, 'Export consumption without feed-in.', line)
    return { line, text, amount }
  })
  return { unit, values }
}

function unitOf({ header, headerLine }: Table, index: number, rows: readonly Row[], given: Unit | undefined): Unit {
  const title = header[index] ?? ''
  const columns = header.flatMap((it, i) => (UNIT_TITLE.test(plainTitle(it)) ? [i] : []))
  const column = columns.find((i) => i > index) ?? columns.at(-1) ?? -1
  const stated = [
    { line: headerLine, text: unitIn(title) },
    ...rows.flatMap(({ line, cells }) =>
      [cells[column], split(cells[index] ?? '').unit].map((text) => ({ line, text })),
    ),
  ]
  let unit = given
  for (const { line, text } of stated) {
    if (text === undefined || text === '') continue
    const own = unitNamed(text)
    if (own === undefined)
      throw badTable(`the unit ${quoted(text)} is not known`, `Use ${UNITS.join(', ')}, or check --column.`, line)
    if (unit !== undefined && own !== unit) {
      throw badTable(`the unit is ${own}, not ${unit}`, 'Use one unit in the table, and leave out --unit.', line)
    }
    unit = own
  }
  if (unit !== undefined) return unit
  throw badTable(
    `the column ${quoted(title)} names no unit`,
    'Use --unit, such as --unit kWh.',
    headerLine || undefined,
  )
}

/** Returns whether values rise as those of a register do: never down, and either for long or from far above zero. */
export function looksLikeRegister(values: readonly Value[]): boolean {
  const numbers = values.map(({ amount }) => Number(formatDecimal(amount)))
  const steps = numbers.slice(1).map((it, i) => it - (numbers[i] ?? 0))
  const rises = steps.filter((it) => it > 0)
  if (rises.length === 0 || steps.some((it) => it < 0)) return false
  return rises.length >= 12 || (numbers[0] ?? 0) > 100 * rises.reduce((a, b) => Math.max(a, b))
}

/** Returns the differences between the readings of a register. */
export function differences(readings: readonly Value[]): Value[] {
  return readings.slice(1).map(({ line, text, amount }, i) => {
    const rise = subtractDecimals(amount, readings[i]?.amount ?? amount)
    if (rise.unscaled >= 0n) return { line, text: formatDecimal(rise), amount: rise }
    const remedy =
      'Choose a part with --from and --until, or use --values intervals if these are no readings of a register.'
    throw badTable(`the register falls to ${text}`, remedy, line)
  })
}

/**
 * Returns whole watt hours, which the contract takes.
 * @param mayRound whether to round; the running total is rounded, so the errors do not add up
 */
export function wattHoursOf(values: readonly Value[], unit: Unit, minutes: number, mayRound: boolean): number[] {
  const hours = unit.endsWith('h') ? decimalOf(1) : decimalOf((minutes * 100) / 60, 2)
  const factor = multiplyDecimals(decimalOf(FACTORS[unit]), hours)
  let total = decimalOf(0)
  let before = 0n
  return values.map(({ line, text, amount }) => {
    total = addDecimals(total, multiplyDecimals(amount, factor))
    if (!mayRound && total.unscaled % tenTo(total.places) !== 0n) {
      throw badTable(`${text} ${unit} is not a whole number of Wh`, 'Use --round. The contract takes whole Wh.', line)
    }
    const energy = divideRounded(total.unscaled, tenTo(total.places), 'half-even') - before
    if (energy > WATT_HOURS_MAX)
      throw badTable(`${text} ${unit} is more than 1 GWh`, 'Check --unit and --decimal.', line)
    before += energy
    return Number(energy)
  })
}
