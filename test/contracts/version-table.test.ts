import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { Count, Name } from '../../src/contracts/engine/argument-types.ts'
import { defineMethod, defineQuery } from '../../src/contracts/engine/contract.ts'
import { object, Type } from '../../src/contracts/engine/type.ts'
import { either, versionsOf, when } from '../../src/contracts/engine/version-table.ts'
import { BUILT_IN_CONTRACTS } from '../../src/contracts/index.ts'

const TABLE = [
  { version: '1.0.0' },
  { version: '1.1.0', rules: { isStrict: true }, arguments: { weigh: ['grams'] } },
  { version: '1.10.0', rules: { isNew: true }, methods: ['tare'], queries: ['total'], arguments: { weigh: ['by'] } },
] as const

const plain = { args: object({}), roles: 'any', events: [], refusals: [], handler: () => null } as const

const scale = (rules) => ({
  name: 'scale',
  summary: 'today',
  reads: [],
  events: { 'scale/weighed': 'today', 'scale/tared': 'today' },
  refusals: { 'scale/heavy': { title: 'today', remedy: '' } },
  methods: {
    weigh: defineMethod({
      ...plain,
      summary: 'today',
      args: object({ id: Name, grams: Count, by: Type.Optional(Name) }),
      events: ['scale/weighed'],
      refusals: when(rules.isStrict, 'scale/heavy'),
      handler: () => rules,
    }),
    tare: defineMethod({ ...plain, summary: 'today', events: ['scale/tared'] }),
    stop: either(rules.isNew, { ...plain, summary: 'new' }, { ...plain, summary: 'retired' }),
  },
  queries: { total: defineQuery({ ...plain, summary: 'today' }) },
})

describe('the versions of a table', () => {
  const versions = versionsOf(TABLE, scale)

  it('each follow the previous row, and have the rules up to their own', () => {
    expect(versions.map(({ follows }) => follows)).toEqual([undefined, '1.0.0', '1.1.0'])
    expect(versions.map(({ methods }) => methods.weigh.handler())).toEqual([
      { isStrict: false, isNew: false },
      { isStrict: true, isNew: false },
      { isStrict: true, isNew: true },
    ])
    expect(versions.map(({ methods }) => methods.stop.summary)).toEqual(['retired', 'retired', 'new'])
  })

  it('lack the methods, queries and arguments of later rows', () => {
    expect(versions.map((it) => Object.keys({ ...it.methods, ...it.queries }).join())).toEqual([
      'weigh,stop',
      'weigh,stop',
      'weigh,tare,stop,total',
    ])
    expect(versions.map(({ methods }) => methods.weigh.args)).toEqual([
      object({ id: Name }),
      object({ id: Name, grams: Count }),
      object({ id: Name, grams: Count, by: Type.Optional(Name) }),
    ])
  })

  it('describe only the events and refusals that they use', () => {
    expect(versions.map((it) => Object.keys({ ...it.events, ...it.refusals }).join())).toEqual([
      'scale/weighed',
      'scale/weighed,scale/heavy',
      'scale/weighed,scale/tared,scale/heavy',
    ])
  })

  it('each show their own wording', () => {
    const worded = versionsOf(TABLE, scale, [
      { until: '1.0.0', summary: 'first', summaries: { weigh: 'first' } },
      { until: '1.1.0', summaries: { weigh: 'second' }, events: { 'scale/weighed': 'second' } },
    ])
    expect(worded.map((it) => [it.summary, it.methods.weigh.summary, it.events['scale/weighed']])).toEqual([
      ['first', 'first', 'second'],
      ['today', 'second', 'second'],
      ['today', 'today', 'today'],
    ])
  })

  it('cannot be out of order, or add a method that the contract lacks', () => {
    expect(() => versionsOf([{ version: '1.10.0' }, { version: '1.9.0' }], scale)).toThrow('1.9.0 cannot follow 1.10.0')
    expect(() => versionsOf([TABLE[0], { version: '2.0.0', methods: ['tara'] }], scale)).toThrow('adds tara')
  })
})

describe.each([...new Set(BUILT_IN_CONTRACTS.map(({ name }) => name))])('the folder of %s', (name) => {
  const folder = join('src/contracts', name)
  const paths = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const textOf = (path: string): string => readFileSync(path, 'utf8')

  it('names nothing for a version', () => {
    expect(paths.filter((path) => /\bv?\d+[-.]\d/.test(path))).toEqual([])
  })

  it('has a model that reaches no handler', () => {
    const reached = new Set([join(folder, 'model.ts')])
    for (const file of reached)
      for (const [, path = ''] of textOf(file).matchAll(/from '(\.[^']+\.ts)'/g)) reached.add(join(dirname(file), path))
    const own = [...reached].filter((file) => file.startsWith(`${folder}/`))
    expect(own.length).toBeGreaterThan(1)
    expect(own.filter((file) => /\bdefine(Method|Query)\(/.test(textOf(file)))).toEqual([])
  })

  const table = join(folder, 'versions.ts')
  if (!existsSync(table)) return
  it('asks for every rule of its table', () => {
    const others = paths.filter((path) => path.endsWith('.ts') && path !== 'versions.ts')
    const code = others.map((path) => textOf(join(folder, path))).join('\n')
    const rules = [...textOf(table).matchAll(/(\w+): true/g)].map(([, rule]) => rule)
    expect(rules.length).toBeGreaterThan(0)
    expect(rules.filter((rule) => !new RegExp(`rules\\.${rule}\\b|'${rule}'`).test(code))).toEqual([])
  })
})
