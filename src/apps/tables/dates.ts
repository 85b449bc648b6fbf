import { usage } from '../../base/errors.ts'
import { EPOCH_MS } from '../unwrap/index.ts'
import { VALUE_LENGTH_MAX } from './numbers.ts'

/** Parses dates in cells, in ISO 8601 and in the German, Brazilian and US formats. */

/** Order of day and month in a date such as 03/04/2026. */
export type DateOrder = 'dmy' | 'mdy'

/** Reads the `--dates` flag. @throws EtalonError `cli/usage` */
export function dateOrderOption(text: string | undefined): DateOrder | undefined {
  if (text === undefined || text === 'dmy' || text === 'mdy') return text
  throw usage(`invalid --dates "${text}"`, 'Use dmy or mdy.')
}

export interface Moment {
  /** ISO 8601, with a time and an offset only if the cell has them. */
  readonly iso: string
  /** Time in ms since 1970, for comparisons. A cell without an offset is treated as UTC. */
  readonly ms: number
}

/** Prefixes of the month names in English, German, Portuguese, Spanish, French, Italian and Dutch. */
const MONTHS =
  'j[aä]n|ene|gen f[eé][bv] m(?:aa?r|är|r[zt]) a[pbv]r m(?:a[yig]|ei) jui?n|giu jui?l|lug a(?:ug|go|o[uû]) se[pt] o[ckut]t nov d[eéi][cz]'
    .split(' ')
    .map((start) => new RegExp(`^(?:${start})`, 'i'))

const CLOCK = /(?:T|,? |^)(\d{1,2}):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?([ap])\.?m\.?| uhr)?/i
/**
 * Matches a time of day written as `13.45` after a date, as in Denmark and Finland. On its own, `13.45` is a number, so
 * the pattern excludes the dummy date 1970-01-01 that `readClock` prepends.
 */
const DOTTED_CLOCK = /(?<=\d\d )(?<!^1970-01-01 )\d\d?\.\d\d(?:\.\d\d)?$/
const OFFSET = /^ ?(?:(?:GMT|UTC)?([+-]\d\d)(?::?(\d\d))?|Z|GMT|UTC)/
const WEEKDAY = /^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*,? /i
const DATES = [
  /^(?<y>\d{4})[-/.](?<m>\d\d?)[-/.](?<d>\d\d?)$/,
  /^(?<d>\d\d?)\. ?(?<m>\d\d?)\. ?(?<y>\d{4}|\d\d)$/,
  /^(?<a>\d\d?)[-/](?<b>\d\d?)[-/](?<y>\d{4}|\d\d)$/,
  /^(?<d>\d\d?)\.?(?: de |[-/ ])(?<m>\p{L}{3,9})\.?(?: de |[-/ ])(?<y>\d{4}|\d\d)$/u,
  /^(?<m>\p{L}{3,9})\.? (?<d>\d\d?),? (?<y>\d{4})$/u,
]

/** Parses a date with an optional time. Returns `undefined` if the cell is not a valid date in the given order. */
export function readDate(cell: string, order: DateOrder): Moment | undefined {
  if (cell.length > VALUE_LENGTH_MAX) return undefined
  const text = cell
    .replace(/\s+/g, ' ')
    .replace(WEEKDAY, '')
    .replace(DOTTED_CLOCK, (it) => it.replaceAll('.', ':'))
  const clock = CLOCK.exec(text)
  const rest = clock === null ? '' : text.slice(clock.index + clock[0].length)
  const offset = OFFSET.exec(rest)
  const day = dayOf(clock === null ? text : text.slice(0, clock.index) + rest.slice(offset?.[0].length ?? 0), order)
  if (day === undefined) return undefined
  if (clock === null) return { iso: day, ms: Date.parse(day) }
  const zone = offset === null ? '' : offset[1] === undefined ? 'Z' : `${offset[1]}:${offset[2] ?? '00'}`
  const local = `${day}T${timeOf(clock)}`
  const ms = Date.parse(`${local}${zone || 'Z'}`)
  return Number.isNaN(ms) ? undefined : { iso: `${local}${zone}`, ms }
}

/** Reads a date with the day first, or else with the month first. Use it only where the order does not matter. */
export const readDateInAnyOrder = (cell: string): Moment | undefined => readDate(cell, 'dmy') ?? readDate(cell, 'mdy')

/**
 * Converts a compact date such as `202603010015` to ISO 8601, or returns `undefined` if the cell does not match `form`.
 * It does not check that the date exists.
 * @param form the accepted formats, with capture groups for year, month, day, hour, minute, second and offset
 */
export function expandCompactDate(cell: string, form: RegExp): string | undefined {
  const [, year, month, day, hour, minute, second = '00', offset = ''] = form.exec(cell) ?? []
  if (year === undefined) return undefined
  const date = `${year}-${month}-${day}`
  return hour === undefined ? date : `${date}T${hour}:${minute}:${second}${offset}`
}

/**
 * Converts a spreadsheet's serial date to ISO 8601, or returns `undefined` if the cell is none. Its fraction is the time
 * of day, which is rounded to seconds.
 */
export function serialDate(cell: string, epoch: 1900 | 1904): string | undefined {
  if (!/^(?:\d{5}|2958465)(?:[.,]\d+)?$/.test(cell)) return undefined
  const days = Number(cell.replace(',', '.'))
  const iso = new Date(EPOCH_MS[epoch] + Math.round(days * 86_400) * 1_000).toISOString()
  return iso.slice(0, Number.isInteger(days) ? 10 : 19)
}

/** Parses a cell that holds only a time of day, and returns the milliseconds since midnight. */
export function readClock(cell: string): number | undefined {
  return readDate(`1970-01-01 ${cell}`, 'dmy')?.ms
}

/**
 * Returns the day/month orders in which all dates in a column are valid, or only `dmy` if the order makes no
 * difference. If both orders are returned, the caller must not pick one silently.
 */
export function dateOrdersOf(cells: readonly string[]): DateOrder[] {
  const orders = new Set<DateOrder>(['dmy', 'mdy'])
  let differs = false
  for (const cell of cells) {
    if (!/(?<![\d/-])\d\d?[-/]\d\d?[-/]\d\d/.test(cell)) continue
    const [dmy, mdy] = [readDate(cell, 'dmy'), readDate(cell, 'mdy')]
    if (dmy?.ms === mdy?.ms) continue
    differs = true
    if (dmy === undefined) orders.delete('dmy')
    if (mdy === undefined) orders.delete('mdy')
  }
  return differs ? [...orders] : ['dmy']
}

const two = (value: number | string): string => String(value).padStart(2, '0')

function dayOf(text: string, order: DateOrder): string | undefined {
  const parts = DATES.find((form) => form.test(text))?.exec(text)?.groups
  if (parts === undefined) return undefined
  const [first, second] = order === 'dmy' ? [parts.a, parts.b] : [parts.b, parts.a]
  const { y = '', d = first ?? '', m = second ?? '' } = parts
  const month = /^\d/.test(m) ? m : MONTHS.findIndex((name) => name.test(m)) + 1
  const day = `${y.padStart(4, '20')}-${two(month)}-${two(d)}`
  // Check the day, because `Date.parse` rolls an invalid date such as 30 February over into the next month.
  return new Date(day).getUTCDate() === Number(d) ? day : undefined
}

function timeOf([, hours, minutes, seconds = '00', fraction, half]: RegExpExecArray): string {
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0)
  return `${two(hour)}:${minutes}:${seconds}${fraction === undefined ? '' : `.${fraction.padEnd(3, '0').slice(0, 3)}`}`
}
