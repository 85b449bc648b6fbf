import { DAY_MS } from '../../../../base/units.ts'
import type { Table } from '../../../tables/index.ts'
import { badTable, quoted } from '../../../tables/index.ts'
import { instantsOf, type Zone } from '../zones.ts'
import type { Edge, WrittenTime } from './timeline.ts'
import { END, HOUR, START, says } from './words.ts'

/** Reads intervals that are identified by a date and a number, such as the hours 1 to 24. */

const PERIOD = /period|interval|slot|viertelstunde|quarter/
const numberIn = (cell = ''): number | undefined => (/^\d{1,3}$/.test(cell) ? Number(cell) : undefined)

/** Returns the index of the column that numbers the intervals within each day, or -1 if there is none. */
export function numberedColumn({ header, rows }: Table): number {
  return header.findIndex((title, i) => {
    if (!says(HOUR, title) && !says(PERIOD, title)) return false
    const numbers = [...new Set(rows.flatMap(({ cells }) => numberIn(cells[i]) ?? []))]
    return numbers.length > (says(HOUR, title) ? 1 : 22) && numbers.every((it) => it <= 300)
  })
}

/**
 * Returns the time of each row, and whether it marks the start or the end of the interval, if that can be determined.
 * @param days midnight on each row's date
 * @throws EtalonError `cli/bad-table`
 */
export function numberedTimes(
  { header, rows }: Table,
  index: number,
  days: readonly WrittenTime[],
  zone: Zone | undefined,
): { readonly times: readonly WrittenTime[]; readonly edge: Edge | undefined } {
  const title = header[index] ?? ''
  const lastOfDay = new Map<number | undefined, number>()
  const numbers: number[] = []
  for (const [i, { cells, line }] of rows.entries()) {
    const number = numberIn(cells[index])
    if (number === undefined)
      throw badTable(`${quoted(cells[index] ?? '')} is not an interval number`, 'Correct the row.', line)
    const day = days[i]?.local
    lastOfDay.set(day, Math.max(number, lastOfDay.get(day) ?? 0))
    numbers.push(number)
  }
  const highest = numbers.reduce((a, b) => Math.max(a, b))
  const perHour =
    says(HOUR, title) && highest <= 25 ? 1 : [1, 2, 4, 12].find((it) => highest >= 23 * it && highest <= 25 * it)
  if (perHour === undefined)
    throw badTable(`the numbers in ${quoted(title)} do not cover a day`, 'Export whole days.', rows[0]?.line)
  const stepMs = 3_600_000 / perHour
  const hasZero = numbers.includes(0)
  let countsFromOne = highest >= 24 * perHour
  const times: WrittenTime[] = []
  for (const [i, { text, local, offset }] of days.entries()) {
    const sinceMs = (numbers[i] ?? 0) * stepMs
    const byClock = { text: `${text} ${numbers[i]}`, local: local + sinceMs, offset }
    if (zone === undefined || offset !== undefined) {
      times.push(byClock)
      continue
    }
    const [start = 0, end = 0] = [local, local + DAY_MS].map((it) => instantsOf(it, zone, true)[0])
    // On the day of a clock change, the numbers may count elapsed time rather than clock time. The day's last number
    // then corresponds to 23 or 25 hours.
    const countsElapsed = end - start !== DAY_MS && (lastOfDay.get(local) ?? 0) * stepMs === end - start && !hasZero
    if (countsElapsed) {
      const instant = start + sinceMs
      countsFromOne = true
      times.push({ ...byClock, local: instant + zone(instant), offset: zone(instant) })
    } else times.push(byClock)
  }
  const titled = says(END, title) ? 'end' : says(START, title) ? 'start' : undefined
  return { times, edge: titled ?? (hasZero ? 'start' : countsFromOne ? 'end' : undefined) }
}
