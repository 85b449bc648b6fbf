import { describe, expect, expectTypeOf, it } from 'vitest'
import {
  type Contract,
  Count,
  defineContract,
  type Json,
  Name,
  object,
  TestNetwork,
  Type,
} from '../../src/contracts/index.ts'

/** test/slow/types.test.ts compiles this file. */

const Grade = Type.Union([Type.Literal('F1'), Type.Literal('M1')])
const Parts = Type.Array(object({ grade: Grade }), { maxItems: 2 })
const register = {
  args: { id: Name, grade: Grade, grams: Type.Optional(Count), parts: Type.Optional(Parts) },
  handler: () => null,
}
const weights = defineContract({ name: 'weights', methods: { register, reset: { handler: () => null } } })
const counter = defineContract({ name: 'counter', methods: { add: { args: { by: Count }, handler: () => null } } })
const NOTE = { category: 'note', subject: 'scale', payload: 'text' }

const isRejected = (call: () => unknown): void =>
  expect(call).toThrow(
    expect.objectContaining({ code: expect.stringMatching(/^runtime\/(unknown-method|invalid-arguments)$/) }),
  )

describe('the types of TestNetwork.submit', () => {
  const network = new TestNetwork([weights, counter])

  it('refuse a method that the contract lacks', () => {
    // @ts-expect-error: a typo
    isRejected(() => network.submit('maker', 'weights', 'regster', { id: 'a', grade: 'F1' }))
    // @ts-expect-error: a method of another contract
    isRejected(() => network.submit('maker', 'weights', 'add', { by: 1 }))
    // @ts-expect-error: a built-in contract
    isRejected(() => network.submit('maker', 'logbook', 'apend', NOTE))
    // @ts-expect-error: a network without custom contracts
    isRejected(() => new TestNetwork([]).submit('maker', 'logbook', 'apend', NOTE))
  })

  it('refuse wrong arguments', () => {
    // @ts-expect-error: a wrong type
    isRejected(() => network.submit('maker', 'counter', 'add', { by: '1' }))
    // @ts-expect-error: a missing argument
    isRejected(() => network.submit('maker', 'counter', 'add', {}))
    // @ts-expect-error: a misspelt optional argument
    isRejected(() => network.submit('maker', 'weights', 'register', { id: 'a', grade: 'F1', gram: 1 }))
    // @ts-expect-error: a wrong literal
    isRejected(() => network.submit('maker', 'weights', 'register', { id: 'a', grade: 'F9' }))
    // @ts-expect-error: a wrong nested literal
    isRejected(() => network.submit('maker', 'weights', 'register', { id: 'a', grade: 'F1', parts: [{ grade: 'F9' }] }))
    // @ts-expect-error: an argument for a method without any
    isRejected(() => network.submit('maker', 'weights', 'reset', { id: 'a' }))
    // @ts-expect-error: a built-in contract
    isRejected(() => network.submit('maker', 'logbook', 'append', { ...NOTE, subject: 1 }))
  })

  it('accept correct calls, even if their literals are widened', () => {
    const weight = { id: 'a', grade: 'F1', grams: undefined, parts: [{ grade: 'M1' }] }
    const receipts = [
      network.submit('maker', 'weights', 'register', { id: 'a', grade: 'F1', parts: [] }),
      network.submit('maker', 'weights', 'register', weight),
      network.submit('maker', 'weights', 'register', { ...weight, grams: 2 }),
      network.submit('maker', 'weights', 'reset', {}),
      network.submit('maker', 'logbook', 'append', NOTE),
    ]
    expect(receipts.map(({ status }) => status)).toEqual(Array(5).fill('done'))
  })

  it('accept what they cannot judge', () => {
    const [contract, method]: [string, string] = ['counter', 'add']
    const receipts = [
      network.submit('maker', contract, 'add', { by: 1 }),
      network.submit('maker', 'counter', method, { by: 1 }),
      network.submit('maker', 'counter', 'add', { by: 1 } as unknown),
      network.submit('maker', 'counter', 'add', { by: 1 } as object),
      network.submit('maker', 'counter', 'add', { by: 1 } as Json),
      network.submit('maker', 'counter', 'add', { by: 1 } as Record<string, unknown>),
      new TestNetwork([counter as Contract]).submit('maker', 'counter', 'add', { by: 1 }),
    ]
    expect(receipts.map(({ status }) => status)).toEqual(Array(7).fill('done'))
    expect(() => network.submit('maker', 'deployed-later', 'anything', { at: 'all' })).toThrow()
  })

  it('accept the methods of every version', () => {
    const next = defineContract({ name: 'counter', version: '1.1.0', methods: { clear: { handler: () => null } } })
    const both = new TestNetwork([counter, next], { versions: { counter: '1.0.0' } })
    expect(both.submit('maker', 'counter', 'add', { by: 1 }).status).toBe('done')
    isRejected(() => both.submit('maker', 'counter', 'clear', {}))
    // @ts-expect-error: no version has it
    isRejected(() => both.submit('maker', 'counter', 'reset', {}))
  })

  it('check nothing for the plain type, to which every network is assignable', () => {
    const plain: TestNetwork = network
    expectTypeOf(network).toExtend<TestNetwork>()
    isRejected(() => plain.submit('maker', 'logbook', 'apend', 1))
  })
})
