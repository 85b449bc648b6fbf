import type { BuiltInCalls } from '../../contracts/generated/calls.ts'

/**
 * Argument and result types of contract calls. Built-in contracts are fully typed, and other contracts accept anything.
 */

/**
 * The type for an unlisted method name: `unknown` for a plain `string`, which could be any method, and `never` for a
 * literal, which must be a mistake.
 */
type Unnamed<N> = string extends N ? unknown : never

type CallOf<C, K extends 'methods' | 'queries', N> = C extends keyof BuiltInCalls
  ? N extends keyof BuiltInCalls[C][K]
    ? BuiltInCalls[C][K][N]
    : Unnamed<N>
  : unknown

type ArgsOf<F> = F extends (args: infer A) => unknown ? A : F
type ResultOf<F> = F extends (args: never) => infer J ? J : F

/**
 * The argument type of method `M` in contract `C`.
 * @example
 * const vote: MethodArgs<'governance', 'vote'> = { proposal: 7, approve: true }
 */
export type MethodArgs<C, M> = ArgsOf<CallOf<C, 'methods', M>>
/** The result type of method `M` in contract `C`. */
export type MethodResult<C, M> = ResultOf<CallOf<C, 'methods', M>>
/** The argument type of query `Q` in contract `C`. */
export type QueryArgs<C, Q> = ArgsOf<CallOf<C, 'queries', Q>>
/** The result type of query `Q` in contract `C`. */
export type QueryResult<C, Q> = ResultOf<CallOf<C, 'queries', Q>>
