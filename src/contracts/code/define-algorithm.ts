import type { Computed } from '../../sealed/contracts/measuring/algorithms/algorithm.ts'
import type { Schema } from '../engine/type.ts'

/** A custom measuring algorithm with raw data `I` and parameters `P`. Create one with {@link defineAlgorithm}. */
export interface AlgorithmDefinition<I = unknown, P = unknown> {
  /** Lower-case letters, digits and hyphens. */
  readonly name: string
  /** A one-sentence description. */
  readonly summary: string
  /** Schema of the raw data. Data that does not match is refused with `measuring/bad-input`. */
  readonly inputs?: Schema<I>
  /** Schema of the parameters, checked by `etalon measure propose` and `approve`, and on every measurement. */
  readonly parameters?: Schema<P>
  /** Explains why raw data that matches the schema still has no result. Returns `undefined` if it has one. */
  inputsProblem?(inputs: I, parameters: P): string | undefined
  /**
   * Computes the result, with no access to a clock, random numbers or state. Values and amounts are decimal strings.
   */
  compute(inputs: I, parameters: P): Computed
}

/**
 * Defines a measuring algorithm for `etalon code build`, and infers the types of its raw data and parameters.
 * @example
 * export default defineAlgorithm({
 *   name: 'net-mass',
 *   summary: 'Subtracts the tare.',
 *   inputs: object({ gram: Count }),
 *   parameters: object({ tareGram: Count }),
 *   compute: ({ gram }, { tareGram }) => ({
 *     values: [{ name: 'net', value: String(gram - tareGram), unit: '\\gram' }],
 *     checks: [],
 *     amounts: [],
 *   }),
 * })
 */
export function defineAlgorithm<I, P>(algorithm: AlgorithmDefinition<I, P>): AlgorithmDefinition<I, P> {
  return algorithm
}
