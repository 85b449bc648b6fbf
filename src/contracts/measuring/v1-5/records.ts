import type { SoftwareRecord } from '../records.ts'

/** A version with the optional field of 1.5.0. */
export type RetiringRecord = SoftwareRecord & {
  /** The device parameters whose stored values the version may ignore. Its approvals cite them. */
  readonly retiredParameters?: readonly string[]
}

export const retiredParametersOf = (record: SoftwareRecord): readonly string[] =>
  (record as RetiringRecord).retiredParameters ?? []
