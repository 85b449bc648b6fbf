import { expandedDate } from '../../apps/meters/index.ts'
import { parseTime } from '../../base/time-text.ts'
import { usage } from '../output.ts'

/**
 * Reads a time: ISO 8601 with a zone, or milliseconds since 1970.
 * @throws EtalonError `cli/usage`
 */
export function readTime(option: string, text: string): number {
  // Do not read a compact date such as 20341231235959 as milliseconds, which would put it in the year 2614.
  const ms = /^[0-9]{1,15}$/.test(text) && expandedDate(text) === undefined ? Number(text) : parseTime(text)
  if (ms !== undefined && ms >= 0) return ms
  throw usage(`invalid ${option} "${text}"`, 'Use a time such as 2026-03-01T12:00:00Z, or milliseconds since 1970.')
}

/**
 * Parses a period boundary. A bare date is completed with the time of day in `partOfDay`.
 * @throws EtalonError `cli/usage`
 */
function readLimit(option: string, text: string, partOfDay: string): number {
  const timeMs = parseTime(/^\d{4}-\d{2}-\d{2}$/.test(text) ? `${text}${partOfDay}` : text)
  if (timeMs !== undefined) return timeMs
  throw usage(`invalid ${option} "${text}"`, 'Use a date or time such as 2026-11-25 or 2026-11-25T10:00:00Z.')
}

/**
 * Parses the period from `--from` to `--to`. A bare date stands for that whole day in UTC.
 * @param prefix the prefix of both option names, for error messages
 * @throws EtalonError `cli/usage`
 */
export const readPeriod = (
  { from, to }: { readonly from?: string | undefined; readonly to?: string | undefined },
  prefix = '--',
) => ({
  ...(from === undefined ? {} : { fromMs: readLimit(`${prefix}from`, from, 'T00:00:00Z') }),
  ...(to === undefined ? {} : { toMs: readLimit(`${prefix}to`, to, 'T23:59:59.999Z') }),
})

export const optionalTime = (option: string, text: string | undefined): number | undefined =>
  text === undefined ? undefined : readTime(option, text)
