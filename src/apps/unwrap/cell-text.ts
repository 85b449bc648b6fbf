import { format, getFormatDateInfo, getFormatInfo, isValidFormat, tokenize } from 'numfmt'
import { DAY_MS } from '../../base/units.ts'
import { EPOCH_MS } from './epoch.ts'

/**
 * Formats a workbook's numbers as locale-independent text. A cell's format determines whether its number is a date, an
 * id or a quantity. A quantity keeps up to `PLACES` decimal places, even if its format shows fewer.
 */

export type NumberText = (value: number) => string

const END_MS = Date.UTC(10_000, 0, 1)

/** Returns the formatter for a number format such as `0.00` or `dd.mm.yyyy`. */
export function numberText(pattern: string, epoch: 1900 | 1904): NumberText {
  if (!isValidFormat(pattern)) return () => '#UNKNOWN_FORMAT!'
  const { isDate, isPercent, scale } = getFormatInfo(pattern)
  if (isDate) return timeText(pattern, EPOCH_MS[epoch])
  const tokens = tokenize(pattern)
  const end = tokens.findIndex(({ type }) => type === 'BREAK')
  const positive = end === -1 ? tokens : tokens.slice(0, end)
  const has = (...types: readonly string[]): boolean => positive.some(({ type }) => types.includes(type))
  // A format such as `00000000` or `"SN-"0000` indicates an id, whose leading zeros and prefix must be kept.
  const isMask = has('ZERO') && !has('POINT', 'GROUP', 'COMMA', 'SCALE', 'EXP', 'PERCENT')
  const literals = positive.filter(({ type }) => ['STRING', 'ESCAPED', 'CHAR'].includes(type))
  const label = isPercent
    ? '%'
    : literals
        .map(({ value }) => value)
        .join('')
        .trim()
  const unit = /[\p{L}%]/u.test(label) ? ` ${label}` : ''
  // In a format with a condition, the unit may depend on the value, such as kWh or MWh. Conditions are not evaluated,
  // so report the format as unknown.
  if (unit !== '' && has('CONDITION')) return () => '#UNKNOWN_FORMAT!'
  return (value) =>
    isMask && Number.isInteger(value) && value > 0 && value < EXACT_END
      ? format(pattern, value)
      : decimalText(value * scale) + unit
}

/** Numbers from this size upwards may have lost digits, because a spreadsheet keeps only 15. */
const EXACT_END = 1e15
/**
 * Number of decimal places to keep. Further places would show floating-point errors, for example in a computed
 * difference between two readings.
 */
const PLACES = 9

function decimalText(value: number): string {
  // Exponent notation lets the list readers detect that the spreadsheet has lost digits.
  if (Math.abs(value) >= EXACT_END) return value.toExponential(14).toUpperCase()
  const text = String(Number(Number(value.toFixed(PLACES)).toPrecision(15)))
  // Append a zero to make the number unambiguous: the point in 1.234 could be a thousands separator, but the one in
  // 1.2340 cannot.
  return /^-?[1-9]\d{0,2}\.\d{3}$/.test(text) ? `${text}0` : text
}

function timeText(pattern: string, epochMs: number): NumberText {
  const { year, month, day, hours, minutes } = getFormatDateInfo(pattern)
  const isDuration = tokenize(pattern).some(({ type }) => type === 'DURATION')
  const stepMs = /s\]?\.0/i.test(pattern) ? 1 : 1_000
  // A time zone can appear in a format only as literal text.
  const zone = /(?:Z|(?:UTC|GMT)?[+-]\d\d:?\d\d|UTC|GMT)$/.exec(pattern.replaceAll(/["\\]|;@$/g, ''))?.[0] ?? ''
  return (days) => {
    const ms = Math.round((days * DAY_MS) / stepMs) * stepMs
    if (ms < 0 || epochMs + ms >= END_MS) return '########'
    const [date = '', time = ''] = new Date(epochMs + ms)
      .toISOString()
      .replace(/(?:\.000)?Z/, '')
      .split('T')
    if (isDuration) return `${Math.floor(ms / 3_600_000)}`.padStart(2, '0') + time.slice(2)
    if (!(year || month || day) || ms < DAY_MS) return time + zone
    return hours || minutes || ms % DAY_MS !== 0 ? `${date} ${time}${zone}` : date
  }
}
