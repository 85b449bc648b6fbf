import { PAGE_MAX } from '../engine/argument-types.ts'
import { type Call, DETAIL_LENGTH_MAX, encodeOutput, Refusal } from '../engine/call.ts'
import { encodeCanonical } from '../engine/canonical.ts'
import type { Contract, Json, Method, Query, QueryContext } from '../engine/contract.ts'
import { ContractMistake } from '../engine/mistakes.ts'
import type { Schema } from '../engine/type.ts'
import type { Machine } from '../sandbox/machine.ts'
import {
  type Code,
  FUEL_PER_COST,
  LOADED_BYTES_MAX,
  machineOfCalls,
  machineOfQueries,
  Programs,
  parseMessage,
  sandboxed,
  sorted,
  textIn,
} from '../sandbox/sandbox.ts'
import type { ContractDeclaration, DeclaredMethod, DeclaredQuery } from './code-file.ts'
import { hostOf, keyIn, sortedMembers } from './host.ts'

/** Wraps a code file as a contract whose handlers run in the sandbox. The engine treats it like any other contract. */

/**
 * Maximum number of deployed contracts in effect at the same time.
 *
 * All of them stay loaded, and each takes at most 3 MiB.
 * @limit contracts. Beyond the limit: `governance/bad-deployment`
 */
export const DEPLOYED_MAX = 32
/**
 * Fuel limit for one run of a deployed contract's query or `genesis` function.
 * @limit fuel. Beyond the limit: `runtime/contract-fault`
 */
const QUERY_FUEL = 5_000_000
/** Fuel charged for each page that a query lists, in addition to the charge per byte. */
const LIST_FUEL = 20_000

const programs = new Programs((DEPLOYED_MAX + 1) * LOADED_BYTES_MAX)

export function deployedContract(declaration: ContractDeclaration, code: Code): Contract {
  const { name, version, summary, reads } = declaration
  const byName = <D extends { readonly name: string }, T>(list: readonly D[], make: (declared: D) => T) =>
    Object.fromEntries(list.map((declared) => [declared.name, make(declared)]))
  return {
    name,
    version,
    summary,
    reads,
    events: Object.fromEntries(declaration.events.map((event) => [event.code, event.text])),
    refusals: Object.fromEntries(declaration.refusals.map(({ code: id, ...entry }) => [id, entry])),
    methods: byName(declaration.methods, (method) => methodOf(method, code)),
    queries: byName(declaration.queries, (query) => queryOf(query, code)),
    ...(declaration.genesis ? { genesis: (genesis) => sandboxed(() => initialState(code, genesis)) } : {}),
  }
}

function methodOf({ name, args: schema, roles, ...declared }: DeclaredMethod, code: Code): Method {
  const run = (call: Call, args: unknown): Json => {
    const { image } = programs.get(code)
    const machine = machineOfCalls()
    machine.begin(image, declared.cost * FUEL_PER_COST, hostOf(call, machine))
    try {
      const result = resultOf(machine, parseMessage(machine.send(JSON.stringify(['method', name, args]))), call)
      // Check the result's size and numbers here, so that the receipt can explain what is wrong.
      encodeOutput(result)
      return result
    } finally {
      call.noteFuel(machine.fuelUsed)
    }
  }
  return {
    ...declared,
    args: schema as Schema,
    roles: roles ?? 'any',
    unlisted: true,
    runsCode: true,
    handler: (ctx, args) => sandboxed(() => run(ctx as Call, args)),
  }
}

/**
 * Ends a sandboxed call, and converts its last message to a result or a refusal.
 * @throws Refusal, ContractMistake, SandboxFault
 */
function resultOf(
  machine: Machine,
  [kind, first, second]: readonly unknown[],
  ctx?: Pick<QueryContext, 'refuse'>,
): Json {
  machine.end()
  if (kind === 'done') return first as Json
  const detail = textIn(kind === 'invalid' ? first : second, 'the detail of a refusal', DETAIL_LENGTH_MAX)
  // Throw a refusal only if there is a context. The `genesis` function has neither a context nor a receipt, so a
  // refusal from it would escape block execution and halt the replica.
  if (kind === 'invalid' && ctx !== undefined) throw new Refusal('runtime/invalid-arguments', detail)
  if (kind === 'refused') ctx?.refuse(textIn(first, 'the code of a refusal', DETAIL_LENGTH_MAX), detail)
  throw new ContractMistake('it gave the host an unknown answer')
}

/** Queries run one at a time, because they share a single machine. */
let lastQuery: Promise<unknown> = Promise.resolve()

function queryOf({ name, args: schema, ...declared }: DeclaredQuery, code: Code): Query {
  const handler = (ctx: QueryContext, args: unknown): Promise<Json> => {
    const answer = lastQuery
      .then(() => runQuery(code, name, ctx, args))
      .catch((error: unknown) => Promise.reject(sorted(error)))
    lastQuery = answer.catch(() => undefined)
    return answer
  }
  return { ...declared, args: schema as Schema, unlisted: true, handler }
}

/**
 * Runs a query in the sandbox. Sandboxed code cannot wait for the host, so it returns whenever it needs a page of state
 * entries, and is called again with that page.
 */
async function runQuery(code: Code, name: string, ctx: QueryContext, args: unknown): Promise<Json> {
  const { image } = programs.get(code)
  const machine = machineOfQueries()
  machine.begin(image, QUERY_FUEL, hostOf(ctx, machine))
  let request: readonly unknown[] = ['query', name, args]
  for (;;) {
    machine.send(JSON.stringify(request))
    machine.runJobs()
    const message = parseMessage(machine.send('["next"]'))
    const [kind, prefix, limit, after = null] = message
    if (kind !== 'list') {
      const answer = resultOf(machine, message, ctx)
      encodeCanonical(answer)
      return answer
    }
    if (typeof limit !== 'number' || !Number.isInteger(limit) || limit > PAGE_MAX)
      throw new ContractMistake(`a page of a list has at most ${PAGE_MAX} entries`)
    machine.charge(LIST_FUEL)
    request = ['page', await ctx.list(keyIn(prefix), limit, after === null ? undefined : keyIn(after))]
  }
}

function initialState(code: Code, genesis: object): readonly { readonly key: string; readonly value: Json }[] {
  const { image } = programs.get(code)
  const machine = machineOfCalls()
  machine.begin(image, QUERY_FUEL, () => {
    throw new ContractMistake('genesis has no context')
  })
  const entries = resultOf(machine, parseMessage(machine.send(JSON.stringify(['genesis', sortedMembers(genesis)]))))
  if (!Array.isArray(entries)) throw new ContractMistake('genesis must return a list')
  return entries.map((entry) => ({ key: keyIn(entry?.key), value: entry.value }))
}
