/** Cells that a spreadsheet neither runs as a formula nor converts, and the way back. An apostrophe marks them as text. */

/** A spreadsheet that expects another separator ignores the quotes, and so begins a cell after any of these. */
const START = String.raw`(^|[,;\t\r\n])`
const FORMULA = String.raw`(?=(?:[^\S\t\r\n]|["'])*[=+\-@＝＋－＠])`
/** Would lose leading zeros or digits, or become a date. */
const NUMBER = String.raw`(?='*\d[\d.,:/e'+-]*$)`
const SAFE_INTEGER = /^(?:0|[1-9]\d{0,10})$/

const RUN = new RegExp(`${START}${FORMULA}`, 'g')
const CONVERTED = new RegExp(`^${NUMBER}`, 'i')
const MARKED = new RegExp(`${START}'${FORMULA}|^'${NUMBER}`, 'gi')

/** Returns a row of RFC 4180 with its line break. */
export const csvLine = (cells: readonly string[], separator: string): string =>
  `${cells.map((cell) => `"${marked(cell).replaceAll('"', '""')}"`).join(separator)}\r\n`

/** Returns a text with an apostrophe wherever a spreadsheet would run what follows. */
export const withoutFormula = (cell: string): string => cell.replace(RUN, "$1'")

/** Also marks a text that a spreadsheet would convert. */
export const marked = (cell: string): string =>
  (CONVERTED.test(cell) && !SAFE_INTEGER.test(cell) ? "'" : '') + withoutFormula(cell)

/** Returns the text of a cell without the marks of `csvLine`. Exports also write `="007"` to keep leading zeros. */
export function unmarked(cell: string): string {
  if (cell.startsWith('="') && cell.endsWith('"')) return cell.slice(2, -1)
  return cell.includes("'") ? cell.replace(MARKED, '$1') : cell
}
