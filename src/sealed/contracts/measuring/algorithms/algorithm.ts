/** A value with its unit in the D-SI and its expanded uncertainty. */
export type NamedQuantity = {
  readonly name: string
  /** Decimal number, including trailing zeros. */
  readonly value: string
  /** D-SI notation. */
  readonly unit: string
  /** Expanded uncertainty in the same unit. */
  readonly uncertainty?: string
  /** Coverage factor k. */
  readonly coverageFactor?: string
  /** Between 0 and 1, such as `0.95`. */
  readonly coverageProbability?: string
  /** Name of the distribution, such as `normal`. */
  readonly distribution?: string
}

/** A checked rule with its outcome. */
export type Check = {
  /** Stable name, such as `axle-1-imbalance`. */
  readonly rule: string
  /** Requirement in words. */
  readonly demand: string
  readonly holds: boolean
}

/** Money has no SI unit. */
export type Amount = { readonly name: string; readonly amount: string; readonly currency: string }

/** Output of an algorithm. It depends on inputs and parameters only. */
export type Computed = {
  readonly values: readonly NamedQuantity[]
  readonly checks: readonly Check[]
  readonly amounts: readonly Amount[]
}

/**
 * One revision of an algorithm. Its source file and the files that it imports never change once a version that uses it
 * is approved, because the approval covers the hash of their text. A correction is a new revision in its own file.
 */
export interface Algorithm<I, P> {
  readonly summary: string
  /** Describes why valid parameters contradict each other. Returns `undefined` if they do not. */
  parametersProblem(parameters: P): string | undefined
  /** The same for inputs. */
  inputsProblem(inputs: I, parameters: P): string | undefined
  compute(inputs: I, parameters: P): Computed
}
