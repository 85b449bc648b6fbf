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
} from '../../../metrology/formats/frozen/decimal.js'
import { type DecimalMark, decimalMarkOf, exactReadings, isBlank, isSpreadsheetError } from '../table/numbers.js'
import { badTable, quoted, type Row } from '../table/records.js'
import { MERGED_NUMBER } from '../unwrap/merged-cells.js'
import type { Channel } from './channel.js'
import type { Settings } from './options.js'
import { isTime } from './time-columns.js'
import { intervalMinutesOf } from './timeline.js'
import { FACTORS, isPower, splitUnit, type Unit } from './units.js'

/** The values of interval data, and their exact energy. */

/**
 * Energy of one interval, as the contract bounds it.
 * @limit W h: `cli/bad-table`
 */
const WATT_HOURS_MAX = 1_000_000_000n

export interface Value {
  readonly line: number
  readonly text: string
  readonly amount: Decimal
}

const CORRECT = 'Correct the row, or choose a part with --from and --until.'

/**
 * Reads the values of some rows. Of several columns, such as those of tariffs, one must be filled.
 * @param isExport whether they are feed-in, which may be negative throughout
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
    const [texts, { line }] = [textsOf(row), row]
    if (columns.some((i) => row.cells[i] === MERGED_NUMBER)) {
      throw badTable('a value is merged over several rows', 'Give each row its own value.', line)
    }
    if (texts.length === 0) throw badTable('the interval has no value', CORRECT, line)
    return { line, text: texts.join(' + '), amount: texts.map((it) => amountOf(it, mark, line)).reduce(addDecimals) }
  })
  const negative = values.find(({ amount }) => amount.unscaled < 0n)
  if (negative === undefined) return values
  // One negative value among zeros may be a code, such as -1.
  const isAlone = values.length > 1 && negative === values.findLast(({ amount }) => amount.unscaled < 0n)
  if (isExport && !isAlone && values.every(({ amount }) => amount.unscaled <= 0n)) {
    return values.map((it) => ({ ...it, amount: subtractDecimals(decimalOf(0), it.amount) }))
  }
  throw badTable(
    `the value ${negative.text} is negative`,
    'Export consumption and feed-in apart, and not their balance.',
    negative.line,
  )
}

function amountOf(text: string, mark: DecimalMark | undefined, line: number): Decimal {
  const [exact = '', other] = exactReadings(text, mark)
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

/** Returns the differences between the readings of a register. */
export function differences(readings: readonly Value[]): Value[] {
  return readings.slice(1).map(({ line, amount }, i) => {
    const rise = subtractDecimals(amount, readings[i]?.amount ?? amount)
    return { line, text: formatDecimal(rise), amount: rise }
  })
}

/**
 * Returns whole watt hours for the intervals that the contract takes. Shorter ones are added up. With `round`, the
 * running total is rounded, so the errors do not add up.
 * @throws EtalonError `cli/bad-table`
 */
export function wattHoursOf(
  values: readonly Value[],
  unit: Unit,
  minutes: number,
  settings: Settings,
  notes: string[],
): number[] {
  const { round, factor = decimalOf(1) } = settings
  const perInterval = intervalMinutesOf(minutes) / minutes
  if (isPower(unit)) notes.push(`each value in ${unit} is taken as the mean power of its interval`)
  if (perInterval > 1) notes.push(`steps of ${minutes} minutes are added up to intervals of ${minutes * perInterval}`)
  if (round) notes.push('the running total is rounded to whole Wh')
  const wattMinutes = multiplyDecimals(decimalOf(FACTORS[unit] * (isPower(unit) ? minutes : 60)), factor)
  let total = decimalOf(0)
  let before = 0n
  return values.flatMap(({ line, text, amount }, i) => {
    total = addDecimals(total, multiplyDecimals(amount, wattMinutes))
    if ((i + 1) % perInterval !== 0) return []
    const divisor = 60n * tenTo(total.places)
    if (!round && total.unscaled % divisor !== 0n) {
      throw badTable(
        `${text} ${unit} is not a whole number of Wh`,
        'Use --round. The contract takes whole Wh.',
        line || undefined,
      )
    }
    const energy = divideRounded(total.unscaled, divisor, 'half-even') - before
    if (energy > WATT_HOURS_MAX)
      throw badTable(
        `${text} ${unit} is more than 1 GWh`,
        'The contract takes no more for one interval. Check the value and its unit.',
        line || undefined,
      )
    before += energy
    return [Number(energy)]
  })
}
