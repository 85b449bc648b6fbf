import { timeText } from '../../base/time-text.ts'
import { columns, escaped, indent } from '../table.ts'

type Row = readonly [string, string]

/**
 * Matches the names of fields that may hold milliseconds since 1970. Values below `TIME_MIN` are not shown as times.
 */
const IS_TIME = /(Ms|since|until)$/
/** Smallest number that is displayed as a timestamp. In milliseconds since 1970, it falls in September 2001. */
const TIME_MIN = 1e12

/**
 * Formats a JSON value for people: a line for each field, with the fields of nested objects indented below their name.
 * Empty fields are left out.
 * @example
 * valueText({ counter: 4, range: { min: 1, max: 2 }, seals: [] }) // 'counter  4\nrange\n  min    1\n  max    2'
 */
export function valueText(value: unknown): string {
  const parts = partsOf(value)
  return parts === undefined ? escaped(scalarText('', value)) : columns(rowsOf(parts))
}

/** Returns the lines of `valueText` as rows of a card. Only the first one has the label. */
export const valueRows = (label: string, value: unknown): readonly Row[] =>
  valueText(value)
    .split('\n')
    .map((line, i) => [i === 0 ? label : '', line])

type Parts = readonly (readonly [string, unknown])[]

const rowsOf = (parts: Parts): readonly Row[] =>
  parts.flatMap(([name, part]) => {
    const below = partsOf(part)
    if (below === undefined) return [[name, scalarText(name, part)] as const]
    return [[name, ''] as const, ...rowsOf(below).map(([label, text]) => [indent(label), text] as const)]
  })

/**
 * Returns an object's non-empty fields, or the numbered items of an array that contains objects or arrays. Returns
 * `undefined` for any other value.
 */
function partsOf(value: unknown): Parts | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  if (!Array.isArray(value)) return Object.entries(value).filter(([, part]) => !isEmpty(part))
  const isPlain = value.every((part) => typeof part !== 'object' || part === null)
  return isPlain ? undefined : value.map((part, i) => [`${i + 1}`, part])
}

const isEmpty = (value: unknown): boolean =>
  value === null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0)

function scalarText(name: string, value: unknown): string {
  if (Array.isArray(value)) return value.map((part) => scalarText(name, part)).join(', ')
  return typeof value === 'number' && IS_TIME.test(name) && value >= TIME_MIN ? timeText(value) : String(value)
}

/**
 * Formats the fields of a JSON object in one line.
 * @example fieldsText({ counter: 4, place: 'Hall 2' }) // 'counter=4 place="Hall 2"'
 */
export const fieldsText = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => escaped(`${name}=${wordText(value)}`))
    .join(' ')

const wordText = (value: unknown): string =>
  typeof value === 'string' && /^[^\s"]+$/.test(value) ? value : JSON.stringify(value)
