import type { Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.js'
import type { Schema } from '../../engine/type.js'

/** A manufacturer's own measuring algorithm, for raw data `I` and parameters `P`. Write it with {@link defineAlgorithm}. */
export interface AlgorithmDefinition<I = unknown, P = unknown> {
  /** Lower-case letters, digits and hyphens. */
  readonly name: string
  /** One sentence. */
  readonly summary: string
  /** Raw data that do not match are refused with `measuring/bad-input`. */
  readonly inputs?: Schema<I>
  /** `etalon measure propose` and `approve` check the parameters against it, and so does each measurement. */
  readonly parameters?: Schema<P>
  /** Describes why raw data that match the schema have no result. Returns `undefined` if they have one. */
  inputsProblem?(inputs: I, parameters: P): string | undefined
  /** It has no clock, no random numbers and no state. Values and amounts are decimal numbers as text. */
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
