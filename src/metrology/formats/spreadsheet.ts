/**
 * Escapes CSV cells so that a spreadsheet neither evaluates them as formulas nor converts them, and reverses that
 * escaping. A leading apostrophe marks a cell as text.
 */

/**
 * Matches the positions in a value at which a spreadsheet may start a new cell: its beginning, and after any common
 * separator. Quoting the value does not prevent that, because a spreadsheet that expects a different separator ignores
 * the quotes.
 */
const START = String.raw`(^|[,;\t\r\n])`
const FORMULA = String.raw`(?=(?:[^\S\t\r\n]|["'])*[=+\-@＝＋－＠])`
/** Matches text that would lose leading zeros or digits, or be converted to a date. */
const NUMBER = String.raw`(?='*\d[\d.,:/e'+-]*$)`
const SAFE_INTEGER = /^(?:0|[1-9]\d{0,10})$/

const RUN = new RegExp(`${START}${FORMULA}`, 'g')
const CONVERTED = new RegExp(`^${NUMBER}`, 'i')
const MARKED = new RegExp(`${START}'${FORMULA}|^'${NUMBER}`, 'gi')

/** Serializes a row as RFC 4180 CSV, including the line break. */
export const csvLine = (cells: readonly string[], separator: string): string =>
  `${cells.map((cell) => `"${marked(cell).replaceAll('"', '""')}"`).join(separator)}\r\n`

/** Inserts an apostrophe wherever a spreadsheet would evaluate the following text as a formula. */
export const withoutFormula = (cell: string): string => cell.replace(RUN, "$1'")

/**
 * Escapes formulas, and also text that a spreadsheet would convert to a number or a date. Integers of up to 11 digits
 * without leading zeros are not escaped, because the conversion does not change them.
 */
export const marked = (cell: string): string =>
  (CONVERTED.test(cell) && !SAFE_INTEGER.test(cell) ? "'" : '') + withoutFormula(cell)

/** Reverses the escaping of `csvLine`. Also unwraps `="007"`, which some exports write to keep leading zeros. */
export function unmarked(cell: string): string {
  if (cell.startsWith('="') && cell.endsWith('"')) return cell.slice(2, -1)
  return cell.includes("'") ? cell.replace(MARKED, '$1') : cell
}
