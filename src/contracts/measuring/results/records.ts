import type { ResultFinding } from '../../../metrology/rules/pki/findings/results.ts'
import type { ReplicaId, ViewId } from '../../../protocol/types/index.ts'
import { table } from '../../engine/table.ts'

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

/**
 * The voters that attested a result. A result without an attestation was computed by all replicas as part of its block.
 */
export type Attestation = {
  readonly view: ViewId
  /** The voters that signed the result, sorted by replica id. */
  readonly attesters: readonly { readonly replica: ReplicaId; readonly organization: string }[]
  /**
   * Whether at least one attester belongs to neither the operator nor the manufacturer. Absent before `measuring`
   * 1.3.0.
   */
  readonly independent?: boolean
}

/**
 * The highest counter that produced a result, by instrument. It is not tracked per system or key, so switching to
 * another system or key does not allow a counter to be reused.
 */
export const lastCounters = table<number>('counters')
