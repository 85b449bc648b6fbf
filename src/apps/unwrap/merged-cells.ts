import { overLimit } from './part.ts'

/**
 * Fills in merged cells. A workbook stores the value only in the first cell, but it visually applies to all of them.
 */

/**
 * Maximum number of merged cells in a sheet.
 * @limit cells. Beyond the limit: The file is rejected.
 */
const MERGED_CELLS_MAX = 8_000_000

/** Placeholder for the remaining cells of a merged number. The number may be a total, so it must not be repeated. */
export const MERGED_NUMBER = '#MERGED!'

/** Zero-based, inclusive row and column indexes. */
export interface Range {
  readonly top: number
  readonly left: number
  readonly bottom: number
  readonly right: number
}

/** Separates the cells within a row. Storing one string per row needs far less memory than one per cell. */
export const CELL_END = '\0'

const QUANTITY = /^"?[+-]?\d[\d.,']*(?:E[+-]?\d+)?(?: ?%| \p{L}{1,5})?"?$/u
const isTitle = (cell: string | undefined): boolean => /^"?[\p{L}([%]/u.test(cell ?? '')

/**
 * Copies the value of merged cells down into each non-empty row that they cover. Only the title of a column group is
 * also copied to the right. A number is not repeated: the cells below it get `MERGED_NUMBER` instead.
 * @param rows the rows of a sheet, as a sparse array without the empty ones
 * @param spend called with the length of each string that is added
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
  // Group titles are detected first, before the cells below them are filled in.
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
 * Returns whether a merged range is a group title above several column titles. A heading for the whole table does not
 * count: it is alone in its row and starts at the left edge.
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
