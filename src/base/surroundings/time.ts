import { nodeProcess } from '../node-process.ts'
import { builtIn, intercept, interceptRead, type Source, UP_AND_DOWN } from './source.ts'

/** The machine's clock and time zone. */

/**
 * How far the clock is shifted: about fifty years. It is deliberately not a whole number of seconds, minutes, hours or
 * days.
 */
const CLOCK_SHIFT_MS = 1_600_045_678_901
/** How far the time zone is shifted: 13 h 15 min, so that a shift in at least one direction changes the date. */
const ZONE_SHIFT_MS = 47_700_000
const ZONE_SHIFT = '13:15'

/** The functions of `Temporal.Now` that take a time zone, and default to the machine's. */
const LOCAL_NOW = ['plainDateISO', 'plainDateTimeISO', 'plainTimeISO', 'zonedDateTimeISO']

interface Moment {
  add(duration: object): unknown
}

export const clock: Source = {
  text: 'the clock of the machine. Use ctx.timeMs',
  isUnsteady: true,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    const shiftMs = (): number => {
      onRead()
      return shift * CLOCK_SHIFT_MS
    }
    const later = (read: () => unknown): number => (read() as number) + shiftMs()
    const [RealDate, realNow] = [Date, Date.now]
    const now = (): number => later(realNow)
    const orNow = (format: (date: unknown) => unknown, [date = now()]: unknown[]): unknown => format(date)
    const formats = Intl.DateTimeFormat.prototype
    return [
      ...intercept(Date, 'now', now),
      ...intercept(globalThis, 'Date', (call, args) => {
        const date = args.length === 0 ? call(now()) : call(...args)
        // Without `new`, it ignores its arguments.
        return typeof date === 'string' ? new RealDate(now()).toString() : date
      }),
      ...['instant', ...LOCAL_NOW].flatMap((name) =>
        intercept(builtIn('Temporal.Now'), name, (call, args) =>
          (call(...args) as Moment).add({ milliseconds: shiftMs() }),
        ),
      ),
      ...intercept(formats, 'formatToParts', orNow),
      ...interceptRead(formats, 'format', (read) => {
        const format = read() as (date: unknown) => unknown
        return (date: unknown) => orNow(format, [date])
      }),
      ...intercept(globalThis, 'File', (call, [parts, name, options]) =>
        call(parts, name, { lastModified: now(), ...(options as object) }),
      ),
      ...intercept(performance, 'now', later),
      ...interceptRead(builtIn('Performance.prototype'), 'timeOrigin', later),
      ...interceptRead(builtIn('PerformanceEntry.prototype'), 'startTime', later),
      ...interceptRead(builtIn('PerformanceEntry.prototype'), 'duration', later),
      ...interceptRead(builtIn('Event.prototype'), 'timeStamp', later),
      ...intercept(nodeProcess, 'uptime', (call) => (call() as number) + shiftMs() / 1_000),
      ...intercept(nodeProcess?.hrtime, 'bigint', (call) => (call() as bigint) + BigInt(shiftMs()) * 1_000_000n),
      ...intercept(nodeProcess, 'hrtime', (call, args) => {
        const [seconds, nanoseconds] = call(...args) as [number, number]
        return [seconds + Math.trunc(shiftMs() / 1_000), nanoseconds]
      }),
    ]
  },
}

const LOCAL_GETTERS = ['FullYear', 'Year', 'Month', 'Date', 'Day', 'Hours', 'Minutes'].map((part) => `get${part}`)
const LOCAL_TEXTS = ['toString', 'toDateString', 'toTimeString']
const LOCALE_TEXTS = ['toLocaleString', 'toLocaleDateString', 'toLocaleTimeString']
const LOCAL_SETTERS = ['setFullYear', 'setYear', 'setMonth', 'setDate', 'setHours']
/** Matches what `Date` parses without the machine's zone: an ISO date without a time, or a text that states a zone. */
const ABSOLUTE_TIME = /^(\d{4}|[+-]\d{6})(-\d\d){0,2}$|(\d|\b)(Z|UTC?|GMT|[ECMP][SD]T)\b|:[\d.]+( ?[AP]M)? ?[+-]\d/i

const isLocalText = (value: unknown): boolean => typeof value === 'string' && !ABSOLUTE_TIME.test(value)

export const zone: Source = {
  text: 'the time zone of the machine. Use the UTC methods of Date, or name a zone',
  isUnsteady: false,
  shifts: UP_AND_DOWN,
  change(shift, onRead) {
    const shiftMs = (): number => {
      onRead()
      return shift * ZONE_SHIFT_MS
    }
    /** Returns the zone to use instead of the machine's, or `undefined` to keep that. */
    const otherZone = (): string | undefined => (shiftMs() === 0 ? undefined : `${shift < 0 ? '-' : '+'}${ZONE_SHIFT}`)
    const inOtherZone = (call: (...args: unknown[]) => unknown, args: unknown[]): unknown => {
      const [locales, options] = args as [unknown, Intl.DateTimeFormatOptions | undefined]
      const timeZone = options?.timeZone === undefined ? otherZone() : undefined
      return timeZone === undefined ? call(...args) : call(locales, { ...options, timeZone })
    }
    const { prototype } = Date
    const move = (date: unknown, ms: number): number => (date as Date).setTime((date as Date).getTime() + ms)
    return [
      ...[...LOCAL_GETTERS, ...LOCAL_TEXTS].flatMap((name) => {
        const read = Reflect.get(prototype, name) as () => unknown
        return intercept(prototype, name, (_call, _args, date) =>
          read.call(new Date((date as Date).getTime() + shiftMs())),
        )
      }),
      ...LOCAL_SETTERS.flatMap((name) =>
        intercept(prototype, name, (call, args, date) => {
          call(...args)
          return move(date, -shiftMs())
        }),
      ),
      // Only the minutes of an offset matter here, so adding minutes to a date gives the same result in every zone.
      ...intercept(prototype, 'setMinutes', (call, args, date) => {
        move(date, shiftMs())
        call(...args)
        return move(date, -shiftMs())
      }),
      ...intercept(prototype, 'getTimezoneOffset', (call) => (call() as number) - shiftMs() / 60_000),
      ...intercept(Date, 'parse', (call, [text]) => (call(text) as number) - (isLocalText(text) ? shiftMs() : 0)),
      ...intercept(globalThis, 'Date', (call, args) => {
        const date = call(...args)
        // With a year and a month, the constructor takes its arguments as local time.
        if (typeof date === 'object' && (args.length > 1 || isLocalText(args[0]))) move(date, -shiftMs())
        return date
      }),
      ...LOCALE_TEXTS.flatMap((name) => intercept(prototype, name, inOtherZone)),
      ...intercept(Intl, 'DateTimeFormat', inOtherZone),
      ...intercept(builtIn('Temporal.Instant.prototype'), 'toLocaleString', inOtherZone),
      ...intercept(builtIn('Temporal.Now'), 'timeZoneId', (call) => otherZone() ?? call()),
      ...LOCAL_NOW.flatMap((name) =>
        intercept(builtIn('Temporal.Now'), name, (call, [timeZone = otherZone()]) => call(timeZone)),
      ),
    ]
  },
}
