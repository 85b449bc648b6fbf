import { memoize } from '../../../../base/memoize.ts'
import type { Row } from '../../../tables/index.ts'
import { byReason, isBlank, titleList } from '../../../tables/index.ts'
import { LABELS, NO, type Status, says, statusIn, YES } from './words.ts'

/** Values that the file flags as not measured, such as estimates. They are still used as written. */
export interface MarkedValues {
  /** `unknown` if the reader does not recognize the flag. */
  readonly status: 'substitute' | 'missing' | 'unknown'
  readonly count: number
  /** The first few lines with this flag. */
  readonly lines: readonly number[]
}

const WORST_FIRST = ['missing', 'substitute', 'measured', 'unknown'] as const
const MARKS = {
  missing: 'marked as missing or faulty',
  substitute: 'marked as substitute or estimated',
  unknown: 'of an unknown status',
} as const

/**
 * Returns a function that reads the status from a cell. The column may hold statuses, flags such as "Estimated", or
 * free text.
 */
function readerOf(title: string, texts: ReadonlySet<string>): (cell: string) => Status | undefined {
  const flagged = statusIn(title)
  const isFlag = flagged === 'missing' || flagged === 'substitute'
  // Whatever its title, a column holds statuses if all its texts are known statuses and at least two different statuses
  // occur.
  const named = new Set([...texts].map((it) => statusIn(it, true)))
  const isStatus = isFlag || (named.size > 1 && !named.has('unknown')) || says(LABELS.status, title)
  return (cell) => {
    if (isBlank(cell)) return undefined
    if (flagged !== 'unknown' && says(YES, cell)) return flagged
    if (flagged !== 'unknown' && says(NO, cell)) return isFlag ? 'measured' : 'unknown'
    const status = statusIn(cell, isStatus || says(LABELS.remark, title))
    if (status === 'missing' || status === 'substitute') return status
    if (!isStatus) return undefined
    return isFlag && status === 'unknown' ? flagged : status
  }
}

/** Counts the marked values, and adds a note for each status. */
export function markedValues(
  header: readonly string[],
  rows: readonly Row[],
  columns: readonly number[],
  notes: string[],
): MarkedValues[] {
  const readers = columns.map((index) => {
    const read = readerOf(header[index] ?? '', new Set(rows.flatMap(({ cells }) => cells[index] || [])))
    return { index, read: memoize((cell: string) => read(cell) ?? '') }
  })
  const marks = rows.flatMap(({ line, cells }) => {
    const own = readers.map(({ index, read }) => ({
      line,
      text: cells[index] ?? '',
      reason: read(cells[index] ?? ''),
    }))
    return WORST_FIRST.flatMap((status) => own.filter(({ reason }) => reason === status)).slice(0, 1)
  })
  const marked: MarkedValues[] = []
  for (const status of ['substitute', 'missing', 'unknown'] as const) {
    const own = marks.filter(({ reason }) => reason === status)
    const [summary] = byReason(own)
    if (summary === undefined) continue
    const { count, lines } = summary
    const texts = titleList([...new Set(own.map(({ text }) => text))].slice(0, 5))
    notes.push(
      `the energy includes ${count} ${count === 1 ? 'value' : 'values'} ${MARKS[status]} (${texts}), first in line ${lines[0]}`,
    )
    marked.push({ status, count, lines })
  }
  return marked
}
