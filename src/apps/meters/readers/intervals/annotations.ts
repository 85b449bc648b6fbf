import { HEAD_LINES_MAX, isBlank, quoted, type Row, widthOf } from '../../../tables/index.ts'
import { isNumber, type Layout } from './layout.ts'
import { isTime } from './time-columns.ts'
import { unitIn } from './units.ts'
import { directionsIn, LABELS, says } from './words.ts'

/**
 * Collects metadata about a file's values from places other than their column title: the lines above the header, and
 * other columns.
 */

export interface Annotation {
  readonly line: number
  /** Title of the column, or the label before or above the text. It may be empty. */
  readonly label: string
  readonly text: string
}

export const cited = ({ line, text }: Annotation): string => `line ${line} says ${quoted(text)}`

const isLabel = (cell: string): boolean => !/[:=]./.test(cell) && Object.values(LABELS).some((it) => says(it, cell))

/**
 * Returns whether a short row holds the labels for the row below it, rather than the usual label followed by its value.
 * A row of labels is recognized by a label in its last cell, or by a date or an address below its first cell.
 */
function isShortLabelRow(row: Row, { cells: [below = ''] }: Row): boolean {
  const [first = '', last = ''] = [row.cells[0], row.cells[widthOf(row) - 1]]
  if (widthOf(row) > 2 && isTime(below)) return !row.cells.some((it) => unitIn(it) !== undefined)
  if (/[:=]/.test(below) || /[:=]/.test(first)) return false
  if (/^\p{L}+$/u.test(last) && isLabel(last)) return directionsIn(last).length === 0
  return !first.includes(' ') && says(LABELS.party, first) && /^\d+ \p{L}/u.test(below)
}

/** Reads lines such as `Unit;kW`, `Unit: kW` and `Load in kW`, and a line of labels above a line of values. */
export function remarkAnnotations({ remarks }: Layout): Annotation[] {
  const isLabelRow = (row: Row | undefined, next: Row | undefined): boolean => {
    if (row === undefined || next === undefined) return false
    if ((widthOf(row) < 3 || widthOf(next) < 3) && !isShortLabelRow(row, next)) return false
    return row.cells.some(isLabel) && !row.cells.some((it) => /\d|:$/.test(it)) && !isLabel(next.cells[0] ?? '')
  }
  const annotations = remarks.flatMap((row, at): Annotation[] => {
    const { line } = row
    if (isLabelRow(row, remarks[at + 1])) return []
    if (isLabelRow(remarks[at - 1], row))
      return row.cells.map((text, i) => ({ line, label: remarks[at - 1]?.cells[i] ?? '', text }))
    const cells = row.cells
      .flatMap((it) => it.replace(/^#+ */, '').split(/(?<=[\p{L})\]]) ?[:=] */u))
      .filter((it) => it !== '')
    const pairs = cells.flatMap((label, i) =>
      isLabel(label) && i + 1 < cells.length ? [{ line, label, text: cells[i + 1] ?? '' }] : [],
    )
    const paired = new Set(pairs.flatMap(({ label, text }) => [label, text]))
    const rest = cells.filter((it) => !paired.has(it))
    return [...pairs, { line, label: '', text: rest.join(' ') }]
  })
  return annotations.filter(({ label, text }) => !isBlank(text) && !says(LABELS.party, label))
}

/** Returns the first non-blank cells in a column, at most `HEAD_LINES_MAX` of them. */
export function sampleOf(rows: readonly Row[], index: number): string[] {
  const sample: string[] = []
  for (const { cells } of rows) {
    const cell = cells[index] ?? ''
    if (!isBlank(cell)) sample.push(cell)
    if (sample.length === HEAD_LINES_MAX) break
  }
  return sample
}

/**
 * Returns the columns that describe the values in column `value`. If there are several unit or status columns, it uses
 * the nearest one to the right of the values, or else the last one. A status may continue in the next column.
 */
export function describingColumns({ header, rows }: Layout, value: number): number[] {
  const foreign = [LABELS.unit, LABELS.status].flatMap((role) => {
    const all = header.flatMap((it, i) => (says(role, it) ? [i] : []))
    const own = all.find((i) => i > value) ?? all.at(-1) ?? 0
    return all.filter((i) => i !== own && (role === LABELS.unit || i !== own + 1))
  })
  return header.flatMap((title, i) => {
    if (i === value || foreign.includes(i) || says(LABELS.party, title)) return []
    const sample = sampleOf(rows, i)
    return isLabel(title) || sample.every((it) => /^[01]$/.test(it) || (!isNumber(it) && !isTime(it))) ? [i] : []
  })
}

/** Returns each distinct text in the given columns, with the line on which it first occurs. */
export function rowAnnotations(
  header: readonly string[],
  rows: readonly Row[],
  columns: readonly number[],
): Annotation[] {
  return columns.flatMap((i) => {
    const lines = new Map(rows.toReversed().map(({ cells, line }) => [cells[i] ?? '', line]))
    const all = [...lines].map(([text, line]) => ({ line, label: header[i] ?? '', text }))
    return all.filter(({ text }) => !isBlank(text)).sort((a, b) => a.line - b.line)
  })
}
