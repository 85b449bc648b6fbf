/**
 * Outside ISO 8601, every engine guesses what a date means in its own way. This parser reads the common formats as Node
 * does in UTC. It throws for all others, except that a string without digits is simply an invalid date.
 */

type Fields = Readonly<Record<string, string | undefined>>

const MONTHS = 'january february march april may june july august september october november december'.split(' ')
const ISO =
  /^(?<year>\d{4}|[+-]\d{6})(?:-(?<month>\d\d)(?:-(?<day>\d\d))?)?(?:T(?<hour>\d\d):(?<minute>\d\d)(?::(?<second>\d\d)(?:\.(?<fraction>\d{1,9}))?)?(?:Z|(?<sign>[+-])(?<zoneHour>\d\d):?(?<zoneMinute>\d\d))?)?$/

/** Patterns for the non-ISO formats. They are compiled on first use, to save fuel. */
const YEAR = '(?<year>[1-9]\\d{3})'
const WEEKDAY = '(?:(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? )?'
const DATES = [
  `${YEAR}[-/](?<month>\\d\\d?)[-/](?<day>\\d\\d?)`,
  `(?<month>\\d\\d?)/(?<day>\\d\\d?)/${YEAR}`,
  `${WEEKDAY}(?<day>\\d\\d?) (?<monthName>[a-z]{3,9}),? ${YEAR}`,
  `${WEEKDAY}(?<monthName>[a-z]{3,9}) (?<day>\\d\\d?),? ${YEAR}`,
]
const TIME =
  '(?<hour>\\d\\d?):(?<minute>\\d\\d)(?::(?<second>\\d\\d)(?:\\.(?<fraction>\\d{1,9}))?)?(?: (?<half>[ap])m)?'
const ZONE =
  '(?:(?<!m)z| utc| gmt|(?: ?| utc| gmt)(?<sign>[+-])(?<zoneHour>\\d\\d):?(?<zoneMinute>\\d\\d))(?: \\([a-z ]*\\))?'
let otherFormats: readonly RegExp[] | undefined

/** The length of 400 years, after which the Gregorian calendar repeats. */
const CYCLE_MS = 146_097 * 86_400_000
/** The range of a JavaScript date, in ms before or after 1970. */
const TIME_MS_MAX = 8.64e15
const { UTC } = Date

function otherFields(text: string): Fields | undefined {
  otherFormats ??= DATES.map((date) => new RegExp(`^${date}(?:,? ${TIME}(?:${ZONE})?| utc| gmt)?$`))
  for (const format of otherFormats) {
    const fields = format.exec(text.toLowerCase())?.groups
    if (fields !== undefined) return fields
  }
  return undefined
}

/**
 * Converts parsed fields to milliseconds since the Unix epoch, or returns `undefined` if a field is out of range. Like
 * Node, it rolls 30 February over into March.
 */
function timeOf(fields: Fields): number | undefined {
  const { monthName, half, sign, fraction = '' } = fields
  const number = (name: string, absent = 0): number => Number(fields[name] ?? absent)
  const month = monthName === undefined ? number('month', 1) - 1 : MONTHS.findIndex((it) => it.startsWith(monthName))
  const [day, minute, second] = [number('day', 1), number('minute'), number('second')]
  const hour = half === undefined ? number('hour') : (number('hour') % 12) + (half === 'p' ? 12 : 0)
  const isEndOfDay = hour === 24 && minute + second + Number(fraction) === 0
  if (month < 0 || month > 11 || day < 1 || day > 31 || minute > 59 || second > 59) return undefined
  if ((hour > 23 && !isEndOfDay) || (half !== undefined && number('hour') > 12)) return undefined
  if (number('zoneHour') > 23 || number('zoneMinute') > 59 || fields.year === '-000000') return undefined
  const offsetMinutes = (sign === '-' ? -1 : 1) * (number('zoneHour') * 60 + number('zoneMinute'))
  const ms = Number(fraction.padEnd(3, '0').slice(0, 3))
  // `Date.UTC` maps the years 0 to 99 to 1900 to 1999, so shift the year by whole 400-year cycles, and then back.
  const cycles = Math.floor(number('year') / 400) - 5
  const time =
    UTC(number('year') - 400 * cycles, month, day, hour, minute - offsetMinutes, second, ms) + cycles * CYCLE_MS
  return Math.abs(time) <= TIME_MS_MAX ? time : Number.NaN
}

/** Replaces `Date.parse`. @throws RangeError if Node might parse the string differently */
export function parseDate(text: string): number {
  const iso = ISO.exec(text)?.groups
  if (iso === undefined && !/\d/.test(text)) return Number.NaN
  const fields = iso ?? otherFields(text)
  const time = fields === undefined ? undefined : timeOf(fields)
  if (time !== undefined) return time
  // An out-of-range ISO date is invalid in Node too, unless its year is so small that Node retries it as a month or a
  // day.
  if (iso !== undefined && /^[1-9]/.test(text)) return Number.NaN
  throw new RangeError(
    `the sandbox does not guess the date in ${JSON.stringify(text)}. Write it as 2026-07-01T12:00:00Z`,
  )
}
