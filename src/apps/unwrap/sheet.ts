import { type NumberText, numberText } from './cell-text.ts'
import { CELL_END, fillMerged, type Range } from './merged-cells.ts'
import { overLimit } from './part.ts'
import { appended, type Element, eachElement } from './xml-elements.ts'

/**
 * Converts one sheet of a workbook to semicolon-separated CSV. Empty rows are kept, so line numbers match row numbers.
 */

export interface SheetOptions {
  /** Maximum size of the resulting text. */
  readonly bytesMax: number
  /** The replacement for a line break within a cell. */
  readonly cellBreak?: string
}

interface Workbook {
  /** Returns the shared string with the given index. */
  readonly stringAt: (index: number) => string | undefined
  readonly styles: readonly NumberText[]
  /**
   * Whether the workbook was written by a program that does not compute formulas. Such programs store 0 as each
   * formula's result.
   */
  readonly isUncalculated: boolean
}

interface Cell {
  value: string
  isFormula: boolean
}

/** The highest row number that xlsx allows. */
const LAST_ROW = 1_048_576
/**
 * Maximum number of ranges of merged cells in a sheet.
 * @bound ranges. Beyond the limit: The file is rejected.
 */
const RANGES_MAX = 1_048_576
const GENERAL = numberText('General', 1900)

/** Returns whether an element holds cell text, as opposed to a phonetic guide. */
export const isTextRun = ({ name, parent }: Element): boolean => name === 't' && parent?.name !== 'rPh'

export function sheetBytes(xml: string, workbook: Workbook, { bytesMax, cellBreak = '\n' }: SheetOptions): Buffer {
  const rows: string[] = []
  const ranges: Range[] = []
  let cells: string[] = []
  let cell: Cell = { value: '', isFormula: false }
  let row = 0
  let column = 0
  let width = 0
  let length = 0
  const spend = (more: number): void => {
    length += more
    if (length + rows.length * width > bytesMax) throw overLimit(bytesMax, 'bytes as text')
  }
  eachElement(xml, (element) => {
    const { name, attributes } = element
    if (name === 'v' || isTextRun(element)) cell.value = appended(cell.value, element.text)
    else if (name === 'f') cell.isFormula = true
    else if (name === 'c') {
      column = nextPosition(column, attributes.r === undefined ? undefined : columnOf(attributes.r))
      const text = cellText(cell, attributes, workbook)
        .replaceAll(/\r*\n|\r/g, cellBreak)
        .replaceAll(CELL_END, '')
      if (text !== '') cells[column - 1] = /[\t\n;|,"]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
      width = Math.max(width, cells.length)
      spend(text.length)
      cell = { value: '', isFormula: false }
    } else if (name === 'row' && element.parent?.name === 'sheetData') {
      row = nextPosition(row, attributes.r === undefined ? undefined : Number(attributes.r))
      if (cells.length > 0) rows[row - 1] = cells.join(CELL_END)
      spend(0)
      cells = []
      column = 0
    } else if (name === 'mergeCell') ranges.push(rangeOf(attributes.ref ?? ''))
    if (ranges.length > RANGES_MAX) throw overLimit(RANGES_MAX, 'ranges of merged cells')
  })
  fillMerged(rows, ranges, spend)
  // Each line is written by itself, because the whole text would be a second copy of the rows on the heap.
  const bytes = Buffer.allocUnsafe(rows.reduce((sum, it) => sum + Buffer.byteLength(it) + width, rows.length))
  let size = 0
  for (const it of rows) size += bytes.write(it === undefined ? '\n' : lineOf(it.split(CELL_END), width), size)
  return bytes.subarray(0, size)
}

const lineOf = (cells: readonly string[], width: number): string =>
  `${cells.join(';')}${';'.repeat(width - cells.length)}\n`

/** Reads a range such as `C2:C4`. */
function rangeOf(reference: string): Range {
  const [first = '', last = first] = reference.replaceAll('$', '').split(':')
  const rowOf = (cell: string): number => Number(cell.replace(/^[A-Z]+/, '')) - 1
  const range = { top: rowOf(first), left: columnOf(first) - 1, bottom: rowOf(last), right: columnOf(last) - 1 }
  if (range.top >= 0 && range.left >= 0 && range.bottom >= range.top && range.right >= range.left) return range
  throw new Error(`${reference} is not a valid range of merged cells`)
}

/**
 * Returns the number of the next row or column. Throws unless the number is greater than `last`, because a later cell
 * could otherwise overwrite an earlier cell.
 */
function nextPosition(last: number, next: number = last + 1): number {
  if (Number.isInteger(next) && next > last && next <= LAST_ROW) return next
  throw new Error('its cells are out of order')
}

/** Returns the 1-based column number in a cell reference, such as 28 for `AB7`. */
const columnOf = (reference: string): number =>
  [...(/^[A-Z]{1,3}(?=\d)/.exec(reference)?.[0] ?? '')].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0)

function cellText(
  { value, isFormula }: Cell,
  { t: type = 'n', s: style }: Element['attributes'],
  workbook: Workbook,
): string {
  if (isFormula && type === 'n' && (value === '' || (workbook.isUncalculated && Number(value) === 0)))
    return '#NOT_CALCULATED!'
  if (value.trim() === '') return ''
  if (type === 'b') return value === '0' ? 'FALSE' : 'TRUE'
  if (type === 'n' && Number.isFinite(Number(value)))
    return (workbook.styles[Number(style ?? 0)] ?? GENERAL)(Number(value))
  const text = type === 's' ? workbook.stringAt(Number(value)) : value
  if (text === undefined) throw new Error('a cell refers to a missing shared string')
  return text.replaceAll(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)))
}
