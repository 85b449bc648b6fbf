/** The result of one `etalon doctor` check. */
export interface Finding {
  readonly what: string
  readonly isGood: boolean
  /** Set if the finding deserves attention, but may be intentional. */
  readonly isWarning?: boolean
  readonly text: string
  /** How to fix the problem, if there is one. */
  readonly remedy?: string
}
