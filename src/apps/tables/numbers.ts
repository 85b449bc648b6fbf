import { MERGED_NUMBER } from '../unwrap/index.ts'

/** Parses numbers in cells, with either a decimal point or a decimal comma. */

export type DecimalMark = '.' | ','

/**
 * Maximum length of a table cell that holds a number or a date.
 * @limit characters. Beyond the limit: The cell is treated as text.
 */
export const VALUE_LENGTH_MAX = 64

const NO_VALUE = /^(?:[-–—?∞]*|n\/?a|n\/d|k\.a\.|#n\/[ad]|#nv|nan|null|none|no ?data)$/i

/**
 * Returns whether a cell is empty, has a placeholder such as `-` or `N/A`, or is the continuation of a merged cell that
 * holds a number.
 */
export const isBlank = (cell: string): boolean => NO_VALUE.test(cell) || cell === MERGED_NUMBER

const SPREADSHEET_ERROR =
  /^(?:#{3,}|#[¡¿]?\p{Lu}[\p{Lu}\d/_. ]{1,19}[!?]|#N[/.]?[ABDV]|#GETTING_DATA|(?:Err|Fehler): ?\d{3})$/u

/** Returns whether a spreadsheet wrote an error in place of the value, such as `#REF!`, `#WERT!` or `########`. */
export const isSpreadsheetError = (cell: string): boolean => SPREADSHEET_ERROR.test(cell)

const FORMS = {
  '.': /^[+-]?(?:(?:\d+|[1-9]\d{0,2}(?:[,'\s]\d{3})+)(?:\.\d*)?|\.\d+)(?:e[+-]?\d{1,3})?$/i,
  ',': /^[+-]?(?:(?:\d+|[1-9]\d{0,2}(?:[.'\s]\d{3})+)(?:,\d*)?|,\d+)(?:e[+-]?\d{1,3})?$/i,
} as const

/** Normalizes a number to use a decimal point and no thousands separators. It stays a string, so no digit is lost. */
function exactWith(cell: string, mark: DecimalMark): string | undefined {
  if (cell.length > VALUE_LENGTH_MAX || !FORMS[mark].test(cell)) return undefined
  const plain = cell.replace(mark === '.' ? /[,'\s]/g : /[.'\s]/g, '').replace(',', '.')
  return plain.replace(/(?<!\d)\./, '0.').replace(/\.(?!\d)/, '')
}

/**
 * Returns the possible values of a cell as exact strings such as `1234.50`. If `mark` is given, there is at most one.
 */
export function possibleDecimals(cell: string, mark?: DecimalMark): string[] {
  const marks = mark === undefined ? (['.', ','] as const) : [mark]
  return [...new Set(marks.flatMap((it) => exactWith(cell, it) ?? []))]
}

function withMark(cell: string, mark: DecimalMark): number | undefined {
  const value = Number(exactWith(cell, mark))
  return Number.isFinite(value) ? value : undefined
}

/** Returns the possible values of a cell, by increasing magnitude: none for text, and two for a number like `1.234`. */
export function possibleNumbers(cell: string): number[] {
  const values = new Set([withMark(cell, '.'), withMark(cell, ',')])
  return [...values].filter((it) => it !== undefined).sort((a, b) => Math.abs(a) - Math.abs(b))
}

/** Returns the decimal mark if exactly one fits all numeric cells, and `undefined` otherwise. */
export function decimalMarkOf(cells: readonly string[]): DecimalMark | undefined {
  const possible = (['.', ','] as const).filter((mark) =>
    cells.every((cell) => withMark(cell, mark) !== undefined || possibleNumbers(cell).length === 0),
  )
  return possible.length === 1 ? possible[0] : undefined
}

/** Returns the possible values of a cell, using the column's decimal mark if that is known and fits the cell. */
export function possibleNumbersWith(cell: string, mark: DecimalMark | undefined): number[] {
  const value = mark === undefined ? undefined : withMark(cell, mark)
  return value === undefined ? possibleNumbers(cell) : [value]
}
