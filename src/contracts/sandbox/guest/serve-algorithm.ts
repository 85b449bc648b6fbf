import type { AlgorithmDefinition } from '../../code/define-algorithm.ts'
import { explain } from '../../engine/schema.ts'
import type { Schema } from '../../engine/type.ts'
import { checkOf } from './fits.ts'
import { type Entry, encodeJson } from './message.ts'

/** Returns a function that describes how a value differs from a schema. */
function problemOf(what: string, schema: Schema | undefined): (value: unknown) => string | undefined {
  if (schema === undefined) return () => undefined
  const fits = checkOf(schema)
  return (value) => (fits(value) ? undefined : `in the ${what}, ${explain(schema, value)}`)
}

/** Returns the entry point of a measuring algorithm's code file. It validates the input before it computes a result. */
export function serveAlgorithm(algorithm: AlgorithmDefinition): Entry {
  const ofParameters = problemOf('parameters', algorithm.parameters)
  const ofInputs = problemOf('raw data', algorithm.inputs)
  return (request) => {
    const [inputs, parameters] = JSON.parse(request)
    const problem = ofParameters(parameters) ?? ofInputs(inputs) ?? algorithm.inputsProblem?.(inputs, parameters)
    if (problem !== undefined) return JSON.stringify(['problem', problem])
    return `["done",${encodeJson(algorithm.compute(inputs, parameters))}]`
  }
}
