import { expandCompactDate } from '../../../tables/index.ts'
import { isoTime } from './timeline.ts'

/** Decodes timestamps that are written as plain numbers. */

/**
 * Matches a compact date such as `202603010015`. Only this century is accepted, because every column is tested, and a
 * meter number must not be mistaken for a date.
 */
const COMPACT = /^(20\d\d)(0[1-9]|1[0-2])([0-3]\d)(?:[T ]?([0-2]\d):?([0-5]\d):?([0-5]\d)?(Z)?)?$/
/** Seconds or milliseconds since 1970, from 2001 to 2065. */
const UNIX = /^([12]\d{9})(?:(\d{3})|\.0+)?$/

export const isUnixTime = (cell: string): boolean => UNIX.test(cell)
export const isCodedTime = (cell: string): boolean => isUnixTime(cell) || COMPACT.test(cell)

/** Converts a Unix time or a compact date such as `202603010015` to ISO 8601. Other cells are returned unchanged. */
export function decodedTime(cell: string): string {
  const [, seconds, ms = '000'] = UNIX.exec(cell) ?? []
  if (seconds !== undefined) return isoTime(Number(seconds + ms))
  return expandCompactDate(cell, COMPACT) ?? cell
}
