import { assert } from '../../base/assert.ts'
import type { Ahead } from './contract.ts'

export const MUST_NOT_BE_ASYNC = 'Only a query may be async. Remove `async` and `await`: the state is read at once'

const isAsync = (code: unknown): boolean => /Async/.test(Object.prototype.toString.call(code))

type Handlers = { readonly methods: Readonly<Record<string, { readonly handler: unknown; readonly ahead?: Ahead }>> }

/** Returns the names of the methods whose handler or `ahead` functions are declared `async`, which is not allowed. */
export function asyncMethods({ methods }: Handlers): readonly string[] {
  const declared = Object.entries(methods).filter(([, { handler, ahead }]) =>
    [handler, ahead?.task, ahead?.keys, ahead?.input].some(isAsync),
  )
  return declared.map(([name]) => name)
}

/** @throws AssertionFailed if a method is declared `async` */
export function assertNotAsync(contract: Handlers & { readonly name: string }): void {
  const [method] = asyncMethods(contract)
  assert(method === undefined, `the method ${method} of ${contract.name} is async. ${MUST_NOT_BE_ASYNC}`)
}
