import { badTable, quoted } from '../table/records.js'
import { DAY_MS, instantsOf, type Zone } from '../table/zones.js'
import type { Edge, Stamp, TimedRow } from './stamps.js'

/** From times as they are written to consecutive intervals in UTC. */

export const MINUTE_MS = 60_000
export const INTERVAL_MINUTES = [15, 30, 60] as const
export type IntervalMinutes = (typeof INTERVAL_MINUTES)[number]

export const isoTime = (ms: number): string => new Date(ms).toISOString().replace('.000', '')

const roughly = ({ local, offset }: Stamp): number => local - (offset ?? 0)

/** Returns whether most rows are older than the row above them. */
export function isNewestFirst(rows: readonly TimedRow[]): boolean {
  return rows.reduce((sum, { time }, i) => sum + Math.sign(roughly(time) - roughly(rows[i - 1]?.time ?? time)), 0) < 0
}

/** Returns the most common length of an interval, or the most common step between rows. */
export function intervalOf(rows: readonly TimedRow[]): IntervalMinutes {
  const counts = new Map<number, number>()
  for (const [i, { time, end }] of rows.entries()) {
    const ms = roughly(end ?? rows[i + 1]?.time ?? time) - roughly(time)
    // Some utilities end a quarter hour at 00:14 or 00:14:59.
    const minutes = end === undefined ? ms / MINUTE_MS : Math.ceil(ms / (5 * MINUTE_MS)) * 5
    if (minutes > 0) counts.set(minutes, (counts.get(minutes) ?? 0) + 1)
  }
  const [minutes] = [...counts].sort((a, b) => b[1] - a[1] || a[0] - b[0])[0] ?? []
  const known = INTERVAL_MINUTES.find((it) => it === minutes)
  if (known !== undefined) return known
  const line = rows[0]?.line
  if (minutes === undefined) throw badTable('one time does not show the length of an interval', 'Use --minutes.', line)
  throw badTable(`the intervals last ${minutes} minutes`, 'Export intervals of 15, 30 or 60 minutes.', line)
}

/** Exports cover whole days, so the first and last times show which edge they mark. */
export function edgeOf(rows: readonly TimedRow[], stepMs: number): Edge {
  const [first, last] = [rows[0], rows.at(-1)].map((row) => (row?.time.local ?? 0) % DAY_MS)
  if (first === 0 && (rows.length === 1 || last !== 0)) return 'start'
  if (first === stepMs && last === 0) return 'end'
  const why = `${quoted(rows[0]?.time.text ?? '')} may be the start or the end of its interval`
  throw badTable(why, 'Use --times start or --times end.', rows[0]?.line)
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
  // In the hour that clocks repeat, only the following rows show which instant is meant.
  const tried = candidates(first.time, first.line, grid.zone, grid.edge === 'end').map((start) => {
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
    throw misfit(others[at - 1] ?? first, start + at * grid.stepMs, grid)
  }
  if (found.start % grid.stepMs === 0) return found.start
  const why = `${isoTime(found.start)} is not a multiple of ${grid.stepMs / MINUTE_MS} minutes`
  throw badTable(why, 'Check --zone, or export shorter intervals.', first.line)
}

function candidates({ text, local, offset }: Stamp, line: number, zone: Zone | undefined, isEnd: boolean): number[] {
  if (offset !== undefined) return [local - offset]
  if (zone === undefined) throw badTable(`${quoted(text)} has no time zone`, ZONE, line)
  const instants = instantsOf(local, zone, isEnd)
  if (instants.length > 0) return instants
  throw badTable(`${quoted(text)} does not exist in this zone, because clocks were set forward`, ZONE, line)
}

function fits({ time, end, line }: TimedRow, expected: number, { zone, stepMs, edge }: Grid): boolean {
  if (!candidates(time, line, zone, edge === 'end').includes(expected)) return false
  const early = end === undefined ? [0] : candidates(end, line, zone, true).map((it) => expected + stepMs - it)
  return early.some((ms) => ms >= 0 && ms <= MINUTE_MS)
}

function misfit({ time, end, line }: TimedRow, expected: number, { zone, stepMs, edge }: Grid): Error {
  const instants = candidates(time, line, zone, edge === 'end')
  const [text, minutes] = [quoted(time.text), stepMs / MINUTE_MS]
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
  if (ahead > 0) {
    const why = `there is a gap of ${ahead / MINUTE_MS} minutes before ${text}`
    return badTable(why, `Add the missing rows, ${part} ${clocks}`, line)
  }
  const why = `the time ${text} is repeated or out of order`
  return badTable(why, `Export one meter and one register, sorted by time, ${part} ${clocks}`, line)
}
