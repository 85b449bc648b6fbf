import {
  badTable,
  type Dropped,
  HEAD_LINES_MAX,
  isBlank,
  isSpreadsheetError,
  possibleDecimals,
  REPEATED_HEADER,
  type Row,
  rowsOf,
  type Table,
  whyNoData,
  widthOf,
} from '../../../tables/index.ts'
import { isDayHeader, slotsOf, withRowPerInterval } from './day-rows.ts'
import { withoutTableOfDays } from './side-by-side.ts'
import { isCodedTime } from './time-codes.ts'
import { isAnyTime, isTime } from './time-columns.ts'
import { splitUnit, unitIn } from './units.ts'
import { unlabelledTotals } from './unlabelled-totals.ts'
import { directionsIn, ENERGY, LABELS, says, TIME } from './words.ts'

/**
 * Finds the header and the data rows in interval data, by looking for cells that hold times. The surrounding text is
 * kept as remarks, because it may state the unit, the direction or the time zone.
 */

export interface Layout extends Table {
  /** Lines above the header, comments, and text between the rows. */
  readonly remarks: readonly Row[]
}

export const isNumber = (cell: string): boolean => possibleDecimals(splitUnit(cell).text).length > 0 && !isTime(cell)
const isValue = (cell: string): boolean => isAnyTime(cell) || isNumber(cell) || isSpreadsheetError(cell)
const filled = ({ cells }: Row): number => cells.filter((it) => it !== '').length

/** @throws EtalonError `cli/bad-table` */
export function layoutOf(text: string, notes: string[]): Layout {
  const all = withoutTableOfDays(rowsOf(text), notes)
  const head = all.slice(0, HEAD_LINES_MAX)
  if (all.length === 0) throw badTable('the file is empty', 'Use a table with a header and rows.')
  if (head.some(({ cells }, i) => cells[0] === '200' && cells.length > 8 && head[i + 1]?.cells[0] === '300')) {
    throw badTable('the file is in NEM12 format, which is not supported', 'Export a table with a header.')
  }
  const days = head.find(isDayHeader)
  const { headerRow, parts } = days === undefined ? headerIn(head) : { headerRow: days, parts: [] }
  const filledRows: Row[] = []
  const remarks: Row[] = []
  const dropped: Dropped[] = []
  for (const row of all) {
    if (row === headerRow || parts.includes(row)) continue
    const reason = whyNoData(row, headerRow) ?? (isRemark(row) ? 'text without a time' : undefined)
    if (reason === undefined) filledRows.push(row)
    else dropped.push({ line: row.line, reason })
    if (reason !== undefined && reason !== 'summary' && reason !== REPEATED_HEADER) remarks.push(row)
  }
  const totals = unlabelledTotals(filledRows)
  for (const { line } of totals) dropped.push({ line, reason: 'summary' })
  const rows = filledRows.filter((row) => !totals.has(row))
  if (rows.length === 0) throw badTable('the table has no rows below its header', 'Export the file again.')
  const titles = headerRow === undefined ? 0 : filled(headerRow)
  const second = remarks.find(
    (row) =>
      row.line > (rows[0]?.line ?? 0) &&
      row.line < (rows.at(-1)?.line ?? 0) &&
      filled(row) >= titles &&
      !row.cells[0]?.startsWith('#'),
  )
  if (second !== undefined) throw badTable('a second table begins', 'Save each table as a separate file.', second.line)
  if (headerRow !== undefined && days === undefined) refuseShifted(headerRow, rows)
  const width = rows.reduce(
    (most, row) => Math.max(most, widthOf(row)),
    headerRow === undefined ? 0 : widthOf(headerRow),
  )
  if (width > COLUMNS_MAX) throw badTable(`the table has more than ${COLUMNS_MAX} columns`, 'Export fewer columns.')
  // Check the size of the expanded table. It can exceed the number of cells in the file, because short rows are padded
  // and a per-day row becomes one row per interval.
  const slots = days === undefined ? 1 : slotsOf(days.cells).length
  if (rows.length * slots * (width - slots + 1) > CELLS_MAX)
    throw badTable(`the table has more than ${CELLS_MAX} cells`, 'Export fewer columns.')
  const header = Array.from({ length: width }, (_, i) => {
    const others = parts.filter(({ cells }) => cells[i] !== headerRow?.cells[i])
    const more = others.flatMap(({ cells }) => cells[i]?.replace(/[()[\]]/g, '') || [])
    return [headerRow?.cells[i] || `column ${i + 1}`, ...more.map((it) => `(${it})`)].join(' ')
  })
  const table = { header, headerLine: headerRow?.line ?? 0, rows, dropped }
  return { ...(days === undefined ? table : withRowPerInterval(table)), remarks }
}

/**
 * Maximum number of columns in interval data.
 * @limit columns. Beyond the limit: `cli/bad-table`
 */
const COLUMNS_MAX = 2_000
/**
 * Maximum number of cells (columns times rows) in interval data, counted with one row per interval.
 * @limit cells. Beyond the limit: `cli/bad-table`
 */
const CELLS_MAX = 32_000_000

/**
 * Returns whether a row is a remark instead of data. A row that starts with a digit is never a remark, because it may
 * be truncated data.
 */
function isRemark({ cells }: Row): boolean {
  const [first = ''] = cells
  if (/^\d/.test(first)) return false
  return (
    /^\p{L}.*:$/u.test(first) ||
    !cells.some(isValue) ||
    (/^(?:total|summe|gesamt|max|min)/i.test(first) && !cells.some(isTime))
  )
}

/** Returns the header row, and any adjacent rows that extend it, such as a row of units. */
function headerIn(head: readonly Row[]): { readonly headerRow: Row | undefined; readonly parts: readonly Row[] } {
  // The shape of a row has one character for each cell: `t` for a time, `n` for a number, and a space for anything
  // else.
  const shapes = head.map(({ cells }) => cells.map((it) => (isAnyTime(it) ? 't' : isNumber(it) ? 'n' : ' ')).join(''))
  const shape =
    mostCommon(shapes.filter((it) => it.replaceAll(' ', '').length > 1)) ??
    mostCommon(shapes.filter((it) => it.trim())) ??
    ''
  const timesOf = (it: string): string => it.replaceAll('n', ' ').trimEnd()
  const isText = (row: Row): boolean => filled(row) > 0 && widthOf(row) > 1 && !row.cells.some(isValue)
  // A line above the header may look like data, for example if it has a date and a power value. Such a line is not
  // treated as the first data row if it has no time of day and the next line looks like the header.
  const isPreamble = ([row, next]: readonly Row[]): boolean =>
    next !== undefined &&
    isText(next) &&
    next.cells.some((it, i) => shape[i] === 't' && says(TIME, it)) &&
    !row?.cells.some((it) => it.includes(':') || isCodedTime(it))
  const first = shapes.findIndex(
    (it, i) =>
      (it === shape || (/t/.test(it) && /n/.test(it) && timesOf(it) === timesOf(shape))) && !isPreamble(head.slice(i)),
  )
  const above = first < 0 ? head : head.slice(0, first)
  const namesTime = (row: Row): boolean =>
    widthOf(row) > Math.max(1, shape.indexOf('n')) &&
    !row.cells.some(isTime) &&
    row.cells.some((it, i) => shape[i] === 't' && says(TIME, it) && !says(LABELS.zone, it))
  const nearest = above.findLast(isText)
  const named = above.findLast(namesTime)
  const continues = (row: Row): boolean =>
    isText(row) && row.cells.some((it) => unitIn(it) !== undefined || directionsIn(it).length > 0)
  const headerRow =
    named !== undefined &&
    (nearest === undefined || (nearest.line <= named.line + 2 && widthOf(nearest) <= widthOf(named)))
      ? named
      : nearest
  if (headerRow === undefined) return { headerRow, parts: [] }
  const parts = above.filter((row) => row.line > headerRow.line && continues(row))
  for (const row of above.slice(0, above.indexOf(headerRow)).reverse()) {
    const [label = ''] = row.cells
    const isPerColumn = label === '' || [LABELS.unit, LABELS.direction, LABELS.kind].some((it) => says(it, label))
    if (continues(row) && namesGroups(row, headerRow)) parts.push(row)
    else if (widthOf(headerRow) < 3 || widthOf(row) !== widthOf(headerRow) || !isPerColumn) break
    else if (continues(row)) parts.push({ line: row.line, cells: row.cells.with(0, '') })
  }
  return { headerRow, parts }
}

/** Returns whether a row above the header holds titles for groups of columns, as merged cells do. */
function namesGroups(row: Row, headerRow: Row): boolean {
  const [label = ''] = row.cells
  if (widthOf(row) > widthOf(headerRow) || (label !== '' && !says(TIME, label))) return false
  return new Set(row.cells.flatMap(directionsIn)).size > 1 || (label !== '' && label === headerRow.cells[0])
}

/** Returns the most common item. In a tie, the item that occurs last wins. */
function mostCommon<T>(items: readonly T[]): T | undefined {
  const counts = new Map<T | undefined, number>()
  let best: T | undefined
  for (const item of items) {
    counts.set(item, (counts.get(item) ?? 0) + 1)
    if ((counts.get(item) ?? 0) >= (counts.get(best) ?? 0)) best = item
  }
  return best
}

/**
 * Refuses a table whose cells do not line up with their titles, as happens if a number or a title contains the
 * separator. Text at the end of a row may be missing or extra, because that shifts no value.
 */
function refuseShifted(headerRow: Row, rows: readonly Row[]): void {
  const width = widthOf(headerRow)
  const remarkAt = headerRow.cells.findIndex((it) => says(LABELS.remark, it))
  const long = rows.find((row) => {
    const { cells } = row
    const isFraction = (_: unknown, i: number): boolean =>
      /^\d+$/.test(cells[i] ?? '') && /^-?\d+$/.test(cells[i - 1] ?? '')
    return widthOf(row) > width ? cells.slice(width).some(isValue) || cells.some(isFraction) : isFraction(row, remarkAt)
  })
  if (long !== undefined) {
    throw badTable(
      widthOf(long) > width
        ? `the row is longer than the header (${widthOf(long)} cells, not ${width})`
        : 'a number seems to continue in the remarks column',
      'Give every column a title. Put numbers that contain the separator in quotes, or export with semicolons.',
      long.line,
    )
  }
  const longest = rows.reduce((most, { cells }) => Math.max(most, cells.length), 0)
  if (
    headerRow.cells
      .slice(longest)
      .some((it) => unitIn(it) !== undefined || says(ENERGY, it) || directionsIn(it).length > 0)
  ) {
    throw badTable(
      `all rows are shorter than the header (${longest} cells, not ${width})`,
      'Remove the titles that have no column, and put titles that contain the separator in quotes.',
      rows[0]?.line,
    )
  }
  const needed =
    mostCommon(
      rows
        .slice(0, HEAD_LINES_MAX)
        .map(({ cells }) => cells.findLastIndex((it) => !isBlank(it) && isValue(it)))
        .reverse(),
    ) ?? 0
  const truncated = rows.find(({ cells }) => cells.length <= needed)
  if (truncated !== undefined) throw badTable('the row is incomplete', 'Complete or remove the row.', truncated.line)
}
