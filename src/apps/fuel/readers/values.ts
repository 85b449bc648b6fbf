import {
  badTable,
  type DateOrder,
  decimalMarkOf,
  possibleNumbersWith,
  quoted,
  readClock,
  readDate,
} from '../../tables/index.ts'
import type { MonthNames } from './month-names.ts'

/**
 * Parses columns of numbers and times. A cell's meaning can depend on the other cells, so each column is parsed as a
 * whole.
 */

/** Memoizes a function of one string. */
export function cachedByText<T>(compute: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>()
  return (text) => {
    const value = known.get(text)
    if (value !== undefined || known.has(text)) return value as T
    // V8 stores a cell as a slice of the text that it was split from. Without a copy, the cache would keep all that
    // text.
    const copy = Buffer.from(text).toString()
    const computed = compute(copy)
    known.set(copy, computed)
    return computed
  }
}

/** Matches a currency before a number, and a currency or unit after it. */
const AROUND_NUMBER = /^(?:\p{L}{0,2}\p{Sc}|\p{Lu}{3} )\s*|(?<=\d)\s*[\p{L}\p{Sc}%]{1,8}$/gu

/**
 * Parses a column of numbers. A cell that is not a number becomes NaN.
 * @param ambiguousAs how to read the separator in `1.234` if no cell shows which decimal mark the column uses
 */
export function numbersOf(cells: readonly string[], ambiguousAs: 'decimal' | 'thousands'): Float64Array {
  const bare = (cell: string): string => cell.replace(AROUND_NUMBER, '')
  // Integers reveal nothing about the decimal mark. Skipping them saves time, since most odometer values are integers.
  const isWhole = (cell: string): boolean => /^\d{1,15}$/.test(cell)
  const others = [...new Set(cells.filter((cell) => !isWhole(cell)))]
  const mark = decimalMarkOf(others.map(bare))
  const place = ambiguousAs === 'decimal' ? 0 : -1
  const numbers = new Map(others.map((cell) => [cell, possibleNumbersWith(bare(cell), mark).at(place)]))
  return Float64Array.from(cells, (cell) => (isWhole(cell) ? Number(cell) : (numbers.get(cell) ?? Number.NaN)))
}

export const GALLON_LITRES = 3.785_411_784

/**
 * Parses a yes/no value in the forms that apps and spreadsheets use.
 * @throws EtalonError `cli/bad-table`
 */
export function flagOf(cell: string, line: number): boolean {
  if (/^(?:1(?:[.,]0+)?|y|yes|true|wahr|ja|sim|s[iíì]|oui|tak)$/i.test(cell)) return true
  if (/^(?:|0(?:[.,]0+)?|n|no|false|falsch|nein|nee|n[aã]o|non|nie)$/i.test(cell)) return false
  throw badTable(`${quoted(cell)} is neither yes nor no`, 'Correct the cell, or export the file in English.', line)
}

const DAY_AND_CLOCK = /^(.*?\d)(?:T|,? +)(\d\d?:\d\d.*)$/

/** Parses a column of dates. A time without an offset is treated as UTC. */
export class DateColumn {
  readonly #days: string[] = []
  readonly #clocksMs: number[] = []
  readonly #sameDay = cachedByText((day) => day)
  readonly #clockMs = cachedByText((clock) => readClock(clock) ?? 0)

  /** @param clock the time of day, if it has a column of its own */
  add(cell: string, clock: string): void {
    const [, day = cell, ownClock = ''] = DAY_AND_CLOCK.exec(cell) ?? []
    this.#days.push(this.#sameDay(day))
    this.#clocksMs.push(this.#clockMs(clock || ownClock))
  }

  /**
   * Returns the times in ms, with NaN for cells without a date.
   * @param order the date order that the user specified
   * @param usual the usual date order for this layout, used if the dates fit both orders
   * @param months translates month names from other languages. It is not passed for fuel card statements, whose reports
   * must be reproducible on any machine.
   * @throws EtalonError `cli/bad-table`
   */
  read(order: DateOrder | undefined, usual: DateOrder | undefined, months?: MonthNames): Float64Array {
    const days = [...new Set(this.#days)]
    const chosen = order ?? orderOf(days, usual)
    const english = months?.inEnglish(days) ?? days
    const dayMs = new Map(english.map((day, i) => [days[i], readDate(day, chosen)?.ms]))
    return Float64Array.from(this.#days, (day, i) => (dayMs.get(day) ?? Number.NaN) + (this.#clocksMs[i] ?? 0))
  }
}

function orderOf(days: readonly string[], usual: DateOrder | undefined): DateOrder {
  const differing = days.filter((day) => readDate(day, 'dmy')?.ms !== readDate(day, 'mdy')?.ms)
  const [first] = differing
  if (first === undefined) return 'dmy'
  const fits = (order: DateOrder): number => differing.filter((day) => readDate(day, order) !== undefined).length
  const difference = fits('dmy') - fits('mdy')
  if (difference !== 0) return difference > 0 ? 'dmy' : 'mdy'
  if (usual !== undefined) return usual
  throw badTable(
    `${quoted(first)} is ambiguous: the day or the month could come first`,
    'Add --dates dmy or --dates mdy.',
  )
}
