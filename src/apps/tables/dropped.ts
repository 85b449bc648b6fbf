import type { Dropped } from './table.ts'

/** Summarizes the lines that a reader has dropped. */

/** Maximum number of line numbers that are listed per reason. */
export const LISTED_LINES_MAX = 10

/** Lines that were skipped for the same reason. `lines` lists the first ten. */
export interface DroppedLines {
  readonly reason: string
  readonly count: number
  readonly lines: readonly number[]
}

export function byReason(dropped: readonly Dropped[]): DroppedLines[] {
  return [...new Set(dropped.map(({ reason }) => reason))].map((reason) => {
    const lines = dropped.filter((it) => it.reason === reason).map(({ line }) => line)
    return { reason, count: lines.length, lines: lines.slice(0, LISTED_LINES_MAX) }
  })
}

export function droppedFields(dropped: readonly DroppedLines[]): [string, string][] {
  return dropped.map(({ reason, count, lines }) => {
    const more = count > lines.length ? ` and ${count - lines.length} more` : ''
    return ['dropped', `${reason}: ${count === 1 ? 'line' : 'lines'} ${lines.join(', ')}${more}`]
  })
}
