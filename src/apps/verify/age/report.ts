/** What time stamps prove about the age of a file of evidence. */
export interface Age {
  /**
   * Every block on which the file rests existed by this time, with a certificate. That need not be the one in the file, so
   * the time does not cover the signers and recoveries that the file names. ISO 8601; `null` if it is unknown.
   */
  readonly existedBy: string | null
  readonly timestamps: {
    /** The blocks, each with its earliest time stamp that counts. */
    readonly blocks: readonly {
      readonly height: number
      readonly hash: string
      readonly existedBy: string | null
      readonly authority: string | null
    }[]
    /** Whether revocation lists clear the certificates of the authorities. A retirement after a stamp does not count. */
    readonly revocation: 'not-revoked' | 'unknown'
    /** What was not checked, and the stamps that do not count. */
    readonly notes: readonly string[]
  }
}
