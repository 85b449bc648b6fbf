/** Formats rows in the form of RFC 4180, so that a spreadsheet runs no cell as a formula. */
export const csvText = (rows: readonly (readonly string[])[]): string =>
  rows.map((cells) => cells.map((cell) => `"${inert(cell).replaceAll('"', '""')}"`).join(',')).join('\r\n')

/** A number or a percentage with a sign, in the notation of any language of the dashboard. */
const SIGNED_NUMBER = /^[+-]\d[\d.,]*(?:e[+-]?\d+)?\s?%?$/i

/**
 * The places where a formula can begin. A spreadsheet that expects another separator than the comma ignores the
 * quotes, and also starts a cell after a semicolon, a tab or a line break.
 */
const FORMULA_START = /(^|[;\t\r\n])(?=(?:[^\S\t\r\n]|")*[=+\-@＝＋－＠])/g

/** An apostrophe makes a spreadsheet take the rest as text. */
const inert = (cell: string): string => (SIGNED_NUMBER.test(cell) ? cell : cell.replaceAll(FORMULA_START, "$1'"))
