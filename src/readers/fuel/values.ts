import { usage } from '../../base/errors.js'
import { type DateOrder, readClock, readDate } from '../table/dates.js'
import { type DecimalMark, decimalMarkOf, readingsWith } from '../table/numbers.js'
import { badTable, quoted } from '../table/records.js'

/** Columns of numbers and times. What a cell means can depend on the whole column, so they are read at the end. */

/** Returns a function that computes the value for each text once. */
export function remembering<T>(compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>()
  return (text) => {
    if (!known.has(text)) known.set(text, compute(text))
    return known.get(text) as T
  }
}

/** A currency before a number, and a currency or unit after it. */
const AROUND_NUMBER = /^(?:\p{L}{0,2}\p{Sc}|\p{Lu}{3} )\s*|(?<=\d)\s*[\p{L}\p{Sc}%]{1,8}$/gu

/**
 * Returns the numbers of a column, with NaN for other cells.
 * @param doubtful how to read `1.234` if no cell proves the decimal mark
 */
export function numbersOf(cells: readonly string[], doubtful: 'decimal' | 'thousands'): Float64Array {
  const texts = cells.map((cell) => cell.replace(AROUND_NUMBER, ''))
  // A whole number proves nothing, and most odometers are whole.
  const mark: DecimalMark | undefined = decimalMarkOf(texts.filter((text) => /[.,]/.test(text)))
  return Float64Array.from(texts, (text) => {
    if (/^\d{1,15}$/.test(text)) return Number(text)
    return readingsWith(text, mark).at(doubtful === 'decimal' ? 0 : -1) ?? Number.NaN
  })
}

/** @throws EtalonError `cli/usage` */
export function dateOrderOption(text: string | undefined): DateOrder | undefined {
  if (text === undefined || text === 'dmy' || text === 'mdy') return text
  throw usage(`--dates cannot be ${text}`, 'Use dmy or mdy.')
}

const DAY_AND_CLOCK = /^(.*?\d)(?:T|,? +)(\d\d?:\d\d.*)$/

/**
 * Returns the times of a column, with NaN for other cells. A time without an offset counts as UTC.
 * @param clocks times of day, if they have a column of their own
 * @param order the one that the user has named
 * @param usual the order of the layout, in case the dates allow both
 * @throws EtalonError `cli/bad-table`
 */
export function timesOf(
  cells: readonly string[],
  clocks: readonly string[],
  order: DateOrder | undefined,
  usual: DateOrder | undefined,
): Float64Array {
  const days = new Set(cells.map((cell) => DAY_AND_CLOCK.exec(cell)?.[1] ?? cell))
  const chosen = order ?? orderOf([...days], usual)
  const dayMs = remembering((day) => readDate(day, chosen)?.ms ?? Number.NaN)
  const clockMs = remembering((clock) => readClock(clock) ?? 0)
  return Float64Array.from(cells, (cell, i) => {
    const [, day = cell, clock = ''] = DAY_AND_CLOCK.exec(cell) ?? []
    return dayMs(day) + clockMs(clocks[i] || clock)
  })
}

function orderOf(days: readonly string[], usual: DateOrder | undefined): DateOrder {
  const differing = days.filter((day) => readDate(day, 'dmy')?.ms !== readDate(day, 'mdy')?.ms)
  const [first] = differing
  if (first === undefined) return 'dmy'
  const fits = (order: DateOrder): number => differing.filter((day) => readDate(day, order) !== undefined).length
  const difference = fits('dmy') - fits('mdy')
  if (difference !== 0) return difference > 0 ? 'dmy' : 'mdy'
  if (usual !== undefined) return usual
  throw badTable(`${quoted(first)} may have the day or the month first`, 'Add --dates dmy or --dates mdy.')
}
