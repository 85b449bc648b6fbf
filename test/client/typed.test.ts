import { expectTypeOf, it } from 'vitest'
import type { EtalonClient, MethodArgs, MethodResult, QueryArgs } from '../../src/entries/client.ts'

/** The compiler checks these tests (`npm run check`): types of calls follow from the schemas of the contracts. */

it('calls to built-in contracts are typed according to their schemas', () => {
  expectTypeOf<MethodArgs<'governance', 'vote'>>().toEqualTypeOf<{
    readonly proposal: number
    readonly approve: boolean
  }>()
  expectTypeOf<MethodResult<'pki', 'anchor'>>().toHaveProperty('counter').toEqualTypeOf<number>()
  expectTypeOf<QueryArgs<'identity', 'member'>>().toEqualTypeOf<{
    readonly organization: string
    readonly name: string
  }>()
})

it('the argument type is `never` for a misspelled built-in method, and `unknown` for a dynamic name', () => {
  expectTypeOf<MethodArgs<'logbook', 'apend'>>().toBeNever()
  expectTypeOf<MethodArgs<'logbook', string>>().toBeUnknown()
  expectTypeOf<MethodArgs<'of-your-own', 'method'>>().toBeUnknown()
})

it("a receipt's result has the method's result type, or the type null if the call was refused", () => {
  const append = (client: EtalonClient) =>
    client.submit('logbook', 'append', { category: 'a', subject: 'b', payload: 'c' })
  type Outcome = Awaited<ReturnType<typeof append>>
  expectTypeOf<Extract<Outcome, { status: 'done' }>['result']>().toHaveProperty('entry').toExtend<string>()
  expectTypeOf<Extract<Outcome, { status: 'refused' }>['result']>().toBeNull()
})
