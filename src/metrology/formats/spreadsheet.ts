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
/** Matches text such as `MAR-12` or `1.Dez`, which would become a date in English, German or Portuguese. */
const MONTH_AND_NUMBER = String.raw`(?='*(?=.*\d)[\d ./-]*(?:jan|fe[bv]|m[aä]r|mrz|a[bp]r|ma[iy]|ju[ln]|aug|ago|se[pt]|o[cku]t|nov|de[cz])[a-zç]{0,6}[\d ./-]*$)`
const DECIMAL = /^[+-]?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i
const SAFE_INTEGER = /^(?:0|[1-9]\d{0,10})$/

const RUN = new RegExp(`${START}${FORMULA}`, 'g')
const CONVERTED = new RegExp(`^${NUMBER}`, 'i')
const MARKED = new RegExp(`${START}'${FORMULA}|^'(?:${NUMBER}|${MONTH_AND_NUMBER})`, 'gi')
const DATED = new RegExp(`^${MONTH_AND_NUMBER}`, 'i')

/** A cell is text, such as an id, unless it is a number or an exact `decimal`. */
export type CsvCell = string | number | { readonly decimal: string }

/** Returns a cell's content, such that a spreadsheet keeps text as text and numbers as numbers. */
export function cellContent(cell: CsvCell): string {
  const text = typeof cell === 'object' ? cell.decimal : String(cell)
  if (typeof cell !== 'string' && DECIMAL.test(text)) return text
  return DATED.test(text) ? `'${text}` : marked(text)
}

/** Serializes a row as RFC 4180 CSV, including the line break. */
export const csvLine = (cells: readonly CsvCell[], separator = ','): string =>
  `${cells.map((cell) => `"${cellContent(cell).replaceAll('"', '""')}"`).join(separator)}\r\n`

/**
 * Escapes formulas, and also text that a spreadsheet would convert to a number or a date. Integers of up to 11 digits
 * without leading zeros are not escaped, because the conversion does not change them.
 */
export const marked = (cell: string): string =>
  (CONVERTED.test(cell) && !SAFE_INTEGER.test(cell) ? "'" : '') + cell.replace(RUN, "$1'")

/** Reverses the escaping of `csvLine`. Also unwraps `="007"`, which some exports write to keep leading zeros. */
export function unmarked(cell: string): string {
  if (cell.startsWith('="') && cell.endsWith('"')) return cell.slice(2, -1)
  return cell.includes("'") ? cell.replace(MARKED, '$1') : cell
}
