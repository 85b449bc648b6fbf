import { DAY_MS, HOUR_MS } from '../../../../base/units.ts'
import { badTable, type DateOrder, readClock, readDate } from '../../../tables/index.ts'
import type { MonthNames } from '../month-names.ts'
import { DateColumn, numbersOf } from '../values.ts'

/** The start of a trip in a file name, such as `2026-03-01 08-34-54.csv` or `trackLog-2026-Mar-01_08-34-54.csv`. */
const START_IN_NAME = /(\d{4})-(\d\d|\p{L}{3,4})\.?-(\d\d)[ _T](\d\d)[-_.:](\d\d)[-_.:](\d\d)[^/]*$/u
/** Numbers from this value upwards (September 2001) are treated as Unix times. */
const UNIX_SECONDS_MIN = 1e9

/** Parses a log's timestamps: dates, Unix times, or times within a trip whose start is given in the file name. */
export class LogClock {
  readonly #name: string
  readonly #months: MonthNames | undefined
  readonly #dates = new DateColumn()
  readonly #undated: string[] = []
  #isDated: boolean | undefined

  constructor(name: string, months?: MonthNames) {
    this.#name = name
    this.#months = months
  }

  /** @param clock the time of day, if it has a column of its own */
  add(cell: string, clock: string): void {
    this.#isDated ??= !/^[\d:]+(?:[.,]\d+)?$/.test(cell)
    if (this.#isDated) this.#dates.add(cell, clock === cell ? '' : clock)
    else this.#undated.push(cell)
  }

  /** Returns the times, with NaN for cells without one. @throws EtalonError `cli/bad-table` */
  read(order: DateOrder | undefined, usual: DateOrder | undefined): Float64Array {
    const timesMs = this.#isDated ? this.#dates.read(order, usual, this.#months) : this.#readUndated()
    if (timesMs.length === 0 || timesMs.some((it) => it % DAY_MS > 0)) return timesMs
    throw badTable(
      'the log has no date and time of day, so its levels cannot be matched to refuels',
      'Export it with both. If the app names its files after the start of the trip, keep that name.',
    )
  }

  #readUndated(): Float64Array {
    const cells = this.#undated
    // Require hours, minutes and seconds for a time of day, because a spreadsheet may have shortened 08:34:54.1 to
    // 34:54.1.
    const isClock = /:.*:/.test(cells[0] ?? '')
    const seconds = isClock
      ? Float64Array.from(cells, (it) => (readClock(it) ?? Number.NaN) / 1_000)
      : numbersOf(cells, 'decimal')
    const [first = 0] = seconds
    if (first >= UNIX_SECONDS_MIN) return seconds.map((it) => (first >= 1_000 * UNIX_SECONDS_MIN ? it : it * 1_000))
    const startMs = this.#startMs()
    // The cells hold seconds since either midnight or the start of the trip. If the first value is above one hour, they
    // are taken to count from midnight.
    const isTimeOfDay = isClock || first * 1_000 > HOUR_MS
    if (!isTimeOfDay) return seconds.map((it) => startMs + it * 1_000)
    return seconds.map((it) => startMs + (it - first) * 1_000 + ((first - it) * 1_000 > DAY_MS / 2 ? DAY_MS : 0))
  }

  #startMs(): number {
    const [, year, month, day, ...clock] = START_IN_NAME.exec(this.#name) ?? []
    const date = `${day}-${month}-${year}`
    return readDate(`${this.#months?.inEnglish([date])[0] ?? date} ${clock.join(':')}`, 'dmy')?.ms ?? Number.NaN
  }
}
