import { formatDecimal, formatDuration, formatPpm, formatTime, formatValue } from './format.ts'

/** Formats the values of contracts, whose meaning only their field names tell. */

/** The unit in a field's name. It also applies to the members of a list or an object. */
const UNIT = /(?<=[a-z])(?:Ms|Ppm)(?=(?:Max|Min)?$)/
/** Names of fields that hold a time, even a small one. In other fields, only a large number of ms is a time. */
const IS_TIME = /(?:time|since|until|from|^to|due|date)(?:Ms)?$/i
/** Names of fields whose strings are exact decimals. */
const IS_DECIMAL = /^(?:value|uncertainty|coverageFactor|coverageProbability|amount|sum)$/

export const unitOf = (name: string): string | undefined => UNIT.exec(name)?.[0]

/** Returns whether a string is a hash, key or signature that is too long to show. */
export const isBinary = (text: string): boolean => /^[A-Za-z0-9+/]{49,}=*$/.test(text)

/** Returns the name of a field in words. Its unit is shown with the value. */
export const fieldWords = (name: string): string =>
  name
    .replace(UNIT, '')
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
    .trim()

/** Formats a number with its unit. An integer without one may be an id, so its digits are not grouped. */
export function numberText(value: number, name: string, unit = unitOf(name)): string {
  if (unit === 'Ppm') return value % 100 === 0 ? formatPpm(value) : `${formatValue(value / 10_000)}\u00a0%`
  if (unit === 'Ms') return value > 1e12 || IS_TIME.test(name) ? formatTime(value) : formatDuration(value)
  return value > 1e12 && IS_TIME.test(name) ? formatTime(value) : formatDecimal(value)
}

export const stringText = (value: string, name: string): string =>
  IS_DECIMAL.test(name) && /^-?\d+\.\d+$/.test(value) ? formatDecimal(value) : value
