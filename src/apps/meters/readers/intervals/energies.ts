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
} from '../../../../metrology/formats/frozen/decimal.ts'
import {
  badTable,
  type DecimalMark,
  decimalMarkOf,
  isBlank,
  isSpreadsheetError,
  possibleDecimals,
  quoted,
  type Row,
} from '../../../tables/index.ts'
import { MERGED_NUMBER } from '../../../unwrap/index.ts'
import type { Channel } from './channel.ts'
import type { ParsedOptions } from './options.ts'
import { isTime } from './time-columns.ts'
import { intervalMinutesOf } from './timeline.ts'
import { FACTORS, isPower, splitUnit, type Unit } from './units.ts'

/** Parses the values in interval data, and converts them to exact energies. */

/**
 * Maximum energy in one interval. The contract sets this limit.
 * @limit W h. Beyond the limit: `cli/bad-table`
 */
const WATT_HOURS_MAX = 1_000_000_000n

export interface Value {
  readonly line: number
  readonly text: string
  readonly amount: Decimal
}

const CORRECT_ROW = 'Correct the row, or choose a part with --from and --until.'

/**
 * Reads the value of each row. Multiple columns, such as one per tariff, are summed, and at least one must be filled.
 * @param isExport whether the values are feed-in, which a file may write as negative numbers throughout
 * @throws EtalonError `cli/bad-table`
 */
export function valuesOf(
  { table, columns }: Channel,
  rows: readonly Row[],
  given: DecimalMark | undefined,
  isExport: boolean,
): Value[] {
  const textsOf = ({ cells }: Row): string[] =>
    columns.map((i) => splitUnit(cells[i] ?? '').text).filter((it) => !isBlank(it))
  const mark = given ?? decimalMarkOf(table.rows.flatMap(textsOf))
  const values = rows.map((row) => {
    const { line } = row
    const texts = textsOf(row)
    if (columns.some((i) => row.cells[i] === MERGED_NUMBER)) {
      throw badTable('a value is merged over several rows', 'Give each row its own value.', line)
    }
    if (texts.length === 0) throw badTable('the interval has no value', CORRECT_ROW, line)
    return { line, text: texts.join(' + '), amount: texts.map((it) => amountOf(it, mark, line)).reduce(addDecimals) }
  })
  const negative = values.find(({ amount }) => amount.unscaled < 0n)
  if (negative === undefined) return values
  // A single negative value among zeros may be an error code such as -1, so it is not taken as feed-in.
  const isAlone = values.length > 1 && negative === values.findLast(({ amount }) => amount.unscaled < 0n)
  if (isExport && !isAlone && values.every(({ amount }) => amount.unscaled <= 0n)) {
    return values.map((it) => ({ ...it, amount: subtractDecimals(decimalOf(0), it.amount) }))
  }
  throw badTable(
    `the value ${negative.text} is negative`,
    'Export consumption and feed-in separately, not as a net value.',
    negative.line,
  )
}

function amountOf(text: string, mark: DecimalMark | undefined, line: number): Decimal {
  const [exact = '', other] = possibleDecimals(text, mark)
  if (other !== undefined)
    throw badTable(`${text} may mean ${exact} or ${other}`, 'Use --decimal point or --decimal comma.', line)
  const amount = parseDecimal(exact)
  if (amount !== undefined) return amount
  if (!isSpreadsheetError(text) && !isTime(text))
    throw badTable(`${quoted(text)} is not a number`, 'Check the row, --column and --decimal.', line)
  throw badTable(
    `${quoted(text)} is not a number: a spreadsheet has replaced it`,
    'Use the file as it was exported.',
    line,
  )
}

export const READ_PARTS = 'If the meter was exchanged or the reading is faulty, read each part with --from and --until.'

/** Returns the differences between consecutive register readings. */
export function differences(readings: readonly Value[]): Value[] {
  return readings.slice(1).map(({ line, amount }, i) => {
    const rise = subtractDecimals(amount, readings[i]?.amount ?? amount)
    return { line, text: formatDecimal(rise), amount: rise }
  })
}

/**
 * Returns the energy of each interval in whole watt hours. Steps that are too short for the contract are summed into
 * intervals of a length that it accepts. With `round`, the running total is rounded, so that rounding errors do not
 * accumulate.
 * @throws EtalonError `cli/bad-table`
 */
export function wattHoursOf(
  values: readonly Value[],
  unit: Unit,
  minutes: number,
  options: ParsedOptions,
  notes: string[],
): number[] {
  const { round, factor = decimalOf(1) } = options
  const perInterval = intervalMinutesOf(minutes) / minutes
  if (isPower(unit)) notes.push(`each value in ${unit} is taken as the mean power of its interval`)
  if (perInterval > 1) notes.push(`steps of ${minutes} minutes are added up to intervals of ${minutes * perInterval}`)
  if (round) notes.push('the running total is rounded to whole Wh')
  const wattMinutes = multiplyDecimals(decimalOf(FACTORS[unit] * (isPower(unit) ? minutes : 60)), factor)
  let total = decimalOf(0)
  let wattHoursSoFar = 0n
  const energies: number[] = []
  for (const [i, { line, text, amount }] of values.entries()) {
    total = addDecimals(total, multiplyDecimals(amount, wattMinutes))
    if ((i + 1) % perInterval !== 0) continue
    const divisor = 60n * tenTo(total.places)
    if (!round && total.unscaled % divisor !== 0n) {
      throw badTable(
        `${text} ${unit} is not a whole number of Wh`,
        'Use --round. The contract takes whole Wh.',
        line || undefined,
      )
    }
    const energy = divideRounded(total.unscaled, divisor, 'half-even') - wattHoursSoFar
    if (energy > WATT_HOURS_MAX)
      throw badTable(
        `${text} ${unit} is more than 1 GWh`,
        "That is the contract's limit for one interval. Check the value and its unit.",
        line || undefined,
      )
    wattHoursSoFar += energy
    energies.push(Number(energy))
  }
  return energies
}
