import type { CryptoSuite } from '../../base/crypto/suite.js'
import type { Digest, Genesis, Height, Member, NetworkParameters, Role, TimeMs } from '../../protocol/types/index.js'
import type { Schema } from './type.js'

/**
 * The interface for authors of contracts. A contract is a deterministic state machine: the result of a method depends
 * on its arguments, its context and the state, and on nothing else. Numbers are integers in named units.
 */

/** Type of state, results and events. Numbers are safe integers; canonical.ts has the rules. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** Height and time of a block. Records keep it to say when something happened. */
export type Moment = {
  readonly height: Height
  /** UTC milliseconds since 1970. */
  readonly timeMs: TimeMs
}

/** Sender of a transaction. */
export interface Caller {
  readonly organization: string
  readonly roles: readonly Role[]
  /** Name within the organization. The name of a vouched caller is what the replica of its organization reports. */
  readonly member: string
  readonly kind: Member['kind']
  /** `signed`: by the member's own key. `vouched`: authenticated by the replica of the organization. */
  readonly mode: 'signed' | 'vouched'
}

/** Read-only state of a contract, by key without `<contract>/`. */
export interface StateView {
  /** Returns a copy of the value of a key, or `undefined` if there is none. */
  get<T extends Json = Json>(key: string): T | undefined
}

/** State of a contract for reading and writing. */
export interface MutableStateView extends StateView {
  /**
   * Sets the value of a key.
   * @param key at most 512 bytes of UTF-8, including `<contract>/`
   * @param value at most 65,536 characters of canonical JSON
   */
  set(key: string, value: Json): void
  /** Removes a key. Does nothing if it has no value. */
  delete(key: string): void
}

/** Origin of a finding: SHA-256 of the code of the contract and of its current settings, in hexadecimal. */
export type Producer = {
  readonly code: Digest
  readonly parameters: Digest
}

interface BaseContext<R extends string> {
  readonly crypto: CryptoSuite
  /** Id of the network, in hexadecimal: the hash of its genesis document. */
  readonly network: Digest
  readonly parameters: NetworkParameters
  /**
   * Returns the current settings of the contract: those that organizations voted for, else the defaults.
   * @throws RangeError if the contract has no settings
   */
  settings<T extends Json = Json>(): T
  /** Returns the hashes that identify the code and the settings behind a result. */
  producer(): Producer
  /** Returns the state of another contract, read-only. `reads` must list its name. */
  other(contract: string): StateView
  /**
   * Ends the call with a refusal. It throws, and all changes and events of the transaction are dropped. The method must
   * list the code. With `return ctx.refuse(…)` the compiler knows that the code below is not reached.
   * @param detail for people, with the values that matter
   */
  refuse(code: R, detail: string): never
}

/**
 * The costly part of a method, such as parsing and verifying a signed record. It is a pure function of the arguments of the
 * call and of a small input from the state, such as a key. Input and output pass through `JSON.stringify`.
 */
export type Task<A = never, I = never, O = unknown> = (args: A, input: I, crypto: CryptoSuite) => O

/** What a method knows of a transaction before it is ordered. The state may change until then. */
export interface AheadContext {
  /** Organization of the caller. */
  readonly organization: string
  readonly state: StateView
  /** Returns the state of another contract. */
  other(contract: string): StateView
}

/** Lets a replica run the task of a method in a worker thread, before the transaction is ordered. It changes no result. */
export interface Ahead<A = never> {
  readonly task: Task<A>
  /** Returns state keys that the call will read, each with its `<contract>/`. A replica reads those of many calls together. */
  keys?(args: A): readonly string[]
  /** Returns the input that the handler will probably pass to `ctx.run`, or `undefined` if it will not get there. */
  input(ctx: AheadContext, args: A): unknown
}

/** The context of a method. `R` are the refusals that it lists, and `E` its events. */
export interface MethodContext<R extends string = string, E extends string = string> extends BaseContext<R> {
  readonly height: Height
  /** Time of the block, in UTC milliseconds since 1970. Contracts have no other clock. */
  readonly timeMs: TimeMs
  /** Id of the transaction. Its receipt is found and proved by this id. */
  readonly transaction: Digest
  readonly caller: Caller
  /** State of this contract. */
  readonly state: MutableStateView
  /** Adds an event to the receipt. */
  emit(name: E, data: Json): void
  /** Returns the state of another contract for writing. `writes` must list its name. */
  writable(contract: string): MutableStateView
  /** Describes why a document is invalid as settings of a contract. Returns `undefined` if it is valid. */
  parameterProblem(contract: string, values: Json): string | undefined
}

/** The context that {@link defineMethod} gives a handler: that of a method, which can also run tasks. */
export interface TaskContext<R extends string = string, E extends string = string> extends MethodContext<R, E> {
  /**
   * Returns the output of a task for the arguments of this call. If it ran ahead with an equal input, it does not run again.
   * @example
   * const isSigned = ctx.run(checkSignature, weight.key)
   */
  run<I, O>(task: Task<never, I, O>, input: I): O
}

/** A key of the state with its value. */
export interface ListedEntry<T extends Json> {
  readonly key: string
  readonly value: T
}

/** The context of a query. `R` are the refusals that it lists. */
export interface QueryContext<R extends string = string> extends BaseContext<R> {
  readonly state: StateView
  /**
   * Returns entries of this contract whose keys start with the prefix, in ascending order. `Table.list` is simpler.
   * @param limit number of entries
   * @param after last key of the previous page
   */
  list<T extends Json>(prefix: string, limit: number, after?: string): Promise<readonly ListedEntry<T>[]>
}

/** The context that a query's handler receives. It also identifies the block that the query reads. */
export interface BlockQueryContext<R extends string = string> extends QueryContext<R> {
  /** Height of the block whose state the query reads. To follow later changes, start at the next block. */
  readonly height: Height
  /** Time of that block, in UTC milliseconds since 1970. It stands still while the network is idle. */
  readonly timeMs: TimeMs
}

/** Settings that organizations change by votes, as one document. */
export interface ContractSettings {
  /** Must be closed and bounded, as for arguments. */
  readonly schema: Schema
  /** Must match the schema. */
  readonly defaults: Json
}

/** Meaning of a refusal, and its remedy. Clients show both. */
export interface RefusalEntry {
  /** What is wrong, as a sentence without a full stop. */
  readonly title: string
  /** What the caller can do: imperative sentences. */
  readonly remedy: string
}

/** Refusals by code. */
export type Refusals = Readonly<Record<string, RefusalEntry>>

/** A method with arguments `A`, result `J` and refusals `R`. Write it with {@link defineMethod}. */
export interface Method<A = unknown, J extends Json = Json, R extends string = string> {
  /** One sentence. */
  readonly summary: string
  /** Closed (`additionalProperties: false`), with a bound on every string, number and list. */
  readonly args: Schema<A>
  /** The organization of the caller must have one of these roles. */
  readonly roles: readonly Role[] | 'any'
  /** Kinds of members that may call. All if absent. Vouched callers have the kind `client`. */
  readonly kinds?: readonly Member['kind'][]
  /** Requires a signature by the member's own key. */
  readonly signed?: boolean
  /** Cost units, about the time of a simple method each. Default 1. The cost of a block is limited (rule N1). */
  readonly cost?: number
  /** It runs code from the ledger in the sandbox, so replicas limit how many of its calls wait. @internal */
  readonly runsCode?: true
  /** Its task, if it may run ahead. Adding one needs no new version. */
  readonly ahead?: Ahead
  /** Events that it may emit. The contract must describe them. */
  readonly events: readonly string[]
  /** Codes with which it may refuse. The contract must describe them. */
  readonly refusals: readonly string[]
  /** It may also use refusals and events of the form `<contract>/…` that it does not list. {@link defineContract} sets it. */
  readonly unlisted?: true
  /** Never set. It carries the codes of `refusals` for the compiler. */
  readonly refusalCode?: R
  /** Executes a call. The result becomes part of the receipt. It must not be `async`. */
  handler(ctx: MethodContext, args: never): J
}

/** A read of the final state at one height. It does not go through consensus. Write it with {@link defineQuery}. */
export interface Query<A = unknown, J extends Json = Json, R extends string = string> {
  readonly summary: string
  readonly args: Schema<A>
  readonly refusals: readonly string[]
  /** It may also use refusals of the form `<contract>/…` that it does not list. {@link defineContract} sets it. */
  readonly unlisted?: true
  /** Never set. It carries the codes of `refusals` for the compiler. */
  readonly refusalCode?: R
  /** Answers the query. */
  handler(ctx: QueryContext, args: never): Promise<J> | J
}

/**
 * Defines a method, and infers the types of its arguments, refusals, events and result.
 * @example
 * const retire = defineMethod({
 *   summary: 'Takes a reference weight out of use.',
 *   args: object({ id: Name }),
 *   roles: ['laboratory'],
 *   events: ['weights/retired'],
 *   refusals: ['weights/unknown'],
 *   handler(ctx, { id }) {
 *     weights.need(ctx, id, 'weights/unknown')
 *     weights.delete(ctx.state, id)
 *     ctx.emit('weights/retired', { id })
 *     return { id }
 *   },
 * })
 */
export function defineMethod<A, const R extends string, const E extends string, const J extends Json>(
  method: Omit<Method, 'args' | 'refusals' | 'refusalCode' | 'events' | 'ahead' | 'handler'> & {
    readonly args: Schema<A>
    readonly ahead?: Ahead<NoInfer<A>>
    readonly refusals: readonly R[]
    readonly events: readonly E[]
    handler(ctx: TaskContext<R, E>, args: NoInfer<A>): J
  },
): Method<A, J, NoInfer<R>> {
  return method
}

/**
 * Defines a query, and infers the types of its arguments, refusals and result.
 * @example
 * const weight = defineQuery({
 *   summary: 'One reference weight.',
 *   args: object({ id: Name }),
 *   refusals: ['weights/unknown'],
 *   handler: (ctx, { id }) => weights.need(ctx, id, 'weights/unknown'),
 * })
 */
export function defineQuery<A, const R extends string, const J extends Json>(
  query: Omit<Query, 'args' | 'refusals' | 'refusalCode' | 'handler'> & {
    readonly args: Schema<A>
    readonly refusals: readonly R[]
    handler(ctx: BlockQueryContext<R>, args: NoInfer<A>): Promise<J> | J
  },
): Query<A, J, NoInfer<R>> {
  return query
}

/**
 * Definition of a contract: its methods, queries, events, refusals and settings. {@link defineContract} is the short way to
 * write one. With `satisfies Contract<keyof typeof refusals>`, the compiler rejects a method or query that lists another code.
 */
export interface Contract<R extends string = string> {
  /** Lower-case letters, digits and hyphens. Also the prefix of its keys in the state. */
  readonly name: string
  /** Form 1.0.0. Must change whenever the behaviour changes. */
  readonly version: string
  /** The version that this one changes. {@link nextVersion} sets it. */
  readonly follows?: string
  readonly summary: string
  /** The contract takes effect at the height that organizations vote for, unless the genesis names it. */
  readonly byVotes?: true
  /** Contracts whose state it may read. */
  readonly reads: readonly string[]
  /** Contracts whose state it may write. Only `governance` uses it, to admit and expel organizations. */
  readonly writes?: readonly string[]
  /** Meaning of every event by its name, `<contract>/<what-happened>`. */
  readonly events: Readonly<Record<string, string>>
  /** Every refusal by its code, `<contract>/<what-is-wrong>`. */
  readonly refusals: Refusals
  readonly methods: Readonly<Record<string, Method<unknown, Json, R>>>
  readonly queries: Readonly<Record<string, Query<unknown, Json, R>>>
  readonly settings?: ContractSettings
  /** Returns its initial state, computed from the genesis document. */
  genesis?(genesis: Genesis): readonly { readonly key: string; readonly value: Json }[]
  /**
   * The contract also starts with the state of `genesis` if votes add it. That state then has the limits of one
   * transaction. Without this field, such a contract starts empty. {@link defineContract} sets it.
   */
  readonly genesisWhenAdded?: true
}
