import type { Contract } from '../engine/contract.ts'
import type { Schema } from '../engine/type.ts'
import type { BuiltInCalls } from '../generated/calls.ts'

/**
 * The types of `TestNetwork.submit`. They refuse only calls that are certainly wrong. `C` is the union of the network's
 * custom contracts, `N` the name of the called contract, and `M` that of its method.
 */

type Untyped = Readonly<Record<string, unknown>>

/** The argument types of each version, by method. */
type OwnMethods<C> = C extends Contract
  ? { [M in keyof C['methods']]: C['methods'][M] extends { readonly args: Schema<infer A> } ? A : unknown }
  : never

type BuiltInMethods<Methods> = { [M in keyof Methods]: Methods[M] extends (args: infer A) => unknown ? A : unknown }

/**
 * The argument types of a contract, by method. A plain `Contract` may be a version of any contract, even of a built-in
 * one, and an unknown name may be that of deployed code.
 */
type MethodsOf<C, N> = string extends N | Extract<C, Contract>['name']
  ? Untyped
  : N extends Extract<C, Contract>['name']
    ? OwnMethods<Extract<C, { readonly name: N }>>
    : N extends keyof BuiltInCalls
      ? BuiltInMethods<BuiltInCalls[N]['methods']>
      : Untyped

type NamesIn<Methods> = Methods extends unknown ? keyof Methods & string : never
type ArgumentsIn<Methods, M> = Methods extends unknown ? Methods[M & keyof Methods] : never
type MemberOf<Given, K> = Given extends unknown ? Given[K & keyof Given] : never

/**
 * Widens `Expected` wherever `Given` is too vague to tell. For example, the `'F1'` in a constant without `as const` is
 * only a `string`.
 */
type Widened<Expected, Given> = unknown extends Given
  ? unknown
  : Expected extends string | number | boolean
    ? Expected | Extract<Vague<Given>, PrimitiveOf<Expected>>
    : Expected extends readonly (infer Item)[]
      ? readonly Widened<Item, MemberOf<Given, number>>[]
      : Expected extends object
        ? true extends IsOpen<Given>
          ? Given
          : { readonly [K in keyof Expected]: Widened<Expected[K], MemberOf<Given, K>> | AbsentIn<Expected, K> }
        : Expected

/** Whether `Given` includes objects with unknown members, as `object` and `Json` do, but not the literal `{}`. */
type IsOpen<Given> = Given extends object
  ? string extends keyof Given
    ? true
    : [object, string] extends [Given, Given]
      ? false
      : object extends Required<Given>
        ? true
        : false
  : false
type PrimitiveOf<T> = T extends string ? string : T extends number ? number : boolean
/** The primitive types that `Given` includes entirely. */
type Vague<Given, P = string | number> = (P extends Given ? P : never) | (boolean extends Given ? boolean : never)
/** JSON omits a member that is `undefined`. */
type AbsentIn<T, K extends keyof T> = Record<never, never> extends Pick<T, K> ? undefined : never

/** `M` if the contract may have such a method, and otherwise the names of its methods. */
export type TestMethod<C, N, M> = string extends M
  ? M
  : M extends NamesIn<MethodsOf<C, N>>
    ? M
    : NamesIn<MethodsOf<C, N>>

/** The type that the arguments must have. `Given` is inferred from them. */
export type TestArguments<C, N, M, Given> = string extends M
  ? Given
  : NoInfer<Widened<ArgumentsIn<MethodsOf<C, N>, M>, Given>>
