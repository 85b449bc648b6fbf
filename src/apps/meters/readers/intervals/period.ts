import { MINUTE_MS } from '../../../../base/units.ts'
import { INTERVALS_MAX } from '../../../../contracts/measuring/model.ts'
import { badTable, quoted, titleList } from '../../../tables/index.ts'
import type { ParsedOptions } from './options.ts'
import { type Edge, firstInstant, intervalMinutesOf, isoTime, type TimedRow } from './timeline.ts'

/**
 * Selects the rows between `--from` and `--until`, and checks that their intervals are consecutive and do not exceed
 * the number allowed in one measurement result.
 */

/**
 * Returns the rows between `--from` and `--until`.
 * @param edge `reading` for a register, which has one more row than it has intervals
 */
export function rowsInPeriod(
  all: readonly TimedRow[],
  edge: Edge | 'reading',
  minutes: number,
  { from, until }: ParsedOptions,
): TimedRow[] {
  const shift = edge === 'end' ? minutes * MINUTE_MS : 0
  const end = (until ?? Number.POSITIVE_INFINITY) + (edge === 'reading' ? minutes * MINUTE_MS : 0)
  return all.filter(({ time }) => time.local - shift >= (from ?? Number.NEGATIVE_INFINITY) && time.local - shift < end)
}

/**
 * Checks that the rows are consecutive, and returns the start of the first interval.
 * @throws EtalonError `cli/bad-table`
 */
export function startOf(
  rows: readonly TimedRow[],
  edge: Edge | 'reading',
  minutes: number,
  { zone, from, until }: ParsedOptions,
  notes: string[],
): number {
  const [first, ...others] = rows
  const steps = rows.length - (edge === 'reading' ? 1 : 0)
  if (first === undefined || steps === 0)
    throw badTable('the table has no interval in the period', 'Check the file, --from and --until.')
  const stepMs = minutes * MINUTE_MS
  const shift = edge === 'end' ? stepMs : 0
  refuseTooMany(steps, minutes, rows.at((INTERVALS_MAX * intervalMinutesOf(minutes)) / minutes - steps)?.line)
  const startMs = firstInstant([first, ...others], { zone, stepMs, edge: edge === 'end' ? edge : 'start' }) - shift
  if (startMs < 0) throw badTable('the time is before 1970', 'Correct the date.', first.line)
  const lastLocal = (others.at(-1) ?? first).time.local + (edge === 'start' ? stepMs : 0)
  if (from !== undefined && first.time.local - shift > from)
    notes.push('the table does not cover the start of the period')
  if (until !== undefined && lastLocal < until) notes.push('the table does not cover the end of the period')
  return startMs
}

export function refuseTooMany(steps: number, minutes: number, line?: number): void {
  const count = Math.ceil((steps * minutes) / intervalMinutesOf(minutes))
  if (count <= INTERVALS_MAX) return
  const why = `the file has ${count} intervals, and one result covers at most ${INTERVALS_MAX}`
  throw badTable(why, 'Choose a month with --from and --until.', line)
}

export function refusePartialInterval(startMs: number, steps: number, minutes: number): void {
  const length = intervalMinutesOf(minutes)
  const within = [startMs, startMs + steps * minutes * MINUTE_MS].find((it) => it % (length * MINUTE_MS) !== 0)
  if (within === undefined) return
  const why = `the values ${within === startMs ? 'start' : 'end'} at ${isoTime(within)}, within an interval of ${length} minutes`
  throw badTable(why, 'Choose whole intervals with --from and --until.')
}

/**
 * Rejects a table that repeats each time for several meters or kinds of value. The error names the column that
 * distinguishes the rows.
 */
export function refuseMixedRows(header: readonly string[], rows: readonly TimedRow[], values: readonly number[]): void {
  const firsts = new Map(rows.toReversed().map((row) => [row.time.text, row]))
  const repeated = rows.filter((row) => firsts.get(row.time.text) !== row)
  // If the repeated times fall in no more than two distinct hours of the day, clocks being set back can explain them.
  if (new Set(repeated.map(({ time }) => Math.floor(time.local / 3_600_000) % 24)).size <= 2) return
  for (const [i, title] of header.entries()) {
    const apart = repeated.filter(({ time, cells }) => firsts.get(time.text)?.cells[i] !== cells[i])
    if (values.includes(i) || apart.length < repeated.length * 0.9) continue
    const texts = [...new Set(rows.map(({ cells }) => cells[i] ?? ''))]
    if (texts.length * 3 > rows.length) continue
    const why = `the times are repeated, because the column ${quoted(title)} has ${titleList(texts.slice(0, 10))}`
    throw badTable(why, `Choose the rows of one of them with --where ${i + 1}=TEXT.`, repeated[0]?.line)
  }
}
