import { DAY_MS } from '../../../base/units.ts'

/**
 * Time zones, based on the runtime's zone data. A local time is represented as the ms timestamp that shows the same
 * wall-clock time in UTC.
 */

/** Returns the UTC offset at an instant, in ms. */
export type Zone = (ms: number) => number

/** Parses an offset such as `UTC`, `+01:00` or `GMT-3` into ms. */
export function offsetIn(text: string): number | undefined {
  const match = /^(?:(?:UTC|GMT)? ?([+-])(\d\d?)(?::?([0-5]\d))?(?::(\d\d))?|UTC|GMT|Z)$/i.exec(text)
  if (match === null) return undefined
  const [, sign, hours = 0, minutes = 0, seconds = 0] = match
  const ms = ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000
  return sign === '-' ? 0 - ms : ms
}

/**
 * Returns the zone for a name such as `Europe/Berlin` or for a fixed offset. Abbreviations are rejected as ambiguous.
 */
export function zoneNamed(name: string): Zone | undefined {
  const fixed = offsetIn(name)
  if (fixed !== undefined) return Math.abs(fixed) <= 14 * 3_600_000 ? () => fixed : undefined
  const format = name.includes('/') ? formatOf(name) : undefined
  if (format === undefined) return undefined
  const exact: Zone = (ms) => offsetIn(format.format(ms).split(' ').at(-1) ?? '') ?? 0
  // Cache the offset at the start of each day, because formatting is slow and no zone changes its offset twice in a
  // day.
  const days = new Map<number, number>()
  const atStartOf = (day: number): number => {
    const offset = days.get(day) ?? exact(day * DAY_MS)
    days.set(day, offset)
    return offset
  }
  return (ms) => {
    const day = Math.floor(ms / DAY_MS)
    return atStartOf(day) === atStartOf(day + 1) ? atStartOf(day) : exact(ms)
  }
}

function formatOf(timeZone: string): Intl.DateTimeFormat | undefined {
  try {
    return new Intl.DateTimeFormat('en-US', { timeZone, timeZoneName: 'longOffset' })
  } catch {
    return undefined
  }
}

/**
 * Returns the instants that match a local time, in ascending order: none in a skipped hour, two in a repeated hour.
 * @param isEnd whether the time ends an interval. At a clock change, it may then be written with the earlier offset.
 */
export function instantsOf(local: number, zone: Zone, isEnd: boolean): number[] {
  return [...new Set([zone(local - DAY_MS), zone(local + DAY_MS)])]
    .filter((offset) => zone(local - offset) === offset || (isEnd && zone(local - offset - 1) === offset))
    .map((offset) => local - offset)
    .sort((a, b) => a - b)
}
