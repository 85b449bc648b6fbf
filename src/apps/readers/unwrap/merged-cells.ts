import { overLimit } from './part.js'

/** A workbook stores the value of merged cells only in the first of them, although people read it in all. */

/**
 * Merged cells in a sheet.
 * @limit cells: The file is rejected.
 */
const MERGED_CELLS_MAX = 8_000_000

/** Fills the other cells of a merged number. The number may be the total of its rows, so it must not be repeated in each. */
export const MERGED_NUMBER = '#MERGED!'

/** Rows and columns, from 0. */
export interface Range {
  readonly top: number
  readonly left: number
  readonly bottom: number
  readonly right: number
}

/** Separates the cells of a row. One string for each row needs far less memory than one for each cell. */
export const CELL_END = '\0'

const QUANTITY = /^"?[+-]?\d[\d.,']*(?:E[+-]?\d+)?(?: ?%| \p{L}{1,5})?"?$/u
const isTitle = (cell: string | undefined): boolean => /^"?[\p{L}([%]/u.test(cell ?? '')

/**
 * Copies the value of merged cells down into each of their rows that is not empty. Only the title of a group of columns
 * is also copied to the right.
 * @param rows the rows of a sheet, of which the empty ones are holes
 * @param spend is told the length of each text that is added
 */
export function fillMerged(rows: string[], ranges: readonly Range[], spend: (length: number) => void): void {
  const areaOf = ({ top, left, bottom, right }: Range): number =>
    Math.max(1, Math.min(bottom + 1, rows.length) - top) * (right - left + 1)
  if (ranges.reduce((sum, it) => sum + areaOf(it), 0) > MERGED_CELLS_MAX)
    throw overLimit(MERGED_CELLS_MAX, 'merged cells')
  const opened = new Map<number, string[]>()
  const cellsOf = (row: number): string[] => {
    const cells = opened.get(row) ?? rows[row]?.split(CELL_END) ?? []
    if (cells.length > 0) opened.set(row, cells)
    return cells
  }
  const firstColumn = rows.reduce((first, row) => Math.min(first, row.search(/[^\0]/)), Number.POSITIVE_INFINITY)
  // Titles are judged first, while the cells below them have only their own values.
  const spans = ranges.map((range) =>
    isGroupTitle(range, cellsOf(range.top), cellsOf(range.bottom + 1), firstColumn)
      ? range
      : { ...range, right: range.left },
  )
  for (const { top, left, bottom, right } of spans) {
    const value = cellsOf(top)[left] ?? ''
    const repeated = QUANTITY.test(value) ? MERGED_NUMBER : value
    for (let row = top; value !== '' && row <= Math.min(bottom, rows.length); row += 1) {
      const cells = cellsOf(row)
      for (let column = left; column <= right; column += 1) {
        if (cells[column]) continue
        spend(repeated.length)
        cells[column] = repeated
      }
    }
  }
  for (const [row, cells] of opened) rows[row] = cells.join(CELL_END)
}

/**
 * Returns whether merged cells are a title above the titles of several columns. The heading of a whole table is not:
 * it is alone in its row, and begins at the left edge.
 */
function isGroupTitle(
  { left, right }: Range,
  own: readonly string[],
  below: readonly string[],
  firstColumn: number,
): boolean {
  const isHeading = left === firstColumn && own.length === left + 1
  return !isHeading && isTitle(own[left]) && below.length > right && below.slice(left, right + 1).every(isTitle)
}
