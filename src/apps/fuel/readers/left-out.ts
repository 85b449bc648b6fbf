import type { EtalonError } from '../../../base/errors.ts'
import { badTable, type DroppedLines, LISTED_LINES_MAX, quoted } from '../../tables/index.ts'

/** Maximum number of distinct reasons to track. Some reasons quote a cell, so their number is otherwise unbounded. */
const REASONS_MAX = 50

/** The reason for leaving out a refuel that another row already has. */
export const REPEATED_ROW = 'repeats another row'

/** Counts the rows of a file that were left out, in constant memory. */
export class LeftOut {
  readonly #byReason = new Map<string, { count: number; readonly lines: number[] }>()
  readonly #productReasons = new Set<string>()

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

  addUnknownProduct(line: number, name: string): void {
    const reason = `unknown product ${quoted(name)} (--product names it)`
    this.add(line, reason)
    if (this.#byReason.has(reason)) this.#productReasons.add(reason)
  }

  /** Those of `reasons` that name an unknown product. */
  get unknownProducts(): DroppedLines[] {
    return this.reasons.filter(({ reason }) => this.#productReasons.has(reason))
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
