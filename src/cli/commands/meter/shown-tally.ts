import { LISTED_MAX, Tally } from '../../../apps/meters/index.ts'
import { droppedFields } from '../../../apps/tables/index.ts'
import { errorDocument } from '../../output.ts'
import { card } from '../../table.ts'

const BAR_WIDTH = 20
/** Number of ids that a row of the result names. The JSON result has all. */
const NAMED_MAX = 3

export const grouped = (count: number): string => count.toLocaleString('en-US')

/** What a command adds to the result of its list. */
export interface Findings {
  readonly json: object
  readonly rows: readonly (readonly [string, string])[]
  /** Whether something that the command was asked to do is still undone. */
  readonly isIncomplete?: boolean
}

/** Returns a row with the number of some ids and the first few, or no row if there are none. */
export function idsRow(label: string, ids: readonly string[], more = ''): Findings['rows'] {
  const named = `${ids.slice(0, NAMED_MAX).join(', ')}${ids.length > NAMED_MAX ? ` and ${grouped(ids.length - NAMED_MAX)} more` : ''}`
  return ids.length === 0 ? [] : [[label, `${grouped(ids.length)} (${named})${more}`]]
}

/** A tally that can format its counts for display. */
export class ShownTally extends Tally {
  /** The options that no row has used. */
  unusedOptions: readonly string[] = []
  readonly #verb: string
  readonly #isDry: boolean

  /** @param verb the action applied to each row, as a past participle */
  constructor(verb: string, isDry: boolean) {
    super()
    this.#verb = verb
    this.#isDry = isDry
  }

  /** Returns the progress line. On a terminal, it includes a progress bar. */
  progress(elapsedMs: number, hasBar: boolean): string {
    const { rows, settled, refused } = this
    const filled = Math.floor((BAR_WIDTH * settled) / rows)
    const bar = hasBar ? `[${'#'.repeat(filled).padEnd(BAR_WIDTH, '-')}] ` : ''
    const counts = `${bar}${grouped(settled)} of ${grouped(rows)} rows, ${grouped(refused)} refused`
    if (settled === 0) return counts
    const seconds = Math.ceil((elapsedMs * (rows - settled)) / settled / 1_000)
    return `${counts}, ${seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`} left`
  }

  /** Returns the final result as JSON and as text. @param stopped why the run ended early */
  result(
    path: string,
    report: string | undefined,
    stopped: unknown,
    findings?: Findings,
  ): { readonly json: object; readonly text: string } {
    const { rows, done, already, refused, unknown, stillSuspended, unusedOptions } = this
    const skipped = this.skipped.toSorted((a, b) => a.line - b.line)
    const unsent = rows - this.settled
    const dropped = [...this.dropped.values()]
    const verb = this.#verb
    const json = {
      dryRun: this.#isDry,
      ...{ rows, done, already, refused, unknown, unsent },
      ...(stillSuspended === 0 ? {} : { stillSuspended }),
      ...(skipped.length === 0 ? {} : { skipped }),
      ...(unusedOptions.length === 0 ? {} : { unusedOptions }),
      codes: Object.fromEntries(this.codes),
      firstRefused: this.first,
      dropped,
      report: report ?? null,
      ...findings?.json,
      ...(stopped === undefined ? {} : { error: errorDocument(stopped) }),
    }
    const codes = [...this.codes].map(([code, count]) => `${grouped(count)} ${code}`).join(', ')
    const row = (count: number, label: string, more = '') =>
      count === 0 ? [] : [[label, grouped(count) + more] as const]
    const hint = refused + unknown > this.first.length ? [['report', 'use --report FILE for all rows'] as const] : []
    const text = card(`${this.#isDry ? 'dry run of ' : ''}${path}: ${grouped(rows)} ${rows === 1 ? 'row' : 'rows'}`, [
      [this.#isDry ? `would be ${verb}` : verb, grouped(done)],
      ...row(already, `already ${verb}`),
      ...row(stillSuspended, 'still suspended', ' of these, because other suspensions remain; see `etalon meter show`'),
      ...row(skipped.length, 'skipped', skipped.length > LISTED_MAX ? '; --json names all' : ''),
      ...row(refused, 'refused', ` (${codes})`),
      ...row(unknown, 'outcome unknown', '; run the command again to find out'),
      ...row(
        unsent,
        this.#isDry ? 'not checked' : 'not sent',
        this.#isDry ? '' : '; run the command again to continue',
      ),
      ...(findings?.rows ?? []),
      ...(unusedOptions.length === 0 ? [] : [['no row used', unusedOptions.join(', ')] as const]),
      ...droppedFields(dropped),
      ...skipped.slice(0, LISTED_MAX).map(({ line, reason }) => [`line ${line}`, `skipped: ${reason}`] as const),
      ...this.first.map(({ line, code, reason }) => [`line ${line}`, `${code}: ${reason}`] as const),
      ...(report === undefined ? hint : [['report', report] as const]),
    ])
    return { json, text }
  }
}
