import TypeBox from 'typebox'
import { Compile } from 'typebox/compile'
import { describe, expect, it } from 'vitest'
import { nativeSuite } from '../../src/base/crypto/native.ts'
import { Random } from '../../src/base/random.ts'
import { keywordProblem } from '../../src/contracts/engine/keywords.ts'
import { declarationHash } from '../../src/contracts/engine/registry.ts'
import { assertBounded, explain } from '../../src/contracts/engine/schema.ts'
import { defineContract, Name, object, refine, Type } from '../../src/contracts/index.ts'
import { checkOf } from '../../src/contracts/sandbox/guest/fits.ts'
import { TestNetwork } from '../../src/contracts/test-network.ts'
import { handWritten } from '../support/built-code.ts'
import { shortOrLong } from '../support/search.ts'

/** One schema has one meaning in the source, the contract's hash and the sandbox. */

const Cents = { minimum: 0, maximum: 1_000 }
const Odd = Type.Integer({ ...Cents, multipleOf: 100 })
const handler = () => null
const load = (outline) => new TestNetwork([defineContract({ name: 'lots', ...outline })])

describe('a trusted module', () => {
  it.each([
    ['method pay.cents: the keyword multipleOf', { methods: { pay: { args: { cents: Odd }, handler } } }],
    [
      'query sum.list[].cents: the keyword multipleOf',
      {
        queries: {
          sum: { args: { list: Type.Array(object({ cents: Type.Union([Name, Odd]) }), { maxItems: 2 }) }, handler },
        },
      },
    ],
    ['method pay: the keyword title', { methods: { pay: { args: { ...object({}), title: 'Pay' }, handler } } }],
    [
      'method pay.cents: the keyword ~refine',
      { methods: { pay: { args: { cents: TypeBox.Refine(TypeBox.Integer(Cents), () => true) }, handler } } },
    ],
    [
      'settings.cents: the keyword multipleOf',
      { settings: { schema: object({ cents: Odd }), defaults: { cents: 0 } } },
    ],
    [
      'settings.id: only the arguments',
      { settings: { schema: object({ id: refine(Name, () => true) }), defaults: { id: 'a' } } },
    ],
  ])('is refused for its %s', (message, outline) => {
    expect(() => load(outline)).toThrow(`lots ${message}`)
  })

  it('may have descriptions, and arguments that are named like keywords', () => {
    const args = { format: { ...Name, description: 'a format' }, default: Type.Optional(Name) }
    const network = load({ methods: { pay: { args, handler } } })
    expect(network.submit('maker', 'lots', 'pay', { format: 'a' }).status).toBe('done')
  })

  it('refuses a value whose refinement throws', () => {
    const network = load({ methods: { pay: { args: { id: refine(Name, (it) => JSON.parse(it) > 0) }, handler } } })
    expect(network.submit('maker', 'lots', 'pay', { id: '1' }).status).toBe('done')
    expect(() => network.submit('maker', 'lots', 'pay', { id: 'a' })).toThrow('do not match the schema')
  })
})

it('an existing code file with another keyword still deploys, and ignores it', () => {
  const call = {
    name: 'call',
    summary: '',
    args: object({ cents: Odd }),
    refusals: [],
    signed: false,
    cost: 10,
    events: [],
  }
  const network = new TestNetwork([handWritten(`return '["done",1]'`, { methods: [call] })])
  expect(network.submit('maker', 'probe', 'call', { cents: 101 }).status).toBe('done')
})

describe('refine, in place of a keyword that release 0.10.0 enforced,', () => {
  const argsWith = (Euros, Meters) => ({ amount: Type.Optional(Type.Union([Euros, Type.Literal(1)])), meters: Meters })
  const before = argsWith(Odd, Type.Array(Type.Union([Name, Odd]), { maxItems: 3, uniqueItems: true }))
  const Euros = refine(Type.Integer(Cents), (it) => it % 100 === 0)
  const after = argsWith(
    Euros,
    refine(Type.Array(Type.Union([Name, Euros]), { maxItems: 3 }), (it) => new Set(it).size === it.length),
  )
  const [old, upgraded] = [before, after].map((args) =>
    defineContract({ name: 'lots', methods: { pay: { args, handler } } }),
  )

  it('keeps the hash', () => {
    expect(declarationHash(upgraded, nativeSuite)).toBe(declarationHash(old, nativeSuite))
  })

  it('keeps every verdict, and the detail of every refusal', () => {
    const network = new TestNetwork([upgraded])
    const schema = old.methods.pay.args
    const fits = Compile(schema)
    const lists = [[], ['a', 'b'], ['a', 'a'], ['a', 100], [101], ['a', 'a', 'A'], ['a', 'b', 'c', 'd'], 'a']
    const calls = lists.flatMap((meters) => [
      { meters },
      ...[1, 100, 101, 1_100, 'a'].map((amount) => ({ amount, meters })),
    ])
    const outcomes = calls.map((args) => {
      try {
        return network.submit('maker', 'lots', 'pay', args).status
      } catch ({ code, message }) {
        return `${code} ${message}`
      }
    })
    const refusal = (args) =>
      `runtime/invalid-arguments ${explain(schema, args) ?? 'the arguments do not match the schema'}`
    expect(outcomes).toEqual(calls.map((args) => (fits.Check(args) ? 'done' : refusal(args))))
    expect(outcomes.filter((it) => it === 'done')).toHaveLength(9)
  })
})

const TEXTS = ['', 'a', 'ab', 'a\n', 'A1', 'é', 'e\u0301', '😀', '😀😀', '👨‍👩‍👧', '🇧🇷', '\u0663']
const NAMES = ['a', 'b', 'a.b', 'a-b', 'a|b', '$', '', '0', 'length', 'a\n', "'", '\\']
const LEAVES = [...TEXTS, -1, -0, 0, 1, 2, 3, true, false, null, [], {}]

/** Draws a schema from the hashed keywords, which are sometimes out of place. */
function drawSchema(random, depth) {
  const some = (draw) => Array.from({ length: random.below(4) }, draw)
  const nested = () => drawSchema(random, depth - 1)
  const maybe = (rules) => (random.chance(0.5) ? rules : {})
  const pattern = random.pick(['^a', 'a$', '^.$', '^\\p{L}*$', '\\d', '^[^a]{2}$', '/', ''])
  const kinds = [
    () => Type.Boolean(),
    () => Type.Literal(random.pick(['', 'a', 0, 1, false])),
    () => Type.Integer({ minimum: random.below(3) - 1, maximum: random.below(3) }),
    () => Type.String({ maxLength: random.below(4), ...maybe({ minLength: random.below(3) }), ...maybe({ pattern }) }),
    () => Type.Union(some(nested)),
    () => Type.Array(nested(), { maxItems: random.below(3), ...maybe({ minItems: random.below(2) }) }),
    () =>
      object(
        Object.fromEntries(some(() => [random.pick(NAMES), random.chance(0.5) ? nested() : Type.Optional(nested())])),
      ),
  ]
  const strays = [
    { minimum: 1 },
    { maxLength: 1 },
    { minItems: 1 },
    { type: 'string' },
    { const: 1 },
    { required: ['b'] },
  ]
  const schema = kinds[random.below(depth === 0 ? 4 : kinds.length)]()
  return random.chance(0.15) ? { ...schema, ...random.pick(strays) } : schema
}

/** Draws a value that is close to matching. */
function drawValue(random, schema) {
  if (random.chance(0.1)) return random.pick(LEAVES)
  if (schema.anyOf?.length > 0) return drawValue(random, random.pick(schema.anyOf))
  if (schema.items) return Array.from({ length: random.below(3) }, () => drawValue(random, schema.items))
  if (schema.type === 'string') return schema.const ?? random.pick(TEXTS)
  if (schema.properties === undefined) return schema.const ?? random.pick([-1, 0, 1, 2, true])
  const members = Object.entries(schema.properties).filter(() => random.chance(0.8))
  if (random.chance(0.2)) members.push([random.pick([...NAMES, 'axb']), {}])
  return Object.fromEntries(members.map(([name, it]) => [name, drawValue(random, it)]))
}

function isBuildable(schema) {
  try {
    assertBounded(schema, '')
  } catch {
    return false
  }
  return keywordProblem(schema, '', 'sandbox') === undefined
}

it('TypeBox, the sandbox and the messages agree on every schema that a build accepts', () => {
  const random = new Random(1)
  const counts = { true: 0, false: 0 }
  const disagreements = []
  for (let i = 0; i < shortOrLong(3_000, 100_000); i++) {
    const schema = drawSchema(random, 3)
    if (!isBuildable(schema)) continue
    const [typeBox, sandbox] = [Compile(schema), checkOf(schema)]
    for (let j = 0; j < 20; j++) {
      const value = drawValue(random, schema)
      const fits = typeBox.Check(value)
      counts[fits] += 1
      if (sandbox(value) !== fits || (explain(schema, value) === undefined) !== fits)
        disagreements.push(JSON.stringify({ schema, value, fits }))
    }
  }
  expect(disagreements.sort((a, b) => a.length - b.length).slice(0, 5)).toEqual([])
  expect(Math.min(counts.true, counts.false)).toBeGreaterThan(10_000)
})
