import { install } from './install.ts'
import { parseDate } from './parse-date.ts'

const NativeDate = Date
const { toString: dateText, toTimeString: timeText } = NativeDate.prototype

const withZoneName = (text: string): string => (text === 'Invalid Date' ? text : `${text} (Coordinated Universal Time)`)

/**
 * Converts the argument of `new Date(value)`, so that strings go through `parseDate` instead of the engine's parser.
 */
function timeValueOf(value: unknown): unknown {
  if (typeof value === 'string') return parseDate(value)
  if (Object(value) !== value || value instanceof NativeDate) return value
  const primitive = (value as object).valueOf()
  return timeValueOf(Object(primitive) === primitive ? String(value) : primitive)
}

/**
 * A `Date` constructor that parses strings with `parseDate`. It is a proxy, so that it keeps the original's name,
 * prototype and static methods.
 */
const CheckedDate = new Proxy(NativeDate, {
  construct: (target, args, newTarget): object =>
    Reflect.construct(target, args.length === 1 ? [timeValueOf(args[0])] : args, newTarget),
})

install(NativeDate, { parse: (text: unknown): number => parseDate(`${text}`) })
install(NativeDate.prototype, {
  constructor: CheckedDate,
  toString(): string {
    return withZoneName(dateText.call(this))
  },
  toTimeString(): string {
    return withZoneName(timeText.call(this))
  },
})
install(globalThis, { Date: CheckedDate })
