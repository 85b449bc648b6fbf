import type { Algorithm, Computed } from '../../../sealed/contracts/measuring/algorithms/algorithm.ts'
import { brake1 } from '../../../sealed/contracts/measuring/algorithms/brake-1.ts'
import { brake2 } from '../../../sealed/contracts/measuring/algorithms/brake-2.ts'
import { energy1 } from '../../../sealed/contracts/measuring/algorithms/energy-1.ts'
import { speed1 } from '../../../sealed/contracts/measuring/algorithms/speed-1.ts'
import { SEALS } from '../../../sealed/seals.ts'
import type { InputsOf, ParametersOf } from '../schemas.ts'

export type { Computed }

type Kind = keyof InputsOf & keyof ParametersOf

interface Wrong {
  readonly problem: string
}

/** A built-in algorithm. It reads the property named by `kind` from the inputs and from the parameters. */
export interface Shipped {
  readonly kind: Kind
  readonly summary: string
  /** SHA-256 of its source and of the files that it imports (src/sealed/README.md). */
  readonly codeHash: string
  parametersProblem(parameters: ParametersOf): string | undefined
  run(inputs: InputsOf, parameters: ParametersOf): Computed | Wrong
}

function ship<K extends Kind>(
  name: keyof typeof SEALS,
  kind: K,
  algorithm: Algorithm<NonNullable<InputsOf[K]>, NonNullable<ParametersOf[K]>>,
): readonly [string, Shipped] {
  const only = <T extends { readonly [P in Kind]?: unknown }>(what: string, given: T): NonNullable<T[K]> | Wrong => {
    const own = given[kind]
    if (own === undefined || own === null || Object.keys(given).length !== 1) {
      return { problem: `${name} expects ${what} in the member ${kind} only` }
    }
    return own
  }
  const isWrong = (it: object): it is Wrong => 'problem' in it
  const shipped: Shipped = {
    kind,
    summary: algorithm.summary,
    codeHash: SEALS[name].codeHash,
    parametersProblem(given) {
      const parameters = only('parameters', given)
      return isWrong(parameters) ? parameters.problem : algorithm.parametersProblem(parameters)
    },
    run(givenInputs, givenParameters) {
      const parameters = only('parameters', givenParameters)
      if (isWrong(parameters)) return parameters
      const inputs = only('inputs', givenInputs)
      if (isWrong(inputs)) return inputs
      const problem = algorithm.inputsProblem(inputs, parameters)
      return problem === undefined ? algorithm.compute(inputs, parameters) : { problem }
    },
  }
  return [name, shipped]
}

/**
 * The built-in algorithms of `measuring` 1.0.0. Adding one would change receipts, so it needs a new contract version.
 */
export const ALGORITHMS: ReadonlyMap<string, Shipped> = new Map([
  ship('brake-1', 'brake', brake1),
  ship('brake-2', 'brake', brake2),
  ship('energy-1', 'energy', energy1),
  ship('speed-1', 'speed', speed1),
])
