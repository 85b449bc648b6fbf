/** The result of one `etalon doctor` check. */
export interface Finding {
  readonly what: string
  readonly isGood: boolean
  /** Worth a look, but possibly intended. */
  readonly isWarning?: boolean
  readonly text: string
  /** What to do, if something is missing. */
  readonly remedy?: string
}
