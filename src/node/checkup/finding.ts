/** One thing that a replica needs, and whether this machine has it. */
export interface Finding {
  readonly what: string
  readonly isGood: boolean
  /** Worth a look, but possibly intended. */
  readonly isWarning?: boolean
  readonly text: string
  /** What to do, if something is missing. */
  readonly remedy?: string
}
