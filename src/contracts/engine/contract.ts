import type { CryptoSuite } from '../../base/crypto/suite.ts'
import type { Digest, Genesis, Height, Member, NetworkParameters, Role, TimeMs } from '../../protocol/types/index.ts'
import type { Schema } from './type.ts'

/**
 * The interface for authors of contracts. A contract is a deterministic state machine: the result of a method depends
 * on its arguments, its context and the state, and on nothing else. Numbers are integers in named units.
 */

/** The type of state, results and events. Numbers must be safe integers; see canonical.ts for the rules. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json }

/** A block's height and time. Records use it to say when something happened. */
export type Moment = {
  readonly height: Height
  /** Milliseconds since the Unix epoch (UTC). */
  readonly timeMs: TimeMs
}

/** Sender of a transaction. */
export interface Caller {
  readonly organization: string
  readonly roles: readonly Role[]
  /**
   * The caller's name within its organization. For a vouched caller, this is whatever the organization's replica
   * reports.
   */
  readonly member: string
  readonly kind: Member['kind']
  /** `signed` if the member signed with its own key, or `vouched` if its organization's replica authenticated it. */
  readonly mode: 'signed' | 'vouched'
}

/** A read-only view of a contract's state. Keys omit the `<contract>/` prefix. */
export interface StateView {
  /** Returns a copy of a key's value, or `undefined` if the key is not set. */
  get<T extends Json = Json>(key: string): T | undefined
}

/** A read-write view of a contract's state. */
export interface MutableStateView extends StateView {
  /**
   * Sets the value of a key.
   * @param key at most 512 bytes of UTF-8, including `<contract>/`
   * @param value at most 65,536 characters of canonical JSON
   */
  set(key: string, value: Json): void
  /** Deletes a key. Does nothing if it is not set. */
  delete(key: string): void
}

/** Identifies the code and settings that produced a finding, by their SHA-256 hashes in hexadecimal. */
export type Producer = {
  readonly code: Digest
  readonly parameters: Digest
}

interface BaseContext<R extends string> {
  readonly crypto: CryptoSuite
  /** The network id, which is the hash of the genesis document in hexadecimal. */
  readonly network: Digest
  readonly parameters: NetworkParameters
  /**
   * Returns the contract's current settings: the ones approved by vote, or else the defaults.
   * @throws RangeError if the contract has no settings
   */
  settings<T extends Json = Json>(): T
  /** Returns the hashes that identify the code and the settings behind a result. */
  producer(): Producer
  /** Returns a read-only view of another contract's state. That contract must be listed in `reads`. */
  other(contract: string): StateView
  /**
   * Refuses the call by throwing, which discards all of the transaction's changes and events. The method or query must
   * list `code` in its `refusals`, except that `defineContract` allows any code of the form `<contract>/…`. Write
   * `return ctx.refuse(…)` so that the compiler knows the code after it is unreachable.
   * @param detail a human-readable explanation that includes the relevant values
   */
  refuse(code: R, detail: string): never
}

/**
 * The expensive part of a method, such as parsing and verifying a signed record. It must be a pure function of the
 * call's arguments and a small input from the state, such as a key. The input and output pass through `JSON.stringify`.
 */
export type Task<A = never, I = never, O = unknown> = (args: A, input: I, crypto: CryptoSuite) => O

/** The context available to a method before its transaction is ordered. The state may change before it executes. */
export interface AheadContext {
  /** The caller's organization. */
  readonly organization: string
  readonly state: StateView
  /** Returns the state of another contract. */
  other(contract: string): StateView
}

/**
 * Lets a replica run a method's task in a worker thread before the transaction is ordered. This never affects results.
 */
export interface Ahead<A = never> {
  readonly task: Task<A>
  /**
   * Returns the state keys that the call will read, including their `<contract>/` prefix, so that a replica can batch
   * the reads of many calls.
   */
  keys?(args: A): readonly string[]
  /**
   * Returns the input that the handler is expected to pass to `ctx.run`, or `undefined` if it will not call `ctx.run`.
   */
  input(ctx: AheadContext, args: A): unknown
}

/** The context passed to a method. `R` is the union of its declared refusals, and `E` of its events. */
export interface MethodContext<R extends string = string, E extends string = string> extends BaseContext<R> {
  readonly height: Height
  /** The block time, in milliseconds since the Unix epoch (UTC). This is a contract's only clock. */
  readonly timeMs: TimeMs
  /** The transaction id, which is used to look up and prove its receipt. */
  readonly transaction: Digest
  readonly caller: Caller
  /** State of this contract. */
  readonly state: MutableStateView
  /** Adds an event to the receipt. */
  emit(name: E, data: Json): void
  /** Returns a writable view of another contract's state. That contract must be listed in `writes`. */
  writable(contract: string): MutableStateView
  /** Validates a settings document for a contract. Returns the problem, or `undefined` if it is valid. */
  parameterProblem(contract: string, values: Json): string | undefined
}

/** The context that {@link defineMethod} passes to a handler: a method context that can also run tasks. */
export interface TaskContext<R extends string = string, E extends string = string> extends MethodContext<R, E> {
  /**
   * Runs a task on this call's arguments and returns its output. If the task already ran ahead of time with the same
   * input, that output is reused.
   * @example
   * const isSigned = ctx.run(checkSignature, weight.key)
   */
  run<I, O>(task: Task<never, I, O>, input: I): O
}

/** A state key and its value. */
export interface ListedEntry<T extends Json> {
  readonly key: string
  readonly value: T
}

/** The context passed to a query. `R` is the union of its declared refusals. */
export interface QueryContext<R extends string = string> extends BaseContext<R> {
  readonly state: StateView
  /**
   * Returns this contract's entries whose keys start with `prefix`, in ascending order. `Table.page` is easier to use.
   * @param limit maximum number of entries
   * @param after last key of the previous page
   */
  list<T extends Json>(prefix: string, limit: number, after?: string): Promise<readonly ListedEntry<T>[]>
}

/** The context that a query's handler receives. It also identifies the block that the query reads. */
export interface BlockQueryContext<R extends string = string> extends QueryContext<R> {
  /** Height of the block whose state the query reads. To follow later changes, start at the next block. */
  readonly height: Height
  /** That block's time, in milliseconds since the Unix epoch (UTC). It does not advance while the network is idle. */
  readonly timeMs: TimeMs
}

/** A contract's settings: a single document that organizations can change by vote. */
export interface ContractSettings {
  /** The schema of the settings. Like an argument schema, it must forbid unknown properties and bound every value. */
  readonly schema: Schema
  /** The settings that apply until a vote changes them. They must match the schema. */
  readonly defaults: Json
}

/** A refusal's meaning and remedy. Clients display both. */
export interface RefusalEntry {
  /** What is wrong, as a sentence without a full stop. */
  readonly title: string
  /** What the caller can do about it, as imperative sentences. */
  readonly remedy: string
}

/** Refusals by code. */
export type Refusals = Readonly<Record<string, RefusalEntry>>

/** A method with arguments `A`, result `J` and refusals `R`. Create one with {@link defineMethod}. */
export interface Method<A = unknown, J extends Json = Json, R extends string = string> {
  /** A one-sentence description. */
  readonly summary: string
  /**
   * The argument schema. It must be closed (`additionalProperties: false`), and bound every string, number and array.
   */
  readonly args: Schema<A>
  /** The caller's organization must have one of these roles. */
  readonly roles: readonly Role[] | 'any'
  /** The member kinds that may call the method. Defaults to all. Vouched callers are of kind `client`. */
  readonly kinds?: readonly Member['kind'][]
  /** Whether the call must be signed with the member's own key. */
  readonly signed?: boolean
  /**
   * Cost in units, where one unit is roughly the time of a simple method. Default: 1. A block's total cost is limited
   * (rule N1).
   */
  readonly cost?: number
  /**
   * Set if the method runs deployed code in the sandbox. Replicas limit how many such calls may be pending. @internal
   */
  readonly runsCode?: true
  /** Set by `defineLog`: the arguments are packed commands instead of JSON. @internal */
  readonly takesCommands?: true
  /** The method's task, if it can run ahead of time. Adding one does not require a new version. */
  readonly ahead?: Ahead
  /** Events that the method may emit. The contract must describe them. */
  readonly events: readonly string[]
  /** Refusal codes that the method may use. The contract must describe them. */
  readonly refusals: readonly string[]
  /** Also allows undeclared refusals and events of the form `<contract>/…`. Set by {@link defineContract}. */
  readonly unlisted?: true
  /** Never set at run time. It only carries the type of the `refusals` codes. */
  readonly refusalCode?: R
  /** Executes a call. The result becomes part of the receipt. Must not be `async`. */
  handler(ctx: MethodContext, args: never): J
}

/**
 * A read of the final state at one height. Queries do not go through consensus. Create one with {@link defineQuery}.
 */
export interface Query<A = unknown, J extends Json = Json, R extends string = string> {
  readonly summary: string
  readonly args: Schema<A>
  readonly refusals: readonly string[]
  /** Also allows undeclared refusals of the form `<contract>/…`. Set by {@link defineContract}. */
  readonly unlisted?: true
  /** Allows answers as long as those of a query from {@link defineContract}. @internal */
  readonly hasLongAnswers?: true
  /** Never set at run time. It only carries the type of the `refusals` codes. */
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
 * A contract definition: its methods, queries, events, refusals and settings. {@link defineContract} is the easiest way
 * to write one. With `satisfies Contract<keyof typeof refusals>`, the compiler rejects any method or query that lists
 * an unknown code.
 */
export interface Contract<R extends string = string> {
  /** Lower-case letters, digits and hyphens. Also used as the prefix of the contract's state keys. */
  readonly name: string
  /** A version such as 1.0.0. Any change in the contract's behaviour requires a new version. */
  readonly version: string
  /** The version that this one is based on. Set by {@link nextVersion}. */
  readonly follows?: string
  readonly summary: string
  /** If set, the contract takes effect only at a height approved by vote, unless the genesis lists it. */
  readonly byVotes?: true
  /** Other contracts whose state this contract may read. */
  readonly reads: readonly string[]
  /**
   * Other contracts whose state this contract may write. Among the built-in contracts, only `governance` sets this
   * field, to apply votes on organizations to the state of `identity`.
   */
  readonly writes?: readonly string[]
  /** A description of each event, keyed by name (`<contract>/<what-happened>`). */
  readonly events: Readonly<Record<string, string>>
  /** All refusals, keyed by code (`<contract>/<what-is-wrong>`). */
  readonly refusals: Refusals
  readonly methods: Readonly<Record<string, Method<unknown, Json, R>>>
  readonly queries: Readonly<Record<string, Query<unknown, Json, R>>>
  readonly settings?: ContractSettings
  /** Returns the contract's initial state, computed from the genesis document. */
  genesis?(genesis: Genesis): readonly { readonly key: string; readonly value: Json }[]
  /**
   * Also initializes the state from `genesis` when the contract is added by vote. That state must then fit the limits
   * of one transaction. Without this field, a contract added by vote starts empty. Set by {@link defineContract}.
   */
  readonly genesisWhenAdded?: true
  /** The number of blocks between a log's checkpoints. Set by `defineLog`. */
  readonly checkpointEvery?: number
}
