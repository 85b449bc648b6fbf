import { describe, expect, expectTypeOf, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import {
  type Cell,
  type Contract,
  Count,
  cell,
  codeHashOf,
  type DefinedMethod,
  defineContract,
  defineMethod,
  type Json,
  Name,
  object,
  type Query,
  TestNetwork,
  Type,
} from '../../src/contracts/index.ts'
import { DEFAULT_PARAMETERS } from '../../src/protocol/codec/genesis.ts'

describe('defineContract', () => {
  const shop = defineContract({
    name: 'shop',
    methods: {
      order: {
        args: { type: Name, pieces: Type.Optional(Count) },
        handler(ctx, { type, pieces = 1 }) {
          if (pieces === 0) return ctx.refuse('shop/nothing', 'no pieces')
          ctx.emit('shop/ordered', { type })
          return { type, pieces }
        },
      },
      close: { roles: ['nmi'], refusals: ['shop/closed'], handler: (ctx) => ctx.state.set('closed', true) },
      // @ts-expect-error: a code begins with the name of its contract
      typo: { handler: (ctx) => ctx.refuse('nothing', 'no prefix') },
      long: defineMethod({
        summary: 'Written in full.',
        args: object({ n: Count }),
        roles: 'any',
        events: [],
        refusals: [],
        handler: (_, { n }) => n,
      }),
    },
    queries: { closed: { handler: async (ctx) => ctx.state.get<boolean>('closed') } },
  })

  it('needs only a name and handlers', async () => {
    const network = new TestNetwork([shop])
    expect(shop.version).toBe('1.0.0')
    expect(network.submit('maker', 'shop', 'order', { type: 'scale' })).toMatchObject({
      result: { type: 'scale', pieces: 1 },
      events: [{ name: 'shop/ordered' }],
    })
    expect(network.submit('maker', 'shop', 'order', { type: 'scale', pieces: 0 }).code).toBe('shop/nothing')
    expect(network.submit('maker', 'shop', 'long', { n: 3 }).result).toBe(3)
    expect(await network.query('shop', 'closed')).toBe(null)
    expect(() => network.submit('maker', 'shop', 'close', {})).toThrow('none of the roles')
    expect(network.submit('nmi', 'shop', 'close', {})).toMatchObject({ status: 'done', result: null })
    expect(await network.query('shop', 'closed')).toBe(true)
    expect(network.submit('nmi', 'shop', 'typo', {}).fault?.message).toContain('must have the form shop/…')
  })

  it('infers the types of arguments and results', () => {
    type Order = DefinedMethod<{ readonly type: string; readonly pieces?: number }, { type: string; pieces: number }>
    expectTypeOf(shop.methods.order).toEqualTypeOf<Order>()
    expectTypeOf(shop.methods.close).toEqualTypeOf<DefinedMethod<Record<string, never>, null>>()
    expectTypeOf(shop.methods.long).toEqualTypeOf<DefinedMethod<{ readonly n: number }, number>>()
    expectTypeOf(shop.queries.closed).toEqualTypeOf<Query<Record<string, never>, boolean | null>>()
    const next = defineContract({
      ...shop,
      version: '1.1.0',
      methods: { ...shop.methods, more: { args: { n: Count }, handler: (_, { n }) => n + 1 } },
    })
    expectTypeOf(next.methods.order).toEqualTypeOf<Order>()
    expectTypeOf(next.methods.more).toEqualTypeOf<DefinedMethod<{ readonly n: number }, number>>()
    expect(new TestNetwork([shop, next]).submit('nmi', 'shop', 'more', { n: 1 }).result).toBe(2)
  })

  it('rejects a misspelled or misplaced field, both at compile time and at run time', () => {
    // @ts-expect-error: the field is `roles`
    const misspelt = () => defineContract({ name: 'a', methods: { x: { role: [], handler: (ctx) => ctx.timeMs } } })
    // @ts-expect-error: anyone may ask a query
    const misplaced = () => defineContract({ name: 'a', queries: { secret: { roles: ['nmi'], handler: () => 1 } } })
    for (const define of [misspelt, misplaced]) expect(define).toThrow('unknown field')
  })

  it.each([
    [{}, 'needs a name'],
    [{ name: 'a', method: {} }, 'a has the unknown field method'],
    [{ name: 'a', methods: { x: () => 1 } }, 'a x must be an object with the function `handler`'],
    [{ name: 'a', methods: { x: { role: ['nmi'], handler() {} } } }, 'a x has the unknown field role'],
    [{ name: 'a', queries: { x: { args: { by: 'number' }, handler() {} } } }, 'the argument by needs a schema'],
  ])('throws a descriptive error for an invalid definition that bypassed type checking (%#)', (outline, mistake) => {
    expect(() => defineContract(outline as never)).toThrow(mistake)
  })

  it('refuses an async method, and a name shared by a method and a query', () => {
    // @ts-expect-error: a method must not return a promise
    const withAsync = () => defineContract({ name: 'a', methods: { wait: { handler: async () => 1 } } })
    expect(withAsync).toThrow('the method wait of a is async')
    const calls = { same: { handler: () => 1 } }
    expect(() => defineContract({ name: 'a', methods: calls, queries: calls })).toThrow('a method and a query')
  })
})

it("a cell's type is widened from its initial value", () => {
  expectTypeOf(cell('count', 0)).toEqualTypeOf<Cell<number>>()
  expectTypeOf(cell('open', false)).toEqualTypeOf<Cell<boolean>>()
  expectTypeOf(cell('state', 'new' as 'new' | 'old')).toEqualTypeOf<Cell<'new' | 'old'>>()
  const annotated: Cell<'new' | 'old'> = cell('state', 'new')
  const list: Cell<string[]> = cell('names', [])
  const generic = <T extends Json>(initial: T): Cell<T> => cell('any', initial)
  // @ts-expect-error: a date is not JSON
  cell('day', new Date())
  expect([annotated, list, generic(1)].map((it) => it.get(new Map()))).toEqual(['new', [], 1])
})

describe('a contract added by vote', () => {
  const supply = cell('supply', 0)
  const tokens = defineContract({
    name: 'tokens',
    byVotes: true,
    genesis: ({ organizations }) => [{ key: supply.key, value: 250 * organizations.length }],
    methods: {
      burn: {
        handler(ctx) {
          supply.set(ctx.state, supply.get(ctx.state) - 1)
          return supply.get(ctx.state)
        },
      },
    },
  })
  const { genesisWhenAdded: _, ...asIn040 } = tokens

  /** Votes for a version, and returns the result of the first call that it executes. */
  function switchTo(network: TestNetwork, contract: Contract): Json {
    const { name, version } = contract
    const change = { kind: 'contract', contract: name, version, code: codeHashOf(contract, nativeSuite), from: 1 }
    const proposed = { title: 'Add', changes: [change], expiresMs: network.timeMs + 1e6 }
    const { proposal } = network.submit('nmi', 'governance', 'propose', proposed).result as { proposal: number }
    for (const voter of ['nmi', 'maker', 'utility'])
      network.submit(voter, 'governance', 'vote', { proposal, approve: true })
    const note = { category: 'note', subject: 'scale-1', payload: 'waiting' }
    for (let blocks = 0; blocks < DEFAULT_PARAMETERS.window; blocks++) network.submit('nmi', 'logbook', 'record', note)
    return network.submit('nmi', 'tokens', 'burn', {}).result
  }

  it('gets its initial state only once, when it first becomes active', () => {
    const next = { ...tokens, version: '1.1.0' }
    expect(new TestNetwork([tokens]).submit('nmi', 'tokens', 'burn', {}).result).toBe(999)
    const network = new TestNetwork([tokens, next], { versions: { tokens: null } })
    expect(() => network.submit('nmi', 'tokens', 'burn', {})).toThrow('unknown contract')
    expect(switchTo(network, tokens)).toBe(999)
    expect(network.submit('nmi', 'tokens', 'burn', {}).result).toBe(998)
    expect(switchTo(network, next)).toBe(997)
  })

  it('starts empty and has a different code hash if it is defined without genesisWhenAdded', () => {
    expect(switchTo(new TestNetwork([asIn040], { versions: { tokens: null } }), asIn040)).toBe(-1)
    expect(codeHashOf(asIn040, nativeSuite)).not.toBe(codeHashOf(tokens, nativeSuite))
  })

  it('is refused at startup if its initial state could not be stored', () => {
    const broken = { ...tokens, genesis: () => [{ key: 'supply', value: 0.5 }] }
    expect(() => new TestNetwork([broken], { versions: { tokens: null } })).toThrow('not an integer')
  })
})
