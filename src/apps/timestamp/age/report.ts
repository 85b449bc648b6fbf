import type { Undecided } from '../../verdicts/index.ts'

/** What time stamps prove about the age of an evidence file. */
export interface Age {
  /**
   * The time (ISO 8601) by which every block that the file depends on existed and was certified, or `null` if unknown.
   * The stamped certificate may differ from the one in the file, so the time does not cover the signers and recoveries
   * that the file lists.
   */
  readonly existedBy: string | null
  /** Present if the age is unknown. The file is then not decided, so `valid` is false. */
  readonly undecided?: Undecided
  readonly timestamps: {
    /** The blocks, each with its earliest accepted time stamp. */
    readonly blocks: readonly {
      readonly height: number
      readonly hash: string
      readonly existedBy: string | null
      readonly authority: string | null
    }[]
    /**
     * Whether revocation lists show that the authorities' certificates are not revoked. A certificate that was retired
     * after the stamp, for a reason that casts no doubt on its key, counts as not revoked.
     */
    readonly revocation: 'not-revoked' | 'unknown'
    /** Checks that were skipped, and stamps that were not accepted. */
    readonly notes: readonly string[]
  }
}
