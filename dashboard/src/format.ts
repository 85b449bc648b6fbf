import { store, stored } from './stored.ts'
import { currentLanguage } from './texts.ts'

export const CLOCKS = ['utc', 'local'] as const
export type Clock = (typeof CLOCKS)[number]

const STORED_CLOCK = 'etalon-clock'

/** Returns the time zone used for all displayed times: UTC, unless the user chose local time. */
export const currentClock = (): Clock => (stored(STORED_CLOCK) === 'local' ? 'local' : 'utc')
export const chooseClock = (clock: Clock): void => store(STORED_CLOCK, clock)

const language = currentLanguage()
const zone = currentClock() === 'utc' ? { timeZone: 'UTC' } : {}
const clock = new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'medium', ...zone })
const localClock = new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeStyle: 'medium', timeZone: 'UTC' })
const shortClock = new Intl.DateTimeFormat(language, {
  ...{ hour: '2-digit', minute: '2-digit', second: '2-digit', hourCycle: 'h23' },
  ...zone,
})
const date = new Intl.DateTimeFormat(language, { dateStyle: 'medium', ...zone })
const utcDate = new Intl.DateTimeFormat(language, { dateStyle: 'medium', timeZone: 'UTC' })
const zoneName = new Intl.DateTimeFormat(language, { timeZoneName: 'short', ...zone })
const relative = new Intl.RelativeTimeFormat(language, { numeric: 'always', style: 'narrow' })
const compact = new Intl.NumberFormat(language, { notation: 'compact', maximumSignificantDigits: 2 })
const percents = new Intl.NumberFormat(language, { minimumFractionDigits: 2, maximumFractionDigits: 2 })
const gigabytes = new Intl.NumberFormat(language, { style: 'unit', unit: 'gigabyte', maximumSignificantDigits: 3 })
const numbers = new Intl.NumberFormat(language, { maximumFractionDigits: 1 })
const values = new Intl.NumberFormat(language, { maximumSignificantDigits: 15 })

/** Formats a time with its zone. Records may contain times outside the range of `Date`, which are shown in ms. */
export const formatTime = (ms: number): string =>
  Number.isNaN(new Date(ms).valueOf()) ? `${ms} ms` : `${clock.format(ms)} ${zoneOf(ms)}`

/** Formats a local time whose zone is unknown. `localMs` is that wall-clock time interpreted as UTC. */
export const formatLocalTime = (localMs: number): string => localClock.format(localMs)

/** Converts a local time whose zone is unknown to the instant that has the same wall-clock time in the chosen zone. */
export const onChosenClock = (localMs: number): number =>
  currentClock() === 'utc' ? localMs : Date.parse(new Date(localMs).toISOString().replace('Z', ''))

/** For example "04:13:10". */
export const formatClock = (ms: number): string => shortClock.format(ms)

export const formatDate = (ms: number): string => date.format(ms)

const HALF_DAY_MS = 43_200_000
/** Every zone's midnight is a multiple of this. */
const QUARTER_HOUR_MS = 900_000

const isLocalMidnight = (ms: number): boolean => new Date(ms).setHours(0, 0, 0, 0) === ms

/** Returns whether a time can be midnight only in another zone than UTC or the device's, so that its day is a guess. */
export const isForeignMidnight = (ms: number): boolean =>
  ms % QUARTER_HOUR_MS === 0 && ms % (2 * HALF_DAY_MS) !== 0 && !isLocalMidnight(ms)

/**
 * Formats the day before or after an authority's midnight. The ledger does not hold its zone, so this is the device's
 * if that has midnight then, and otherwise the one within 12 hours of UTC. Any other time is shown in full.
 */
function formatDayBeside(midnightMs: number, side: -1 | 1): string {
  const isDate = !Number.isNaN(new Date(midnightMs + 2 * HALF_DAY_MS).valueOf())
  if (midnightMs % QUARTER_HOUR_MS !== 0 || !isDate) return formatTime(midnightMs)
  const offsetMs = isLocalMidnight(midnightMs) ? -60_000 * new Date(midnightMs).getTimezoneOffset() : 0
  return utcDate.format(midnightMs + offsetMs + side * HALF_DAY_MS)
}

/** Formats the last day of a period whose end is exclusive. */
export const formatLastDay = (untilMs: number): string => formatDayBeside(untilMs, -1)

/** Formats the day that begins at this time. */
export const formatDayFrom = (sinceMs: number): string => formatDayBeside(sinceMs, 1)

/**
 * Returns the instant for a day such as "2026-11-25" and a time of day in the chosen zone, or `undefined` if invalid.
 */
export function timeOnDay(day: string | undefined, clockText: string): number | undefined {
  const ms = Date.parse(`${day}T${clockText}${currentClock() === 'utc' ? 'Z' : ''}`)
  return Number.isNaN(ms) ? undefined : ms
}

const zoneOf = (ms: number): string =>
  zoneName.formatToParts(ms).find(({ type }) => type === 'timeZoneName')?.value ?? ''

export const formatNumber = (value: number): string => numbers.format(value)

/** Formats a measured value with all its digits. */
export const formatValue = (value: number): string => values.format(value)

const DECIMAL_SIGN = values.format(0.5).charAt(1)

/**
 * Formats an exact decimal with the language's decimal sign and all its digits. As the SI recommends, no point or comma
 * groups them.
 */
export const formatDecimal = (decimal: string | number): string => String(decimal).replace('.', DECIMAL_SIGN)

const DURATION_UNITS = { day: 86_400_000, hour: 3_600_000, minute: 60_000, second: 1_000, millisecond: 1 } as const

/** Formats a duration exactly, in the largest unit that divides it, for example "90 days". */
export function formatDuration(ms: number): string {
  const [unit, size] = Object.entries(DURATION_UNITS).find(([, it]) => ms !== 0 && ms % it === 0) ?? ['millisecond', 1]
  return new Intl.NumberFormat(language, { style: 'unit', unit, unitDisplay: 'long' }).format(ms / size)
}

/** For example "120 GB". */
export const formatBytes = (bytes: number): string => gigabytes.format(bytes / 1e9)

const UNIT_SYMBOLS = { second: 's', minute: 'min', hour: 'h', day: 'd' } as const

/** Returns the time elapsed since `ms`, in the largest unit that gives a count of at least two. */
function elapsed(ms: number, nowMs: number): readonly [count: number, unit: keyof typeof UNIT_SYMBOLS] {
  const seconds = Math.max(0, Math.round((nowMs - ms) / 1_000))
  if (seconds < 120) return [seconds, 'second']
  if (seconds < 7_200) return [Math.round(seconds / 60), 'minute']
  if (seconds < 172_800) return [Math.round(seconds / 3_600), 'hour']
  return [Math.round(seconds / 86_400), 'day']
}

/** For example "5s ago". */
export function formatAgo(ms: number, nowMs: number): string {
  const [count, unit] = elapsed(ms, nowMs)
  return relative.format(-count, unit)
}

/** For example "44 s". */
export function formatAge(ms: number, nowMs: number): string {
  const [count, unit] = elapsed(ms, nowMs)
  return `${formatNumber(count)} ${UNIT_SYMBOLS[unit]}`
}

/** Shortens a hash for display. */
export const short = (hash: string): string => (hash.length > 20 ? `${hash.slice(0, 10)}…${hash.slice(-6)}` : hash)

/** Keeps a number and its unit in one line. */
const NO_BREAK = '\u00a0'

/** Formats odds of any magnitude, for example "66.8M : 1". */
export const formatOdds = (value: number): string => [compact.format(value), ':', '1'].join(NO_BREAK)

/** Adds the coverage factor of fuel figures, which is always 1, to a figure with an uncertainty or to its heading. */
export const withFuelCoverage = (text: string): string => `${text} ${['(k', '=', '1)'].join(NO_BREAK)}`

/**
 * Formats ppm as a percentage with two decimals, for example "-0.52 %", or "-0.52 ± 0.10 %" with an uncertainty. The
 * caller then states the coverage factor with `withFuelCoverage`.
 */
export function formatPpm(ppm: number, uncertaintyPpm?: number): string {
  const uncertainty = uncertaintyPpm === undefined ? [] : ['±', percents.format(uncertaintyPpm / 10_000)]
  return [percents.format(ppm / 10_000), ...uncertainty, '%'].join(NO_BREAK)
}
