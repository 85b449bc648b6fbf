import { HEAD_LINES_MAX, type Row, readDateInAnyOrder, widthOf } from '../../../tables/index.ts'
import { says, TIME } from './words.ts'

/**
 * Some exports put a table of daily values next to the interval table, with the same column titles. This function
 * blanks the daily columns, so that a time from one table is never paired with a value from the other. The remaining
 * columns keep their positions.
 */
export function withoutTableOfDays(all: readonly Row[], notes: string[]): readonly Row[] {
  const at = all.slice(0, HEAD_LINES_MAX).findIndex((row) => {
    const { cells } = row
    const half = widthOf(row) / 2
    return half >= 2 && says(TIME, cells[0] ?? '') && cells.slice(0, half).every((it, i) => it === cells[half + i])
  })
  const headerRow = all[at]
  if (headerRow === undefined) return all
  const half = widthOf(headerRow) / 2
  const isDay = (cell: string): boolean => /^[\d-]+(?:$|T00:00:00)/.test(readDateInAnyOrder(cell)?.iso ?? '')
  const [from, second] = [0, half].filter((first) => {
    const cells = all.slice(at + 1, at + 4).flatMap((row) => row.cells[first] || [])
    return cells.every(isDay) && new Set(cells).size === cells.length
  })
  if (from === undefined || second !== undefined) return all
  notes.push(`the columns ${from + 1} to ${from + half} have whole days, and are not read`)
  const isKept = (row: Row): boolean => row.line < headerRow.line && widthOf(row) <= half
  return all
    .map((row) =>
      isKept(row) ? row : { ...row, cells: row.cells.map((it, i) => (i >= from && i < from + half ? '' : it)) },
    )
    .filter((row) => widthOf(row) > 0)
}
