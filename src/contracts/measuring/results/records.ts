import type { ResultFinding } from '../../../metrology/rules/pki/findings/results.ts'

/**
 * Who is responsible for a result's raw data. Results from `measuring` 1.0.0 lack these fields, and come from the
 * operator.
 */
export type Origin = {
  readonly origin: 'instrument' | 'operator'
  /**
   * The instrument's signature details, or `null` if the raw data was not signed. `gap` is the number of the
   * instrument's counter values that this result skips.
   */
  readonly signed: {
    readonly instrument: string
    readonly key: number
    readonly counter: number
    readonly gap: number
    /** Whether an earlier result skipped this counter value. Absent before `measuring` 1.3.0. */
    readonly fillsGap?: boolean
  } | null
  /**
   * Findings about the instrument and its key at block time, using the same codes as for signed records. Absent if the
   * raw data was not signed, and before `measuring` 1.4.0.
   */
  readonly quality?: { readonly findings: readonly ResultFinding[] }
}
