import { DAY_MS, MINUTE_MS } from '../../../../base/units.ts'
import { badTable, quoted, type Row } from '../../../tables/index.ts'
import { instantsOf, type Zone } from '../zones.ts'

/** Converts the timestamps in a table to consecutive intervals in UTC. */

export type Edge = 'start' | 'end'

/** A timestamp as written in the table. Without an offset, a time zone is needed to resolve it to an instant. */
export interface WrittenTime {
  readonly text: string
  /** The local wall-clock time, in ms (see ../zones.ts). */
  readonly local: number
  /**
   * Offset from UTC in ms, if it is known: stated in the cell or its title, or taken from the time zone for a time that
   * already identifies an instant, such as a Unix time.
   */
  readonly offset: number | undefined
}

export interface TimedRow extends Row {
  readonly time: WrittenTime
  /** End of the interval, if the table gives both the start and the end. */
  readonly end: WrittenTime | undefined
}

export const STEP_MINUTES: readonly number[] = [1, 5, 10, 15, 30, 60]

/** Returns the shortest interval length that the contract accepts and that is a multiple of `step`, in minutes. */
export const intervalMinutesOf = (step: number): 15 | 30 | 60 => (15 % step === 0 ? 15 : 30 % step === 0 ? 30 : 60)

export const isoTime = (ms: number): string => new Date(ms).toISOString().replace('.000', '')

/**
 * Converts a time to approximate UTC, treating a missing offset as 0. That is accurate enough to find the order of the
 * rows and their usual step.
 */
const approximateUtcMs = ({ local, offset }: WrittenTime): number => local - (offset ?? 0)

/** Returns whether a row covers whole days, like the subtotal rows that some exports put between the intervals. */
export const coversWholeDays = ({ time, end }: TimedRow): boolean =>
  end !== undefined && end.local > time.local && time.local % DAY_MS === 0 && end.local % DAY_MS === 0

/** Returns whether the time goes backwards from one row to the next more often than it goes forwards. */
function isNewestFirst(rows: readonly TimedRow[]): boolean {
  return (
    rows.reduce(
      (sum, { time }, i) => sum + Math.sign(approximateUtcMs(time) - approximateUtcMs(rows[i - 1]?.time ?? time)),
      0,
    ) < 0
  )
}

/**
 * Returns the rows from the oldest to the newest. A table that is sorted by local time lists each time twice in a row
 * during the hour that repeats when clocks go back. The second row of each such pair is moved to the end of that hour.
 */
export function inOrder(rows: readonly TimedRow[], zone: Zone | undefined, notes: string[]): readonly TimedRow[] {
  const ascending = isNewestFirst(rows) ? rows.toReversed() : rows
  if (ascending !== rows) notes.push('the newest row comes first, so the table is read from its end')
  const isSecond = (i: number): boolean => {
    const { time } = ascending[i] ?? {}
    if (zone === undefined || time === undefined || time.offset !== undefined) return false
    return time.local === ascending[i - 1]?.time.local && instantsOf(time.local, zone, true).length === 2
  }
  const ordered: TimedRow[] = []
  let postponed: TimedRow[] = []
  for (const [i, row] of ascending.entries()) {
    if (!isSecond(i)) {
      ordered.push(row)
      continue
    }
    postponed.push(row)
    if (isSecond(i + 2)) continue
    if (postponed.length > 1) notes.push(`of two equal times up to line ${row.line}, the first is taken as summer time`)
    for (const later of postponed) ordered.push(later)
    postponed = []
  }
  return ordered
}

/** Returns the most common interval length in minutes, using the step to the next row if a row has no end time. */
export function stepOf(rows: readonly TimedRow[]): number {
  const counts = new Map<number, number>()
  for (const [i, { time, end }] of rows.entries()) {
    const ms = approximateUtcMs(end ?? rows[i + 1]?.time ?? time) - approximateUtcMs(time)
    // Round up, because some utilities write the end of a quarter hour as 00:14 or 00:14:59.
    const minutes = end === undefined || ms === MINUTE_MS ? ms / MINUTE_MS : Math.ceil(ms / (5 * MINUTE_MS)) * 5
    if (minutes > 0) counts.set(minutes, (counts.get(minutes) ?? 0) + 1)
  }
  const [minutes] = [...counts].sort((a, b) => b[1] - a[1] || a[0] - b[0])[0] ?? []
  const known = STEP_MINUTES.find((it) => it === minutes)
  if (known !== undefined) return known
  const line = rows[0]?.line
  if (minutes === undefined)
    throw badTable('the interval length cannot be inferred from a single time', 'Use --minutes.', line)
  throw badTable(`the intervals last ${minutes} minutes`, 'Export intervals of 5, 15, 30 or 60 minutes.', line)
}

/**
 * Infers whether the times mark the start or the end of their intervals, or returns `undefined` if that is unclear.
 *
 * Exports usually cover whole days, so start times begin at midnight and end times finish at midnight. For times with
 * an offset, that may be midnight as written or midnight in `zone`. For Unix times, it may be midnight in `zone` or in
 * UTC, and the result is `undefined` if the two disagree.
 */
export function edgeOf(
  rows: readonly TimedRow[],
  stepMs: number,
  zone: Zone | undefined,
  isUnix: boolean,
): Edge | undefined {
  const by = (clock: (time: WrittenTime) => number): Edge | undefined => {
    const [first, last] = [rows[0], rows.at(-1)].map((row) => row && clock(row.time) % DAY_MS)
    if (first === 0 && (rows.length === 1 || last !== 0)) return 'start'
    return first === stepMs && last === 0 ? 'end' : undefined
  }
  const written = by(({ local }) => local)
  if (zone === undefined || rows[0]?.time.offset === undefined) return written
  const other = by((time) => approximateUtcMs(time) + (isUnix ? 0 : zone(approximateUtcMs(time))))
  return isUnix && written !== undefined && other !== undefined && written !== other ? undefined : (written ?? other)
}

export interface Grid {
  readonly zone: Zone | undefined
  readonly stepMs: number
  readonly edge: Edge
}

const ZONE =
  'Use --zone with a name such as Europe/Berlin, or with an offset such as +01:00 if the clock never changes.'

/**
 * Returns the instant of the first row, after checking that each further row is one step later.
 * @throws EtalonError `cli/bad-table`
 */
export function firstInstant([first, ...others]: readonly [TimedRow, ...TimedRow[]], grid: Grid): number {
  // A time in the hour that repeats when clocks go back is ambiguous, so try each possible instant against the
  // following rows.
  const tried = possibleInstants(first.time, first.line, grid.zone, grid.edge === 'end').map((start) => {
    const at = [first, ...others].findIndex((row, i) => !fits(row, start + i * grid.stepMs, grid))
    return { start, at }
  })
  const [found, second] = tried.filter(({ at }) => at < 0)
  if (second !== undefined) {
    const why = `${quoted(first.time.text)} occurs twice, because clocks were set back`
    throw badTable(why, 'Use --zone with the offset that applies, such as +01:00.', first.line)
  }
  if (found === undefined) {
    const { start, at } = tried.reduce((best, it) => (it.at > best.at ? it : best))
    throw sequenceError(others[at - 1] ?? first, start + at * grid.stepMs, grid)
  }
  if (found.start % grid.stepMs === 0) return found.start
  const why = `${isoTime(found.start)} is not a multiple of ${grid.stepMs / MINUTE_MS} minutes`
  throw badTable(why, 'Check --zone, or export shorter intervals.', first.line)
}

function possibleInstants(
  { text, local, offset }: WrittenTime,
  line: number,
  zone: Zone | undefined,
  isEnd: boolean,
): number[] {
  if (offset !== undefined) return [local - offset]
  if (zone === undefined) throw badTable(`${quoted(text)} has no time zone`, ZONE, line)
  const instants = instantsOf(local, zone, isEnd)
  if (instants.length > 0) return instants
  throw badTable(`${quoted(text)} does not exist in this zone, because clocks were set forward`, ZONE, line)
}

function fits({ time, end, line }: TimedRow, expected: number, { zone, stepMs, edge }: Grid): boolean {
  if (!possibleInstants(time, line, zone, edge === 'end').includes(expected)) return false
  const early = end === undefined ? [0] : possibleInstants(end, line, zone, true).map((it) => expected + stepMs - it)
  return early.some((ms) => ms >= 0 && ms <= MINUTE_MS)
}

function sequenceError({ time, end, line }: TimedRow, expected: number, { zone, stepMs, edge }: Grid): Error {
  const instants = possibleInstants(time, line, zone, edge === 'end')
  const text = quoted(time.text)
  const minutes = stepMs / MINUTE_MS
  const part = 'or choose a part with --from and --until.'
  if (instants.includes(expected)) {
    const why = `the interval from ${text} to ${quoted(end?.text ?? '')} does not last ${minutes} minutes`
    return badTable(why, `Export intervals of one length, ${part}`, line)
  }
  const ahead = (instants.find((it) => it > expected) ?? instants.at(-1) ?? 0) - expected
  if (ahead % stepMs !== 0) {
    return badTable(`${text} is not ${minutes} minutes after the row before it`, `Correct the time, ${part}`, line)
  }
  const clocks = 'If clocks changed on that day, check --zone.'
  // In the hour that repeats when clocks go back, a duplicate row also matches a later instant. Do not report that as a
  // gap.
  if (ahead > 0 && !instants.includes(expected - stepMs)) {
    const why = `there is a gap of ${ahead / MINUTE_MS} minutes before ${text}`
    return badTable(why, `Add the missing rows, ${part} ${clocks}`, line)
  }
  const why = `the time ${text} is repeated or ${ahead > 0 ? 'follows a gap' : 'out of order'}`
  return badTable(why, `Export one meter and one register, sorted by time, ${part} ${clocks}`, line)
}
