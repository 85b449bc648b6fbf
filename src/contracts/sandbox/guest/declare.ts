import type { AlgorithmDeclaration, ContractDeclaration, DeclaredQuery } from '../../code/code-file.ts'
import type { AlgorithmDefinition } from '../../code/define-algorithm.ts'
import type { Contract, Json, Method, Query } from '../../engine/contract.ts'
import { keywordProblem } from '../../engine/keywords.ts'
import { assertNotAsync } from '../../engine/promises.ts'
import type { Schema } from '../../engine/type.ts'

/** This module runs in the sandbox at build time, to extract the declaration. It is not included in the code file. */

/** Cost of a method that does not declare one. It buys enough fuel for a few dozen reads and writes. */
const DEFAULT_COST = 10

/** Returns the declaration of a contract or an algorithm, except for the `engine` field, which the build adds. */
export function declare(code: object): Omit<ContractDeclaration, 'engine'> | Omit<AlgorithmDeclaration, 'engine'> {
  if ('methods' in code) return declareContract(code as Contract)
  const { name, summary = '', inputs = {}, parameters = {} } = code as AlgorithmDefinition
  checkKeywords(inputs, `${name} inputs`)
  checkKeywords(parameters, `${name} parameters`)
  return { kind: 'algorithm', name, summary }
}

/** Only the build checks this, so that existing code files load and deploy whatever keywords they have. */
function checkKeywords(schema: Schema, where: string): void {
  const problem = keywordProblem(schema, where, 'sandbox')
  if (problem !== undefined) throw new Error(problem)
}

function declareContract(contract: Contract): Omit<ContractDeclaration, 'engine'> {
  const { name, version, summary, reads, methods, queries } = contract
  assertNotAsync(contract)
  if (contract.settings !== undefined) throw new Error('deployed code has no settings. Keep them in a cell')
  if (contract.writes !== undefined) throw new Error('deployed code writes only its own state')
  for (const [id, { args }] of Object.entries(methods)) checkKeywords(args, `${name} method ${id}`)
  for (const [id, { args }] of Object.entries(queries)) checkKeywords(args, `${name} query ${id}`)
  return {
    kind: 'contract',
    name,
    version,
    summary,
    reads,
    genesis: contract.genesis !== undefined,
    methods: Object.entries(methods).map(([id, method]) => ({
      ...declareCall(id, method),
      ...(method.roles === 'any' ? {} : { roles: method.roles }),
      ...(method.kinds === undefined ? {} : { kinds: method.kinds }),
      signed: method.signed === true,
      cost: method.cost ?? DEFAULT_COST,
      events: method.events,
    })),
    queries: Object.entries(queries).map(([id, query]) => declareCall(id, query)),
    refusals: Object.entries(contract.refusals).map(([code, { title, remedy }]) => ({ code, title, remedy })),
    events: Object.entries(contract.events).map(([code, text]) => ({ code, text })),
  }
}

const declareCall = (name: string, { summary, args, refusals }: Method | Query): DeclaredQuery => ({
  name,
  summary,
  args: args as Json,
  refusals,
})
