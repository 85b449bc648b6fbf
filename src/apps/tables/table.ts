import { usage } from '../../base/errors.ts'
import { readDateInAnyOrder } from './dates.ts'
import { isSpreadsheetError, possibleNumbers } from './numbers.ts'
import { badTable, HEAD_LINES_MAX, quoted, type Row, rowsOf } from './records.ts'

/**
 * Parses tables saved by people, spreadsheets and loggers. Cells remain strings, for numbers.ts and dates.ts to parse.
 */

export interface Table {
  /** Titles of the columns. A table without a header has `column 1`, `column 2` and so on. */
  readonly header: readonly string[]
  /** Line number of the header, or 0 if there is none. */
  readonly headerLine: number
  /** Rows below the header. None has a filled cell beyond the header. */
  readonly rows: readonly Row[]
  /** Non-empty lines that are neither the header nor data rows. */
  readonly dropped: readonly Dropped[]
}

export interface Dropped {
  readonly line: number
  readonly reason: string
  /** Cells of an incomplete row. */
  readonly cells?: readonly string[]
}

const SUMMARY = /^(?:totals?|sum|summe|gesamt|soma|average|mean|mittelwert|durchschnitt|média):?$/i

/**
 * Parses a table.
 * @param isExpected returns whether a title is one that the caller is looking for. This distinguishes the header from
 * other text rows of the same width.
 * @throws EtalonError `cli/bad-table`
 */
export function parseTable(text: string, isExpected: (title: string) => boolean): Table {
  const all = rowsOf(text)
  const [first] = all
  if (first === undefined) throw badTable('the file is empty', 'Use a table with a header and rows.')
  const headerRow = headerOf(all.slice(0, HEAD_LINES_MAX), isExpected)
  const header = (headerRow ?? first).cells.slice(0, widthOf(headerRow ?? first))
  const dropped: Dropped[] = []
  const rows: Row[] = []
  for (const row of all) {
    if (row === headerRow) continue
    const reason = whyNoData(row, headerRow)
    if (reason === undefined) rows.push(row)
    else dropped.push({ line: row.line, reason })
  }
  refuseOtherWidths(rows, header.length)
  // Loggers sometimes truncate a row. A row that ends before the last column with numbers is dropped, because its cells
  // may be incomplete or shifted.
  const needed = rows.reduce(numberWidth, 0)
  for (const { line, cells } of rows) if (cells.length < needed) dropped.push({ line, reason: 'incomplete row', cells })
  return {
    header: headerRow === undefined ? header.map((_, i) => `column ${i + 1}`) : header,
    headerLine: headerRow?.line ?? 0,
    rows: rows.filter(({ cells }) => cells.length >= needed),
    dropped,
  }
}

/** Returns a title in lower case, without accents, and with single spaces between its words. */
export function plainTitle(title: string): string {
  return title
    .replace(/([a-z])([A-Z])(?=[a-z])/g, '$1 $2')
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .replace(/[\s_.-]+/g, ' ')
    .trim()
}

/** Formats up to 40 titles for a message. */
export const titleList = (titles: readonly string[]): string => titles.slice(0, 40).map(quoted).join(', ')

/**
 * Returns the index of the column that `name` identifies, by title or by 1-based number.
 * @throws EtalonError `cli/usage`
 */
export function columnNamed(titles: readonly string[], name: string): number {
  const indexes = (isSame: (title: string) => boolean) => titles.flatMap((title, i) => (isSame(title) ? [i] : []))
  const exact = indexes((title) => title === name)
  const named = exact.length > 0 ? exact : indexes((title) => plainTitle(title) === plainTitle(name))
  if (named.length > 1) {
    const numbers = named.map((i) => i + 1).join(' or ')
    throw usage(`the table has several columns ${name}`, `Use the number of the column: ${numbers}.`)
  }
  const index = named[0] ?? Number(name) - 1
  if (titles[index] === undefined) throw usage(`the table has no column ${name}`, `Use one of: ${titleList(titles)}.`)
  return index
}

/** Returns the number of cells up to the last filled one. */
export const widthOf = ({ cells }: Row): number => cells.findLastIndex((cell) => cell !== '') + 1

/** Returns the width of a row up to and including its last numeric cell, or `known` if that is larger. */
const numberWidth = (known: number, { cells }: Row): number =>
  known + cells.slice(known).findLastIndex((cell) => possibleNumbers(cell).length > 0) + 1

const isValue = (cell: string): boolean =>
  possibleNumbers(cell.replace(/%$/, '').trim()).length > 0 || readDateInAnyOrder(cell) !== undefined

/**
 * Returns the likely header: of the rows without numbers or dates, the first that is as wide as the data rows, or else
 * the widest. In a tie, a row with an expected title is preferred, and then one that is not a comment.
 */
function headerOf(head: readonly Row[], isExpected: (title: string) => boolean): Row | undefined {
  const data = head.filter(({ cells }) => cells.some(isValue))
  const widths = (data.length > 0 ? data : head).map(widthOf).sort((a, b) => a - b)
  const width = widths[widths.length >> 1] ?? 0
  const scoreOf = (row: Row) =>
    Math.min(widthOf(row), width) * 4 + (row.cells.some(isExpected) ? 2 : 0) + (row.cells[0]?.startsWith('#') ? 0 : 1)
  let best: Row | undefined
  for (const row of head) {
    if (!data.includes(row) && (best === undefined || scoreOf(row) > scoreOf(best))) best = row
  }
  return best
}

/** The reason for leaving out a row that repeats the header. */
export const REPEATED_HEADER = 'repeated header'

/** Returns why a row other than the header is not a data row, or `undefined` if it is one. */
export function whyNoData({ line, cells }: Row, header: Row | undefined): string | undefined {
  if (line < (header?.line ?? 0)) return 'above the header'
  const [first = ''] = cells
  // In a table with several columns, a line with only `#####` is a comment separator. In a single-column table, the
  // same line is a spreadsheet error.
  const isRule = /^#+$/.test(first) && cells.length === 1 && header?.cells.length !== 1
  if (isRule || (/^#(?!\d|n\/?[adv]$)/i.test(first) && !isSpreadsheetError(first))) return 'comment'
  if (SUMMARY.test(first)) return 'summary'
  return header?.cells.every((title, i) => title === (cells[i] ?? '')) ? REPEATED_HEADER : undefined
}

function refuseOtherWidths(rows: readonly Row[], width: number): void {
  const long = rows.find((row) => widthOf(row) > width)
  if (long !== undefined) {
    throw badTable(
      `the row is longer than the header (${widthOf(long)} cells, not ${width})`,
      'Give every column a title. Put numbers that contain the separator in quotes, or export with semicolons.',
      long.line,
    )
  }
  const [first] = rows
  if (first === undefined) throw badTable('the table has no rows below its header', 'Export the file again.')
  if (rows.every(({ cells }) => cells.length < width)) {
    throw badTable(
      `all rows are shorter than the header (${first.cells.length} cells, not ${width})`,
      'Remove the titles that have no column, and put titles that contain the separator in quotes.',
      first.line,
    )
  }
}
