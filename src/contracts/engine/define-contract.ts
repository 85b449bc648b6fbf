import { assert } from '../../base/assert.ts'
import type {
  Ahead,
  BlockQueryContext,
  Contract,
  Json,
  Method,
  MethodContext,
  Query,
  Refusals,
  TaskContext,
} from './contract.ts'
import { assertNotAsync } from './promises.ts'
import { type ObjectOf, object, type Properties, type Schema } from './type.ts'

/** A concise way to write a contract. The result is an ordinary `Contract` that retains the types of its calls. */

/** The argument type that `args` describes. `args` can be a map of schemas, an object schema, or omitted. */
export type ArgsOf<A> = A extends Properties ? ObjectOf<A> : A extends Schema<infer T> ? T : Record<string, never>

/** A method for {@link defineContract}. Only `handler` is required. `N` is the contract's name. */
export interface MethodOutline<N extends string = string, A = unknown>
  extends Partial<Pick<Method, 'summary' | 'roles' | 'kinds' | 'signed' | 'cost' | 'events' | 'refusals'>> {
  /** The schema of each argument, keyed by name. */
  readonly args?: A & (Properties | Schema)
  readonly ahead?: Omit<Ahead<ArgsOf<A>>, 'task'> & Pick<Ahead, 'task'>
  /** Executes a call. Must not be `async`. If it returns nothing, the result is `null`. */
  // biome-ignore lint/suspicious/noConfusingVoidType: a function without `return` has this type
  handler(ctx: TaskContext<`${N}/${string}`, `${N}/${string}`>, args: ArgsOf<A>): Json | undefined | void
}

/** A query for {@link defineContract}. Only `handler` is required. */
export interface QueryOutline<N extends string = string, A = unknown>
  extends Partial<Pick<Query, 'summary' | 'refusals'>> {
  /** The schema of each argument, keyed by name. */
  readonly args?: A & (Properties | Schema)
  /** Answers the query. If it returns `undefined`, the answer is `null`. */
  handler(ctx: BlockQueryContext<`${N}/${string}`>, args: ArgsOf<A>): Promise<Json | undefined> | Json | undefined
}

/** A contract's fields other than its methods and queries. Only `name` is required. */
export interface ContractOutline<N extends string = string>
  extends Partial<Omit<Contract, 'name' | 'methods' | 'queries' | 'writes' | 'genesis' | 'genesisWhenAdded'>> {
  /** Lower-case letters, digits and hyphens. */
  readonly name: N
  /** Returns the contract's initial state, computed from the genesis document. */
  readonly genesis?: NonNullable<Contract['genesis']>
}

/** A handler's result, as seen by the caller. */
export type ResultOf<D> = D extends { readonly handler: (...args: never) => infer R }
  ? Extract<Awaited<R>, Json> | (undefined extends Awaited<R> ? null : never)
  : never

/** A method created by {@link defineContract}. A later version can call its handler. */
export interface DefinedMethod<A, J extends Json> extends Method<A, J> {
  handler(ctx: MethodContext, args: A): J
}

/** The return type of {@link defineContract}. `MA` and `QA` are the `args` of the methods `M` and the queries `Q`. */
export interface DefinedContract<N extends string, MA, M, QA, Q> extends Contract {
  readonly name: N
  readonly methods: { readonly [K in keyof MA & keyof M]: DefinedMethod<ArgsOf<MA[K]>, ResultOf<M[K]>> }
  readonly queries: { readonly [K in keyof QA & keyof Q]: Query<ArgsOf<QA[K]>, ResultOf<Q[K]>> }
}

/**
 * Makes it a compile error for a method or query in `C` to have a field that the type `D` lacks. Otherwise a typo such
 * as `role` for `roles` would compile, and would let anyone call the method.
 */
type OnlyFieldsOf<D, C> = {
  readonly [K in keyof C]: { readonly [F in keyof C[K]]: F extends keyof D ? unknown : never }
}

/**
 * Defines a contract, and infers the types of its arguments and results.
 *
 * By default, the version is 1.0.0 and any member can call any method. Handlers can use any refusal or event of the
 * form `<name>/…`. List them in `refusals` and `events` to give clients an explanation. The contract starts with the
 * state that its `genesis` returns, even if it is added later by vote.
 * @throws AssertionFailed for an unknown field, or if a method is `async` or has the same name as a query
 * @example
 * const count = cell('count', 0)
 * const counter = defineContract({
 *   name: 'counter',
 *   methods: {
 *     add: { args: { by: Count }, handler: (ctx, { by }) => count.set(ctx.state, count.get(ctx.state) + by) },
 *   },
 *   queries: { value: { handler: (ctx) => count.get(ctx.state) } },
 * })
 */
export function defineContract<const N extends string, MA, M, QA, Q>(
  outline: ContractOutline<N> & {
    readonly methods?: M & { readonly [K in keyof MA]: MethodOutline<N, MA[K]> } & NoInfer<OnlyFieldsOf<Method, M>>
    readonly queries?: Q & { readonly [K in keyof QA]: QueryOutline<N, QA[K]> } & NoInfer<OnlyFieldsOf<Query, Q>>
  },
): DefinedContract<N, MA, M, QA, Q>
export function defineContract(outline: UntypedOutline): Contract {
  const { name, methods = {}, queries = {}, events = {}, refusals = {} } = outline
  assert(typeof name === 'string', 'a contract needs a name')
  assertFields(outline, CONTRACT_FIELDS, name)
  for (const [call, method] of Object.entries(methods)) assertCall(method, METHOD_FIELDS, `${name} ${call}`)
  for (const [call, query] of Object.entries(queries)) assertCall(query, QUERY_FIELDS, `${name} ${call}`)
  assertNotAsync({ name, methods })
  for (const call of Object.keys(methods))
    assert(!Object.hasOwn(queries, call), `${name} has both a method and a query with the name ${call}`)
  return {
    version: '1.0.0',
    summary: `The contract ${name}.`,
    reads: [],
    ...outline,
    ...(outline.genesis === undefined ? {} : { genesisWhenAdded: true }),
    events: { ...undescribed(methods, 'events', ''), ...events },
    refusals: { ...undescribed({ ...methods, ...queries }, 'refusals', UNDESCRIBED), ...refusals },
    methods: mapValues(methods, (method) => methodOf(method, Object.keys(events), refusals)),
    queries: mapValues(queries, (query) => queryOf(query, refusals)),
  }
}

type Calls<D> = Readonly<Record<string, D>>

interface UntypedOutline extends ContractOutline {
  readonly methods?: Calls<MethodOutline>
  readonly queries?: Calls<QueryOutline>
}

const QUERY_FIELDS = 'summary args refusals handler unlisted'
const METHOD_FIELDS = `${QUERY_FIELDS} roles kinds signed cost events ahead`
const CONTRACT_FIELDS =
  'name version follows summary byVotes reads events refusals methods queries settings genesis genesisWhenAdded'

/**
 * Rejects unknown fields at run time. No compiler checks a JavaScript definition, and a misspelt `roles` would let
 * anyone call the method.
 */
export function assertFields(definition: object, known: string, place: string): void {
  const unknown = Object.keys(definition).find((field) => !known.split(' ').includes(field))
  assert(unknown === undefined, `${place} has the unknown field ${unknown}`)
}

function assertCall(call: MethodOutline | QueryOutline, known: string, place: string): void {
  assert(typeof call?.handler === 'function', `${place} must be an object with the function \`handler\``)
  assertFields(call, known, place)
  if (typeof call.args?.type === 'string') return
  for (const [name, schema] of Object.entries(call.args ?? {}))
    assert(typeof schema === 'object', `${place}: the argument ${name} needs a schema, such as Count or Name`)
}

const UNDESCRIBED = { title: 'The contract refused the call', remedy: 'See the detail of the refusal.' }

/** Maps every event or refusal code that the calls list to the same placeholder description. */
function undescribed<T>(
  calls: Calls<Partial<Pick<Method, 'events' | 'refusals'>>>,
  list: 'events' | 'refusals',
  text: T,
) {
  const codes = Object.values(calls).flatMap((call) => call[list] ?? [])
  return Object.fromEntries(codes.map((code) => [code, text]))
}

const mapValues = <A, B>(calls: Calls<A>, change: (call: A) => B): Calls<B> =>
  Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, change(call)]))

/**
 * Normalizes `args` to a schema. A string in `args.type` means that `args` already is a schema. An argument that
 * happens to be named `type` is not mistaken for that, because its value is a schema object.
 */
const schemaOf = (args: Properties | Schema = {}): Schema =>
  typeof args.type === 'string' ? (args as Schema) : object(args as Properties)

function methodOf(method: MethodOutline, events: readonly string[], refusals: Refusals): Method {
  return {
    summary: '',
    roles: 'any',
    events,
    refusals: Object.keys(refusals),
    ...method,
    args: schemaOf(method.args),
    unlisted: true,
    handler: (ctx, args) => method.handler(ctx as TaskContext, args) ?? null,
  }
}

function queryOf(query: QueryOutline, refusals: Refusals): Query {
  return {
    summary: '',
    refusals: Object.keys(refusals),
    ...query,
    args: schemaOf(query.args),
    unlisted: true,
    handler: async (ctx, args) => (await query.handler(ctx as BlockQueryContext, args)) ?? null,
  }
}
