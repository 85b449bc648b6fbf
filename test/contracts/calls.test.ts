import { expectTypeOf, it } from 'vitest'
import { type Contract, defineMethod, type Json, type Method, type Query } from '../../src/contracts/engine/contract.ts'
import { object } from '../../src/contracts/engine/type.ts'
import type { fuel } from '../../src/contracts/fuel/contract.ts'
import type { BuiltInCalls } from '../../src/contracts/generated/calls.ts'
import type { governance } from '../../src/contracts/governance/contract.ts'
import type { identity } from '../../src/contracts/identity/contract.ts'
import type { logbook } from '../../src/contracts/logbook/index.ts'
import type { measuring } from '../../src/contracts/measuring/contract.ts'
import type { pki } from '../../src/contracts/pki/contract.ts'
import type { privacy } from '../../src/contracts/privacy/index.ts'

/** The compiler checks this test (`npm run check`). If it fails, run `npm run codegen`. */

interface Contracts {
  readonly fuel: ReturnType<typeof fuel>
  readonly governance: ReturnType<typeof governance>
  readonly identity: ReturnType<typeof identity>
  readonly logbook: typeof logbook
  readonly measuring: ReturnType<typeof measuring>
  readonly pki: ReturnType<typeof pki>
  readonly privacy: typeof privacy
}

/** Declared results are read-only. Handlers may return lists that are not. */
type Immutable<T> = Json extends T
  ? T
  : T extends string | number | boolean | null
    ? T
    : { readonly [K in keyof T]: Immutable<T[K]> }
type Inferred<D> = {
  [N in keyof D]: D[N] extends Method<infer A, infer J> | Query<infer A, infer J>
    ? [args: A, result: Immutable<J>]
    : never
}
type Declared<F> = { [N in keyof F]: F[N] extends (args: infer A) => infer J ? [args: A, result: J] : never }

type InferredCalls = {
  [C in keyof Contracts]: { methods: Inferred<Contracts[C]['methods']>; queries: Inferred<Contracts[C]['queries']> }
}
type DeclaredCalls = {
  [C in keyof BuiltInCalls]: {
    methods: Declared<BuiltInCalls[C]['methods']>
    queries: Declared<BuiltInCalls[C]['queries']>
  }
}

it('the declared call types match those inferred from the schemas and handlers', () => {
  const toDeclared = (calls: InferredCalls): DeclaredCalls => calls
  const toInferred = (calls: DeclaredCalls): InferredCalls => calls
  expectTypeOf(toDeclared).toBeFunction()
  expectTypeOf(toInferred).toBeFunction()
})

it("a method type-checks only if its contract declares all of the method's refusal codes, or no codes at all", () => {
  const method = defineMethod({
    summary: 'Refuses.',
    args: object({}),
    roles: 'any',
    events: [],
    refusals: ['own/unknown'],
    handler: (ctx) => ctx.refuse('own/unknown', ''),
  })
  expectTypeOf({ method }).toExtend<Contract<'own/unknown' | 'own/exists'>['methods']>()
  expectTypeOf({ method }).not.toExtend<Contract<'own/exists'>['methods']>()
  expectTypeOf({ method }).toExtend<Contract['methods']>()
  // Programs may treat the codes as a list of arbitrary strings.
  expectTypeOf(method.refusals.includes('any text')).toBeBoolean()
})
