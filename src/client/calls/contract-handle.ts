import { EtalonError } from '../../base/errors.ts'
import type { Contract, Method, Query } from '../../contracts/engine/contract.ts'
import type { VerifiedReceipt } from './verified-receipt.ts'

/** The parts of a contract definition that determine the types of its calls. */
export type ContractCalls = Pick<Contract, 'name' | 'methods' | 'queries'>

/** A function that takes arguments `A` and options `O`. The arguments can be omitted if none of them is required. */
export type CallOf<A, O, R> =
  Record<never, never> extends A ? (args?: A, options?: O) => Promise<R> : (args: A, options?: O) => Promise<R>

/**
 * A contract's methods and queries as functions. A method resolves to its receipt, even if the contract refused the
 * call. A query resolves to its answer, or throws if it is refused.
 */
export type ContractHandle<C extends ContractCalls, MethodOptions = never, QueryOptions = never> = {
  readonly [K in keyof C['methods']]: C['methods'][K] extends Method<infer A, infer J>
    ? CallOf<A, MethodOptions, VerifiedReceipt<J>>
    : never
} & {
  readonly [K in keyof C['queries']]: C['queries'][K] extends Query<infer A, infer J>
    ? CallOf<A, QueryOptions, J>
    : never
}

/**
 * Checks that the argument is a contract definition. Passing a name is an easy mistake in JavaScript, because other
 * functions take one.
 */
export function needDefinition(definition: ContractCalls): void {
  if (definition?.methods !== undefined) return
  const remedy = 'Pass what `defineContract` returns, or a contract that `etalon/contracts` exports.'
  throw new EtalonError('client/bad-arguments', `${definition} is not a contract definition`, { remedy })
}

type Send<O> = (name: string, args: unknown, options: O | undefined) => Promise<unknown>

/** Builds a handle with a function for each method and query. If a method and a query share a name, the method wins. */
export function handleOf<C extends ContractCalls, MethodOptions, QueryOptions>(
  definition: C,
  submit: Send<MethodOptions>,
  query: Send<QueryOptions>,
): ContractHandle<C, MethodOptions, QueryOptions> {
  needDefinition(definition)
  const { methods, queries } = definition
  const functionsOf = <O>(calls: object, send: Send<O>) =>
    Object.keys(calls).map((name) => [name, (args: unknown = {}, options?: O) => send(name, args, options)])
  return Object.fromEntries([...functionsOf(queries, query), ...functionsOf(methods, submit)])
}
