import { expandCompactDate } from '../table/dates.js'
import { isoTime } from './timeline.js'

/** Times that are written as numbers. */

/** Matches only dates in this century, because every column is tested and a meter number must not pass for a date. */
const COMPACT = /^(20\d\d)(0[1-9]|1[0-2])([0-3]\d)(?:[T ]?([0-2]\d):?([0-5]\d):?([0-5]\d)?(Z)?)?$/
/** Seconds or milliseconds since 1970, from 2001 to 2065. */
const UNIX = /^([12]\d{9})(?:(\d{3})|\.0+)?$/

export const isUnixTime = (cell: string): boolean => UNIX.test(cell)
export const isCodedTime = (cell: string): boolean => isUnixTime(cell) || COMPACT.test(cell)

/** Writes a Unix time, or one such as `202603010015`, as ISO 8601. Other cells stay as they are. */
export function decodedTime(cell: string): string {
  const [, seconds, ms = '000'] = UNIX.exec(cell) ?? []
  if (seconds !== undefined) return isoTime(Number(seconds + ms))
  return expandCompactDate(cell, COMPACT) ?? cell
}
