import { parseTime } from '../../../../base/time-text.ts'
import { DAY_MS } from '../../../../base/units.ts'
import { isProblem, type Problem } from '../../../../metrology/formats/frozen/problem.ts'
import { expandCompactDate, readDate, serialDate } from '../../../tables/index.ts'
import { instantsOf, type Zone } from '../zones.ts'
import { type DateNotation, UNKNOWN_NOTATION } from './date-notation.ts'

/** Parses the time in a list cell. */

const ISO = 'write it like 2026-03-01T12:00:00Z'
const COMPACT = /^((?:19|2\d)\d\d|9999)(\d\d)(\d\d)(?:[T _-]?(\d\d)(\d\d)(\d\d)?(Z|[+-]\d\d(?::?\d\d)?)?)?$/
/**
 * Matches twelve digits that can be read as YYMMDDhhmmss. Such a value is rejected, because it could also start with a
 * 4-digit year.
 */
const SHORT_YEAR = /^\d\d(?:0[1-9]|1[0-2])(?:[0-2]\d|3[01])(?:[01]\d|2[0-3])(?:[0-5]\d){2}$/
/**
 * Matches a time in milliseconds since 1970, for the years from 1982 to 2286 and for the end of 9999, which lists use
 * for "never".
 */
const MILLISECONDS = /^(?:[4-9]\d{11}|[1-9]\d{12}|253402\d{9})$/

/**
 * Converts a compact date such as 20341231235959 to ISO 8601. Returns `undefined` for any other text, or if the date
 * does not exist.
 */
export function expandedDate(text: string): string | undefined {
  const iso = expandCompactDate(text, COMPACT)
  return iso !== undefined && readDate(iso, 'dmy') !== undefined ? iso : undefined
}

/**
 * Converts a year or a month, such as `2029` or `12/2029`, to its last day in ISO 8601. Stickers and registers state a
 * validity that way. Returns `undefined` for any other text.
 */
export function lastDayOf(text: string): string | undefined {
  const [, year] = /^((?:19|2\d)\d\d)(?:[.,]0)?$/.exec(text) ?? []
  if (year !== undefined) return `${year}-12-31`
  const parts = (
    /^(?<m>\d\d?|\p{L}{3,9})\.?(?: de | ?[-/. ] ?)(?<y>\d{4})$/u.exec(text) ?? /^(?<y>\d{4})[-/](?<m>\d\d?)$/.exec(text)
  )?.groups
  const first = parts && readDate(`1/${parts.m}/${parts.y}`, 'dmy')
  if (first === undefined) return undefined
  const day = new Date(first.ms)
  return new Date(Date.UTC(day.getUTCFullYear(), day.getUTCMonth() + 1, 0)).toISOString().slice(0, 10)
}

/** The time that a cell stands for: a whole day in the list's time zone, or a single millisecond. */
export interface Span {
  readonly firstMs: number
  readonly lastMs: number
  readonly isDay: boolean
}

const instant = (ms: number): Span => ({ firstMs: ms, lastMs: ms, isDay: false })

/** Returns the first instant of a local day. Where the clocks skip midnight, that is the moment when they do. */
export const startOfDay = (localMs: number, zone: Zone): number =>
  instantsOf(localMs, zone, false)[0] ?? localMs - zone(localMs - DAY_MS)

/** Returns the time that a cell stands for, or a problem if the cell is invalid or ambiguous. */
export function readListSpan(
  cell: string,
  zone: Zone | undefined,
  { order, epoch }: DateNotation = UNKNOWN_NOTATION,
): Span | Problem {
  if (SHORT_YEAR.test(cell) || /^\d\d-\d\d-\d\d(?!\d)/.test(cell))
    return timeProblem('does not show which digits are the year')
  const text = expandedDate(cell) ?? cell
  const exact = MILLISECONDS.test(text) ? Number(text) : parseTime(text)
  if (exact !== undefined) return instant(exact)
  const serial = serialDate(text, epoch === 1904 ? 1904 : 1900)
  if (serial !== undefined) return typeof epoch === 'number' ? readListSpan(serial, zone) : epoch
  if (/^\d+(?:[.,]\d+)?$/.test(text)) return timeProblem('is not a time, but a number')
  const readings = { dmy: readDate(text, 'dmy'), mdy: readDate(text, 'mdy') }
  const moment = (typeof order === 'string' ? readings[order] : undefined) ?? readings.dmy ?? readings.mdy
  if (moment === undefined) return timeProblem('is not a time')
  if (moment.ms < 0) return timeProblem('is before 1970, like an empty date in a spreadsheet')
  if (typeof order !== 'string' && moment.ms !== (readings.mdy ?? moment).ms) return order
  if (/T.*[Z+-]/.test(moment.iso)) return instant(moment.ms)
  if (zone === undefined) return { problem: `has no time zone; use --zone, or ${ISO}` }
  if (!moment.iso.includes('T'))
    return { firstMs: startOfDay(moment.ms, zone), lastMs: startOfDay(moment.ms + DAY_MS, zone) - 1, isDay: true }
  const [ms, other] = instantsOf(moment.ms, zone, false)
  return ms !== undefined && other === undefined
    ? instant(ms)
    : timeProblem('is in an hour that the clocks skip or repeat')
}

/** Returns a time in ms since 1970. A date without a time is the start of that day. */
export function readListTime(cell: string, zone: Zone | undefined): number | Problem {
  const span = readListSpan(cell, zone, { ...UNKNOWN_NOTATION, epoch: SERIAL_DATE })
  return isProblem(span) ? span : span.firstMs
}

const SERIAL_DATE: Problem = {
  problem: 'is not a time, but a spreadsheet serial date; format the column as a date in the original file',
}

const timeProblem = (why: string): Problem => ({ problem: `${why}; ${ISO}` })
