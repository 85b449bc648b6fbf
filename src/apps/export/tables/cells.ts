import { formatDecimal, parseDecimal } from '../../../sealed/formats/decimal.ts'

/** The column types, whose values Parquet, DuckDB and PostgreSQL can all store without loss. */

export type ColumnType = 'text' | 'integer' | 'decimal' | 'boolean' | 'time' | 'json'

/** A cell's value. Times are milliseconds since 1970. Decimals and JSON are strings. */
export type Cell = string | number | boolean | null

/** A decimal column's total digits, and its digits after the point. DuckDB supports no higher precision. */
export const DECIMAL = { precision: 38, scale: 18 } as const

/**
 * The SQL type of each column type in DuckDB and PostgreSQL. The values in a `json` column can also be cast to `jsonb`.
 */
export const SQL_TYPES: Readonly<Record<ColumnType, string>> = {
  text: 'text',
  integer: 'bigint',
  decimal: `decimal(${DECIMAL.precision}, ${DECIMAL.scale})`,
  boolean: 'boolean',
  time: 'timestamptz',
  json: 'json',
}

const FIRST_MS = Date.parse('0001-01-01T00:00:00.000Z')
const LAST_MS = Date.parse('9999-12-31T23:59:59.999Z')

const isInteger = (value: unknown): value is number => Number.isSafeInteger(value)

/**
 * Converts a JSON value to a cell, by column type. The cell is null if the value is missing, has the wrong type, or
 * exceeds the column's range or precision. In text and JSON, lone surrogates become U+FFFD.
 */
export const CELL_OF: Readonly<Record<ColumnType, (value: unknown) => Cell>> = {
  text: (value) => (typeof value === 'string' ? textCell(value) : null),
  integer: (value) => (isInteger(value) ? value : null),
  decimal: (value) => (typeof value === 'string' ? decimalCell(value) : null),
  boolean: (value) => (typeof value === 'boolean' ? value : null),
  time: (value) => (isInteger(value) && value >= FIRST_MS && value <= LAST_MS ? value : null),
  json: (value) => (value === undefined || value === null ? null : jsonCell(value)),
}

/** Replaces NUL with ␀, because PostgreSQL cannot store it. A literal ␀ or ␛ is escaped with a leading ␛. */
const textCell = (text: string): string => text.toWellFormed().replace(/[␀␛]/g, '␛$&').replaceAll('\0', '␀')

/**
 * Matches what `jsonCell` must escape. It also matches an escaped backslash, so that a `u0000` after one is not
 * mistaken for an escape.
 */
const JSON_ESCAPES = /\\\\|\\u0000|\\ud[89a-f][0-9a-f]{2}|[␀␛]/g

/** Serializes a value as JSON, escaping its strings and property names as `textCell` does. */
function jsonCell(value: unknown): string {
  return JSON.stringify(value).replace(JSON_ESCAPES, (found) =>
    found === '\\\\' ? found : textCell(JSON.parse(`"${found}"`) as string),
  )
}

/**
 * Parses a JSON cell. Lone surrogates in the original value are lost, but the parsed value still produces the same
 * cells.
 */
export const parseJsonCell = (cell: string): unknown =>
  JSON.parse(cell.replace(/␛(.)|␀/g, (_, escaped?: string) => escaped ?? '\\u0000'))

/**
 * Normalizes a decimal so that it has no exponent and no trailing zeros after the point. Returns null if it is
 * malformed or does not fit the column.
 */
function decimalCell(text: string): string | null {
  const decimal = parseDecimal(text)
  if (decimal === undefined) return null
  const [whole = '', digits = ''] = formatDecimal(decimal).split('.')
  const fraction = digits.replace(/0+$/, '')
  const { precision, scale } = DECIMAL
  if (fraction.length > scale || whole.replace('-', '').length > precision - scale) return null
  return fraction === '' ? whole : `${whole}.${fraction}`
}
