import { EtalonError } from '../../../base/errors.ts'
import { parseTime } from '../../../base/time-text.ts'
import type { TimeMs } from '../../../protocol/types/index.ts'
import { SERIES_TIME_MS_MAX } from '../../bills/index.ts'
import type { Selection } from '../archive/archive-store.ts'

/** Parses a non-negative integer from a path or query. @throws EtalonError `gateway/invalid-request` */
export function wholeNumber(what: string, text: string): number {
  if (/^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text)
  throw new EtalonError('gateway/invalid-request', `${what} is not a whole number`)
}

export const isoTime = (timeMs: TimeMs): string => new Date(timeMs).toISOString()

/**
 * Rejects unknown and repeated query parameters, because ignoring a misspelled filter would select everything.
 * @throws EtalonError `gateway/invalid-request`
 */
export function demandOnly(query: object, names: readonly string[]): void {
  for (const [name, value] of Object.entries(query)) {
    if (!names.includes(name)) {
      throw new EtalonError('gateway/invalid-request', `unknown parameter ${name.slice(0, 64)}`)
    }
    if (typeof value !== 'string') throw new EtalonError('gateway/invalid-request', `the parameter ${name} is repeated`)
  }
}

/** A request about one instrument and a period. */
export interface OfPeriod {
  Params: { instrument: string }
  Querystring: Readonly<Record<string, string | undefined>>
}

/**
 * Parses the instrument and period of a request.
 * @param others additional query parameters that the route accepts
 * @throws EtalonError `gateway/invalid-request`
 */
export function selectionOf(
  { params: { instrument }, query }: { readonly params: OfPeriod['Params']; readonly query: OfPeriod['Querystring'] },
  others: readonly string[] = [],
): Selection {
  demandOnly(query, ['from', 'to', ...others])
  if (!/^[A-Za-z0-9][\w.:-]{0,95}$/.test(instrument)) {
    throw new EtalonError('gateway/invalid-request', 'invalid instrument id')
  }
  const fromMs = timeIn('from', query.from)
  const toMs = timeIn('to', query.to)
  if (fromMs >= toMs) throw new EtalonError('gateway/invalid-request', 'from must be earlier than to')
  return { instrument, fromMs, toMs }
}

function timeIn(name: string, text = ''): TimeMs {
  // A plus sign that was not escaped arrives as a space.
  const timeMs = /^\d{1,15}$/.test(text) ? Number(text) : parseTime(text.replace(/ (?=\d\d:\d\d$)/, '+'))
  if (timeMs !== undefined && timeMs >= 0 && timeMs <= SERIES_TIME_MS_MAX) return timeMs
  throw new EtalonError(
    'gateway/invalid-request',
    `${name} must be a time with its zone, such as 2026-03-01T00:00:00+01:00`,
  )
}
