import { beforeAll, describe, expect, it } from 'vitest'
import { REPLACEMENTS } from '../../../../src/apps/code/builtins.ts'
import { TestNetwork, table } from '../../../../src/contracts/index.ts'
import { built } from '../../../support/built-code.ts'

/** What a built source computes in the sandbox. slow/builtins.test.ts compares all built-ins with Node's. */

const contractOf = (expressions: readonly string[], before = ''): string => `${before}
  const cases = [${expressions.map((it) => `(ctx) => ${it}`).join(',\n')}]
  export default defineContract({ name: 'probe', methods: { call: { args: { n: Count }, cost: 100, handler: (ctx, { n }) => cases[n](ctx) } } })`

async function callerOf(expressions: readonly string[], before = '') {
  const network = new TestNetwork([await built(contractOf(expressions, before))])
  return (expression: string) => network.submit('maker', 'probe', 'call', { n: expressions.indexOf(expression) })
}

/** One for each replacement. Each is built alone, so none may rely on another. */
const ALONE: Readonly<Record<string, readonly [string, unknown]>> = {
  console: ['console.table([]) ?? 1', 1],
  'text-encoder': ["[...new TextEncoder().encode('°')]", [0xc2, 0xb0]],
  'text-decoder': ['new TextDecoder().decode(Uint8Array.of(1, 79, 75, 255).buffer.slice(1))', 'OK\ufffd'],
  'structured-clone': ['structuredClone(new Map([[1, Float64Array.of(2, 3)]])).get(1).length', 2],
  date: ["new Date('1/2/1970, 12:00:01 AM').getTime()", 86_401_000],
  'locale-strings': ['(() => { try { (1234).toLocaleString() } catch (error) { return error.name } })()', 'RangeError'],
  'locale-text': ["'a'.localeCompare('B')", -1],
  sort: ["['a1', 'b1', 'c0'].sort((a, b) => (a[1] > b[1] ? 1 : -1)).join()", 'c0,b1,a1'],
  'regexp-statics': [
    '(() => { try { return RegExp.$1.length } catch (error) { return error.message } })()',
    expect.stringContaining('exec'),
  ],
  'regexp-escape': ["RegExp.escape('.²')", '\\.²'],
  'weak-ref': ['new WeakRef({ x: 1 }).deref().x', 1],
  'regexp-literal': ["/(\\d+) \\°C/.exec('31 °C')[1]", '31'],
  comparisons: ['-5n < Number.MIN_SAFE_INTEGER', false],
}

describe('a replacement of a built-in', () => {
  it.each(REPLACEMENTS.map(({ module }) => module))('works without any other replacement: %s', async (module) => {
    const [expression, result] = ALONE[module]
    expect((await callerOf([expression]))(expression)).toMatchObject({ detail: '', result })
  })

  it('is not bundled for a source that does not need it', async () => {
    expect((await built(contractOf(['1 + 1']))).match(/^(var etalon = )?\(function\(\) \{$/gm)).toHaveLength(1)
  })
})

describe('a literal or an operator in sandboxed code', () => {
  const SAME = [
    "['31 °C', '31 \\\\u00b0C'].map((text) => /\\°C/.test(text))",
    "[/[\\°-\\µ]/.test('²'), /\\\\°/.test('\\\\°'), /😀+/u.exec('😀😀')[0]]",
    '[/°C/gi.source, String(/\\°/y)]',
    "[1, 2].map(() => /°/g.test('°'))",
    "/(?<größe>\\d)/.exec('7').groups.größe",
    // biome-ignore lint/suspicious/noTemplateCurlyInString: this is source text
    "['😀\\°', `\\°${[].length}\\\\°\\😀`, `a\\\u2028${[].length}`]",
    '[-1234.5, -0.5, -(2 ** 60), -Infinity].flatMap((x) => [x < -1n, x <= -1n, -1n > x, -1n >= x, x < -1n < x + 1])',
    "[Table.name, table('t').constructor.name]",
  ]
  // The library has a class of this name too, so the bundler must rename one of them.
  const before = 'class Table {}'
  let call: Awaited<ReturnType<typeof callerOf>>
  beforeAll(async () => {
    call = await callerOf(SAME, before)
  })

  it.each(SAME)('behaves as in Node: %s', (expression) => {
    const result = new Function('table', `${before}; return ${expression}`)(table)
    expect(call(expression)).toMatchObject({ detail: '', result })
  })
})

describe('a value that leaves the sandbox', () => {
  const REFUSED = [
    ['{ models: new Set([1]) }', 'an instance of Set cannot be stored, in the field models'],
    ['[{ a: new Map() }]', 'an instance of Map cannot be stored, in the field 0.a'],
    ['Uint8Array.of(1)', 'an instance of Uint8Array'],
    ['new ArrayBuffer(1)', 'an instance of ArrayBuffer'],
    ['{ error: new (class Odd extends Error {})() }', 'an instance of Odd'],
    ['[Promise.resolve(1)]', 'an instance of Promise'],
    ['new (class Sealed { #gram = 1; gram() { return this.#gram } })()', 'an instance of Sealed'],
    ['new (class Net { get gram() { return 1 } })()', 'an instance of Net'],
    ['Object.create({ inherited: 1 })', 'cannot be stored'],
    ['[1, undefined]', 'the type undefined cannot be stored, in the field 1'],
    ['new Array(2)', 'the type undefined'],
    ['{ f() {} }', 'the type function'],
    ['{ big: 1n }', 'the type bigint'],
    ['{ x: 1 / 0 }', 'Infinity cannot be stored'],
    ['((it) => (it.self = it))({})', 'circular'],
  ]
  const KEPT: readonly (readonly [string, unknown])[] = [
    ['{ a: 1, note: undefined }', { a: 1 }],
    ['{ at: new Date(0) }', { at: '1970-01-01T00:00:00.000Z' }],
    ['new (class Weight { gram = 1; twice() {} })()', { gram: 1 }],
    ["'ab'.match(/b/)", ['b']],
  ]
  const ways = (value: string): string[] => [
    `(${value})`,
    `(ctx.state.set('k', ${value}), ctx.state.get('k'))`,
    `ctx.emit('probe/seen', ${value})`,
    `ctx.run((_, input) => input, ${value})`,
  ]
  let call: Awaited<ReturnType<typeof callerOf>>
  beforeAll(async () => {
    call = await callerOf([...REFUSED, ...KEPT].flatMap(([value]) => ways(value)))
  })

  it.each(REFUSED)('is refused if converting it to JSON would lose information: %s', (value, detail) => {
    for (const way of ways(value))
      expect(call(way)).toMatchObject({ code: 'runtime/contract-fault', detail: expect.stringContaining(detail) })
  })

  it.each(KEPT)('is stored as JSON if the conversion loses no information: %s', (value, stored) => {
    const [returned, read, emitted, passed] = ways(value).map(call)
    expect([returned.result, read.result, emitted.events[0].data, passed.result]).toEqual(Array(4).fill(stored))
  })
})
