/** Who answers for the raw data of a result. Results of `measuring` 1.0.0 lack these members, and come from the operator. */
export type Origin = {
  readonly origin: 'instrument' | 'operator'
  /** `null` if nothing was signed. `gap` counts the counters that the instrument's results skip before this one. */
  readonly signed: {
    readonly instrument: string
    readonly key: number
    readonly counter: number
    readonly gap: number
  } | null
}
