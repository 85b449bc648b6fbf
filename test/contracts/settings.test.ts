import { describe, expect, it } from 'vitest'
import { AssertionFailed } from '../../src/base/assert.ts'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { CODE_HASHES } from '../../src/contracts/code-hashes.ts'
import { canonicalBytes } from '../../src/contracts/engine/canonical.ts'
import {
  BUILT_IN_CONTRACTS,
  type Contract,
  codeHashOf,
  createRuntime,
  defineMethod,
  defineQuery,
  type Json,
  object,
  Type,
} from '../../src/contracts/index.ts'
import { Chain, genesisOf } from './support.ts'

const NOTHING = object({})
const settings = {
  schema: object({ limit: Type.Integer({ minimum: 0, maximum: 9 }) }),
  defaults: { limit: 3 },
}

const dial = {
  name: 'dial',
  version: '1.0.0',
  summary: 'Returns its settings.',
  reads: [],
  events: {},
  refusals: {},
  methods: {
    say: defineMethod({
      summary: 'Returns them.',
      args: NOTHING,
      roles: 'any',
      events: [],
      refusals: [],
      handler: (ctx) => ({ ...ctx.settings<{ limit: number }>(), ...ctx.producer() }),
    }),
    bend: defineMethod({
      summary: 'Tries to change them.',
      args: NOTHING,
      roles: 'any',
      events: [],
      refusals: [],
      handler: (ctx) => {
        ctx.settings<{ limit: number }>().limit = 9
        return null
      },
    }),
  },
  queries: {
    ask: defineQuery({
      summary: 'Returns them.',
      args: NOTHING,
      refusals: [],
      handler: (ctx) => ({ ...ctx.settings<{ limit: number }>(), ...ctx.producer() }),
    }),
  },
  settings,
} satisfies Contract

const chainOf = (contract: Contract = dial) => new Chain([...BUILT_IN_CONTRACTS, contract])
const set = (chain: Chain, values: Json) =>
  chain.state.apply([
    {
      key: 'governance/parameters/dial',
      value: canonicalBytes({ values, proposal: 0, set: { height: 1, timeMs: 1 } }),
    },
  ])

describe("a contract's settings", () => {
  it('keep their defaults until a vote changes them, and are the same in methods and queries', async () => {
    const chain = chainOf()
    const { value } = chain.send('dial.say', { from: 'grid', client: 'c' })
    expect(value).toMatchObject({ limit: 3 })
    expect(await chain.ask('dial.ask')).toEqual({ ok: true, value })
    set(chain, { limit: 7 })
    const changed = chain.send('dial.say', { from: 'grid', client: 'c' }).value
    expect(changed).toMatchObject({ limit: 7, code: value.code })
    expect(changed.parameters).not.toBe(value.parameters)
    expect(await chain.ask('dial.ask')).toEqual({ ok: true, value: changed })
  })

  it('have the same hash for the same values, and cannot be changed by a handler', () => {
    const chain = chainOf()
    const before = chain.send('dial.say', { from: 'grid', client: 'c' }).value
    set(chain, { limit: 3 })
    expect(chain.send('dial.say', { from: 'grid', client: 'c' }).value).toEqual(before)
    expect(chain.send('dial.bend', { from: 'grid', client: 'c' }).code).toBe('runtime/contract-fault')
    expect(chain.send('dial.say', { from: 'grid', client: 'c' }).value).toEqual(before)
  })

  it('have defaults that are part of the contract set hash', () => {
    const hash = (contract: Contract) =>
      createRuntime({ contracts: [contract], suite: nativeSuite, genesis: genesisOf() }).contractSetHash
    expect(hash({ ...dial, settings: { ...settings, defaults: { limit: 4 } } })).not.toBe(hash(dial))
  })

  it.each<[string, Contract['settings']]>([
    ['invalid defaults', { ...settings, defaults: { limit: 10 } }],
    ['an open schema', { schema: { type: 'object', properties: {} }, defaults: { limit: 1 } }],
  ])('are rejected at startup if they have %s', (_, wrong) => {
    expect(() => chainOf({ ...dial, ...(wrong === undefined ? {} : { settings: wrong }) })).toThrow(AssertionFailed)
  })
})

describe("a contract's code hash", () => {
  it('is distinct for every version of every built-in contract', () => {
    const names = BUILT_IN_CONTRACTS.map(({ name, version }) => `${name}@${version}`)
    const later = [
      'fuel@1.1.0',
      'fuel@1.2.0',
      'fuel@1.3.0',
      'fuel@1.4.0',
      'governance@2.3.0',
      'governance@2.4.0',
      'governance@2.5.0',
      'identity@2.1.0',
      'measuring@1.1.0',
      'measuring@1.2.0',
      'measuring@1.3.0',
      'measuring@1.4.0',
      'measuring@1.5.0',
      'pki@2.1.0',
      'pki@2.2.0',
      'pki@2.3.0',
      'pki@2.4.0',
      'pki@2.5.0',
    ]
    expect([...Object.keys(CODE_HASHES), ...later]).toEqual(names)
    expect(new Set(BUILT_IN_CONTRACTS.map((it) => codeHashOf(it, nativeSuite))).size).toBe(names.length)
  })

  it('depends on the version, but not on the summary, if the contract is not built in', () => {
    const code = (contract: Contract) => chainOf(contract).send('dial.say', { from: 'grid', client: 'c' }).value.code
    expect(code({ ...dial, version: '1.0.1' })).not.toBe(code(dial))
    expect(code({ ...dial, summary: 'Other words.' })).toBe(code(dial))
    expect(codeHashOf(dial, nativeSuite)).toBe(code(dial))
  })
})
