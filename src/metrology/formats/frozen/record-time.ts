import { parseOcmfTime } from './civil-time.ts'
import { isProblem, type Problem } from './problem.ts'

/** Parsers for time notations other than OCMF's. */

/** An RFC 3339 time whose fractional seconds, if present, have exactly three digits. */
const ISO_TIME = /^(\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2})(?:\.(\d{3}))?(?:Z|([+-])(\d{2}):(\d{2}))$/
const SHORT_TIME = /^(\d{2})(\d{2})(\d{2})(\d{2})(\d{2})(\d{2})$/

export interface ZonedTime {
  readonly timeMs: number
  /** The local time's offset from UTC. */
  readonly offsetMs: number
}

/** Parses `2018-07-24T13:22:04+02:00`. */
export function parseIsoTime(text: string): ZonedTime | Problem {
  const [, local, milliseconds = '000', sign = '+', hours = '00', minutes = '00'] = ISO_TIME.exec(text) ?? []
  const time = parseOcmfTime(`${local},${milliseconds}${sign}${hours}${minutes}`)
  if (isProblem(time)) return { problem: `${text.slice(0, 40)} is not a time like 2018-07-24T13:22:04+02:00` }
  const offset = (Number(hours) * 60 + Number(minutes)) * 60_000
  return { ...time, offsetMs: sign === '-' ? -offset : offset }
}

/** Parses `180724132204`: year since 2000, month, day, hours, minutes and seconds in UTC. */
export function parseShortTime(text: string): { readonly timeMs: number } | Problem {
  const [, year, month, day, hours, minutes, seconds] = SHORT_TIME.exec(text) ?? []
  const time = parseOcmfTime(`20${year}-${month}-${day}T${hours}:${minutes}:${seconds},000+0000`)
  return isProblem(time) ? { problem: `${text.slice(0, 40)} is not a time like 180724132204` } : time
}
