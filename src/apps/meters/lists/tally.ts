import type { Dropped, DroppedLines } from '../../tables/index.ts'
import type { Refusal, Skipped } from './action.ts'
import { Spellings } from './spellings.ts'

/** Counts the outcomes of a list run. */

/** The outcome of a row. `unsent` means that the run stopped before the row was applied. */
export type Outcome = 'done' | 'already' | 'unsent' | Skipped | Refusal

export const UNKNOWN = 'transaction/outcome-unknown'
/** Maximum number of refused rows, of skipped rows, and of dropped lines per reason, that the result lists. */
export const LISTED_MAX = 10

export class Tally {
  rows = 0
  done = 0
  already = 0
  refused = 0
  unknown = 0
  /** Rows counted as `done` or `already` whose instrument has another suspension in force. */
  stillSuspended = 0
  /** The rows that were left out on purpose. */
  readonly skipped: { readonly line: number; readonly reason: string }[] = []
  readonly codes = new Map<string, number>()
  readonly first: (Refusal & { readonly line: number })[] = []
  readonly spellings = new Spellings()
  readonly dropped = new Map<string, DroppedLines>()

  /** The number of rows that need nothing more. */
  get complete(): number {
    return this.done + this.already + this.skipped.length
  }

  get settled(): number {
    return this.complete + this.refused + this.unknown
  }

  count(outcome: Outcome, line: number): void {
    if (outcome === 'unsent') return
    if (typeof outcome === 'string') this[outcome] += 1
    else if ('skipped' in outcome) this.skipped.push({ line, reason: outcome.skipped })
    else if (outcome.code === UNKNOWN) this.unknown += 1
    else {
      this.refused += 1
      this.codes.set(outcome.code, (this.codes.get(outcome.code) ?? 0) + 1)
    }
  }

  list(line: number, refusal: Refusal): void {
    this.first.push({ line, ...refusal })
    this.first.sort((a, b) => a.line - b.line).splice(LISTED_MAX)
  }

  drop({ line, reason }: Dropped): void {
    const { count, lines } = this.dropped.get(reason) ?? { count: 0, lines: [] }
    this.dropped.set(reason, { reason, count: count + 1, lines: count < LISTED_MAX ? [...lines, line] : lines })
  }
}
