import { parseTime } from '../../../../base/time-text.js'
import type { Problem } from '../../../../metrology/formats/frozen/problem.js'
import { expandCompactDate, readDate } from '../../../common/table/dates.js'
import { instantsOf, type Zone } from '../../../common/table/zones.js'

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
 * Returns a time in ms since 1970, or a problem if the cell is invalid or ambiguous. A date without a time is the start
 * of that day.
 */
export function readListTime(cell: string, zone: Zone | undefined): number | Problem {
  if (SHORT_YEAR.test(cell) || /^\d\d-\d\d-\d\d(?!\d)/.test(cell))
    return timeProblem('does not show which digits are the year')
  const text = expandedDate(cell) ?? cell
  const exact = MILLISECONDS.test(text) ? Number(text) : parseTime(text)
  if (exact !== undefined) return exact
  // Reject a spreadsheet serial date, which is ambiguous because it may count days from 1900 or from 1904.
  if (/^(?:\d{5}|2958465)(?:[.,]\d+)?$/.test(text)) {
    return {
      problem: 'is not a time, but a spreadsheet serial date; format the column as a date in the original file',
    }
  }
  if (/^\d+(?:[.,]\d+)?$/.test(text)) return timeProblem('is not a time, but a number')
  const [dayFirst, monthFirst] = [readDate(text, 'dmy'), readDate(text, 'mdy')]
  const moment = dayFirst ?? monthFirst
  if (moment === undefined) return timeProblem('is not a time')
  if (moment.ms < 0) return timeProblem('is before 1970, like an empty date in a spreadsheet')
  if (moment.ms !== (monthFirst ?? moment).ms) return timeProblem('can have the day or the month first')
  if (/T.*[Z+-]/.test(moment.iso)) return moment.ms
  if (zone === undefined) return { problem: `has no time zone; use --zone, or ${ISO}` }
  const [instant, other] = instantsOf(moment.ms, zone, false)
  return instant !== undefined && other === undefined
    ? instant
    : timeProblem('is in an hour that the clocks skip or repeat')
}

const timeProblem = (why: string): Problem => ({ problem: `${why}; ${ISO}` })
