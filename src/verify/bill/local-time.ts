/** Times as the reader of a bill knows them: in one named zone. */

export interface LocalZone {
  readonly name: string
  /** Returns the offset from UTC at an instant, ms. */
  readonly offsetAt: (timeMs: number) => number
}

/** Returns the zone of this machine or browser. */
export const ownZone = (): LocalZone => ({
  name: Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC',
  offsetAt: (timeMs) => Math.round(new Date(timeMs).getTimezoneOffset() * -60_000),
})

/** Returns a date whose fields in UTC are those of the local time. */
export const localDate = (timeMs: number, zone: LocalZone): Date => new Date(timeMs + zone.offsetAt(timeMs))

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']

export const monthText = (local: Date): string => `${MONTHS[local.getUTCMonth()]} ${local.getUTCFullYear()}`

export const dayText = (local: Date): string => `${local.getUTCDate()} ${monthText(local)}`

/** Returns a text such as `1 Mar 2026, 00:15`, with seconds only if there are any. */
export function momentText(timeMs: number, zone: LocalZone): string {
  const local = localDate(timeMs, zone)
  if (Number.isNaN(local.getTime())) return `${timeMs} ms after 1970`
  const clock = local.toISOString().slice(-13, -1)
  return `${dayText(local)}, ${clock.replace(/(?::00)?\.000$/, '')}`
}
