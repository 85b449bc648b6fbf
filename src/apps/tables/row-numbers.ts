import { plainTitle } from './table.ts'

/** Recognizes the row numbers that portals, GIS programs and data frames add. They change with every edition. */

/** Returns whether a title is one that programs give to row numbers, although it resembles `id`. */
export const isRowNumberTitle = (title: string): boolean => /^(?:_+id_*|id_+)$/i.test(title.trim())

/** Returns whether a title says no more than `id`, so that only the column's values show what it identifies. */
export const isBareIdTitle = (title: string): boolean => plainTitle(title).replace(/[^a-z]/g, '') === 'id'

/** Returns whether at least two cells count up from 0 or 1 without a gap, in any order. Empty cells are ignored. */
export function countsRows(cells: readonly string[]): boolean {
  const filled = cells.filter((it) => it !== '')
  if (filled.length < 2 || !filled.every((it) => /^(?:0|[1-9]\d{0,6})(?:[.,]0+)?$/.test(it))) return false
  const numbers = filled.map((it) => Number.parseInt(it, 10)).sort((a, b) => a - b)
  const [first = 0] = numbers
  return first <= 1 && numbers.every((it, i) => it === first + i)
}

/** Returns whether a column only numbers the rows. A title that could also be that of an id needs cells that count. */
export function numbersRows(title: string, cells: readonly string[]): boolean {
  const words = plainTitle(title).replace(/[ °]/g, '')
  const isCertain =
    /^(?:#|(?:row|line|zeile|linha)(?:id|number|no|nr)?|index|lfdnr|laufendenummer|objectid|fid|unnamed:0)$/
  if (isRowNumberTitle(title) || isCertain.test(words)) return true
  return /^(?:|id|n|no|nr|num|number|nummer|numero|item|pos|seq)$/.test(words) && countsRows(cells)
}
