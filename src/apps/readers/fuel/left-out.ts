import type { EtalonError } from '../../../base/errors.js'
import { type DroppedLines, LISTED_LINES_MAX } from '../table/dropped.js'
import { badTable } from '../table/records.js'

/** Maximum number of distinct reasons to track. Some reasons quote a cell, so their number is otherwise unbounded. */
const REASONS_MAX = 50

/** Counts the rows of a file that were left out, in constant memory. */
export class LeftOut {
  readonly #byReason = new Map<string, { count: number; readonly lines: number[] }>()

  add(line: number, reason: string): void {
    const key = this.#byReason.size < REASONS_MAX || this.#byReason.has(reason) ? reason : 'other reasons'
    const entry = this.#byReason.get(key) ?? { count: 0, lines: [] }
    this.#byReason.set(key, entry)
    entry.count += 1
    if (line > (entry.lines[LISTED_LINES_MAX - 1] ?? Number.POSITIVE_INFINITY)) return
    entry.lines.push(line)
    entry.lines.sort((a, b) => a - b)
    entry.lines.splice(LISTED_LINES_MAX)
  }

  /** The reasons for which rows were left out, most frequent first. */
  get reasons(): DroppedLines[] {
    return [...this.#byReason].map(([reason, entry]) => ({ reason, ...entry })).sort((a, b) => b.count - a.count)
  }
}

/** Returns the error for a file without any usable row. Its message includes the most frequent reason. */
export function noRows(
  what: string,
  { reasons: [first] }: LeftOut,
  remedy = 'Check the file, or map its columns with --column NAME=TITLE.',
): EtalonError {
  const why = first === undefined ? '' : `; the most common reason is: ${first.reason} (line ${first.lines[0]})`
  return badTable(`no row is ${what}${why}`, remedy)
}
