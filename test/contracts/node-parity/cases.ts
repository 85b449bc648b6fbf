/** Generates calls of built-in functions. Every value is source text, so each case gets fresh objects. */

/** A function and its arguments, as source text. */
export type Case = readonly string[]

export interface Member {
  readonly owner: string
  /** Source text of the property key. */
  readonly key: string
  readonly isFunction: boolean
}

const texts = (...values: string[]): string[] => values.map((value) => JSON.stringify(value))
const words = (list: string): string[] => list.trim().split(/\s+/)

const INDICES = words('0 1 2 3 5 8 10 16 36 100 -1 -2 -0 1.5 -2.5 NaN Infinity -Infinity')
const NUMBERS = [
  ...INDICES,
  ...words(`0.1 0.5 -0.5 2.5 1.005 1.45 8.345 0.49999999999999994 1e-7 123456.789 -1234.5678 1/3 Math.PI 1e21 1e300 5e-324
    2**31 2**32+5 2**53 -(2**31)-1 4503599627370495.5 255.5 65504.1 1.7976931348623157e308 0.000001234 999.9995`),
]
const BIGINTS = words('0n 1n -1n 255n 2n**63n -(2n**64n)-1n 10n**30n 1234567n')
const TEXTS = texts(
  ...[
    '',
    ' ',
    'a',
    'A',
    'b',
    'B',
    'ab',
    'aB',
    'a b',
    'a-b',
    'a_b',
    'a10',
    'a9',
    'Ab,cd,,e',
    'ä',
    'a\u0308',
    'Straße',
    'ǆ',
  ],
  ...[
    'İI ıi',
    'ΟΔΟΣ Σ',
    'ﬁ²Ω',
    '31 °C',
    '😀x',
    '\ud83d',
    'x\udc00',
    '\ufeff\u00a0 x\u2028\t\n',
    '\u180e1',
    '\0',
    '$&-$1-$<n>-$`$$',
  ],
  ...[
    '12',
    ' 12.50e1px',
    '-0',
    '0x1F',
    '0b11',
    '1_000',
    '.5',
    '1e1000',
    '-Infinity',
    '9007199254740993',
    '1'.repeat(40),
    '+0x1',
  ],
  ...[
    '%E2%82%AC%2f',
    '%u20ac%zz',
    'a+b&c=/?#',
    'NFD',
    'NFKC',
    'tr',
    'lt',
    'de-DE',
    'en-US',
    'length',
    '__proto__',
    'x',
  ],
)
const PATTERNS = [
  ...String.raw`/a/ /a/g /(?:)/g /,/y /(a)|(b)/gi /(?<n>\d+)/dg /\b\w/g /\s+/ /./gsu /./g /^.$/m /\p{Lu}/gu /[^\W_]/iu
    /(?<=a)b/ /(a*)*/ /(?:(a)|b)+/ /ß|ſ|σ/gi /[\p{L}--[a-z]]/gv /\ud83d/u /(?=(a))\1/ /\//`.split(/\s+/),
  'Object.assign(/./y, { lastIndex: 2 })',
]
const PATTERN_TEXTS = texts(
  'a+',
  '[/]\n',
  '\\p{L}',
  '(',
  'a{,2}',
  '\\8\\c',
  '[\\d-x]',
  '(?<n>.)\\k<n>',
  'g',
  'gi',
  'u',
  'v',
)
const ARRAYS = [
  '[]',
  '[3, 1, 2]',
  '[10, 9, 1, -0, 0, 1000.5]',
  '[1, , undefined, NaN, null]',
  "['b', 'a', 'B', 'ä', '']",
  '[[1, [2]], [3, 4], []]',
  "[['a', 1], ['b', 2], ['a', 3]]",
  'Array.from({ length: 9 }, (_, id) => ({ id, x: id % 3 }))',
  'Array.from({ length: 70 }, (_, id) => ({ id, x: (id * 7) % 5 }))',
]
const CALLBACKS = [
  '(x) => x',
  '(x, i) => i % 2',
  '(x) => x > 1',
  '(x) => [x, x]',
  '(a, b) => a + b',
  '(a, b) => a - b',
  '(a, b) => a > b',
  '(a, b) => (a > b ? 1 : -1)',
  '(a, b) => a.x - b.x',
  '(a, b) => (a.x < b.x ? -1 : 1)',
  '(a, b) => (a.x > b.x ? 1 : -1)',
  '(key, value) => (typeof value === "number" ? value * 2 : value)',
  'function () { return typeof this }',
]
const OBJECTS = [
  '{}',
  '{ b: 1, a: [2], 1: 3, 0: undefined }',
  '{ length: 2, 0: "x" }',
  '{ value: 1, enumerable: true }',
  '{ x: { value: 1 } }',
  '{ cause: 1, maxByteLength: 16 }',
  '{ get x() { return 1 }, f() {} }',
  '{ valueOf: () => 2, toJSON: () => 3 }',
  '{ raw: ["a", "b"] }',
  'Object.freeze({ x: 1 })',
  'Object.create(null)',
  'new (class Reading { x = 1; get y() { return 2 } })()',
  '((it) => (it.self = it))({ x: 1 })',
]
const TYPED_ARRAYS = [
  'new Uint8Array(0)',
  'Uint8Array.of(79, 75, 59, 0xc2, 0xb0, 67)',
  'Uint8Array.of(0xef, 0xbb, 0xbf, 0x41, 0xe2, 0x82)',
  'Uint8Array.of(0x80, 0xc0, 0xaf, 0xed, 0xa0, 0x80, 0xf0, 0x9f, 0x98, 0x41, 0xf4, 0x90)',
  'Uint8ClampedArray.of(1.5, 2.5, 300)',
  'Int16Array.of(3000, -1, 20, 4).subarray(1)',
  'Float32Array.of(0.1, -0, 0, 2)',
  'Float64Array.of(1234.5, NaN, -1, 0.25)',
  'BigInt64Array.of(2n, -1n)',
]
const BUFFERS = ['Uint8Array.of(84, 65, 77, 1, 2, 3, 4, 5).buffer', 'new ArrayBuffer(4, { maxByteLength: 16 })']
const VIEWS = ['new DataView(Uint8Array.from({ length: 20 }, (_, i) => i * 13).buffer, 2)']
const DATES = ['0', '1782863999999', '951782400000', '-1', '-62198755200000', '8.64e15', 'NaN'].map(
  (ms) => `new Date(${ms})`,
)
const DATE_TEXTS = texts(
  ...[
    '2026-07-01',
    '2026-02-30',
    '2026-13-01',
    '2026-07',
    '2026',
    '2026-07-01T24:00',
    '2026-07-01T10:20:30.1239+02:00',
  ],
  ...[
    '2026-07-01 10:20:30',
    '2026-7-1',
    '2026/07/01',
    '07/01/2026, 2:00:00 PM',
    '01.07.2026',
    '1 July 2026',
    'July 1, 26',
  ],
  ...['Wed, 01 Jul 2026 10:20:30 GMT', '2026-07-01T10:20:60Z', '20260701', '20260701T102030Z', 'meter 7', 'never', '1'],
)
const COLLECTIONS = ['new Map([[1, { x: 1 }], ["a", 2], [NaN, 3]])', 'new Set([1, "a", -0])', 'new Set([1, 2])']
const ERRORS = [
  'new Error("a")',
  'new RangeError("b", { cause: 1 })',
  'new (class Odd extends TypeError { x = 1 })("c")',
]
const ITERATORS = ['[3, 1, 2].values()', '(function* () { try { yield 1; yield 2 } catch { yield 3 } })()']
const PROMISES = ['Promise.resolve(1)', 'Promise.reject(2)', '[Promise.resolve(1), 2]', '[Promise.reject(1), 2]']
const OPTIONS = [
  '{ timeZone: "Europe/Berlin" }',
  '{ numeric: true }',
  '{ maximumFractionDigits: 1 }',
  '{ fatal: true }',
  '{ ignoreBOM: true }',
  '{ stream: true }',
  '{ transfer: [new ArrayBuffer(1)] }',
]
const JSON_TEXTS = texts(
  '{"b":1,"2":[1e2,-0],"b":3}',
  '"\\ud800\\u0041"',
  '01',
  '1.',
  '[1,]',
  '{"__proto__":1}',
  '\f1',
  '"\t"',
  '\t',
)
const ANYTHING = [
  ...words('undefined null true false Symbol.iterator Object(1) Object("ab")'),
  ...[INDICES, BIGINTS.slice(0, 4), TEXTS, PATTERNS.slice(0, 3), ARRAYS, OBJECTS, TYPED_ARRAYS, BUFFERS, VIEWS].flat(),
  ...[DATES.slice(0, 2), COLLECTIONS, ERRORS, OPTIONS].flat(),
]

interface Family {
  readonly receivers: readonly string[]
  /** Groups of typical arguments. */
  readonly typical: readonly (readonly string[])[]
}

const family = (receivers: readonly string[], ...typical: (readonly string[])[]): Family => ({ receivers, typical })
const DECODERS = ['', '"utf-8", { fatal: true }', '"UTF8", { ignoreBOM: true }', '"latin1"', '"utf-16le"']

/** The first pattern that matches the name of a global applies. */
const FAMILIES: readonly (readonly [RegExp, Family])[] = [
  [/^Math/, family([], NUMBERS)],
  [/^(Number|parse|isNaN|isFinite)/, family(NUMBERS, INDICES, NUMBERS, TEXTS)],
  [/^BigInt\b/, family(BIGINTS, INDICES, BIGINTS, TEXTS)],
  [/^Boolean/, family(['true', 'false'], ANYTHING)],
  [/^Symbol/, family(['Symbol("a")', 'Symbol()', 'Symbol.for("b")'], TEXTS)],
  [/^String|URI|escape$/, family(TEXTS, TEXTS, TEXTS, INDICES, PATTERNS)],
  [/^RegExp/, family(PATTERNS, TEXTS, PATTERN_TEXTS)],
  [/^Date/, family(DATES, INDICES, words('99 1970 2026 2**31 1e21'), DATE_TEXTS, DATES, OPTIONS)],
  [/^JSON/, family([], JSON_TEXTS, ANYTHING, CALLBACKS, INDICES)],
  [/^Array\b/, family(ARRAYS, CALLBACKS, INDICES, ARRAYS)],
  [/^ArrayBuffer/, family(BUFFERS, INDICES, OBJECTS)],
  [/^SharedArrayBuffer/, family(['new SharedArrayBuffer(4, { maxByteLength: 16 })'], INDICES)],
  [/\dArray|ClampedArray/, family(TYPED_ARRAYS, CALLBACKS, INDICES, TYPED_ARRAYS, BUFFERS, ARRAYS)],
  [/^DataView/, family(VIEWS, INDICES.slice(0, 7), INDICES.slice(0, 7), NUMBERS, BIGINTS, BUFFERS)],
  [/^Map/, family(COLLECTIONS.slice(0, 1), INDICES, CALLBACKS, ARRAYS)],
  [/^Set/, family(COLLECTIONS.slice(1), INDICES, CALLBACKS, COLLECTIONS)],
  [/^Weak(Map|Set)/, family(['new WeakMap([[Math, 1]])', 'new WeakSet([Math])'], ['Math'], OBJECTS)],
  [/^WeakRef/, family(['new WeakRef({ x: 1 })'], OBJECTS)],
  [/^FinalizationRegistry/, family(['new FinalizationRegistry(() => {})'], OBJECTS, CALLBACKS)],
  [/Error/, family(ERRORS, TEXTS, OBJECTS, ARRAYS)],
  [/^Promise/, family(PROMISES.slice(0, 2), PROMISES, CALLBACKS)],
  [/^Iterator|function\*/, family(ITERATORS, CALLBACKS, INDICES, ITERATORS)],
  [/^(Function|eval)/, family(CALLBACKS, ARRAYS, texts('1 + 1', 'return 1'))],
  [/^TextEncoder/, family(['new TextEncoder()'], TEXTS, TYPED_ARRAYS)],
  [
    /^TextDecoder/,
    family(
      DECODERS.map((it) => `new TextDecoder(${it})`),
      TYPED_ARRAYS,
      BUFFERS,
      VIEWS,
      OPTIONS,
    ),
  ],
  [/^(Object|Reflect|Proxy)/, family([...OBJECTS, ...ARRAYS], OBJECTS, OBJECTS, texts('x', 'a', 'length'), CALLBACKS)],
  [/^/, family([], ANYTHING)],
]

export type Pick = <T>(list: readonly T[]) => T

export function picker(seed: number): Pick {
  let state = seed
  return (list) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return list[Math.floor((state / 2 ** 32) * list.length)]
  }
}

/** Returns cases that read a member, or that call it with typical and with unusual arguments. */
export function casesOf({ owner, key, isFunction }: Member, count: number, pick: Pick): Case[] {
  const name = owner === 'globalThis' ? JSON.parse(key) : owner
  const { receivers, typical } = FAMILIES.find(([pattern]) => pattern.test(name))[1]
  const args = () =>
    Array.from({ length: pick([0, 1, 1, 1, 2, 2, 3]) }, () => pick(pick([...typical, ...typical, ANYTHING])))
  const generate = (make: () => Case) => Array.from({ length: count }, make)
  if (!owner.endsWith('.prototype')) {
    if (!isFunction) return [[`() => ((it) => (Object(it) === it ? typeof it : it))(${owner}[${key}])`]]
    const forms = owner === 'globalThis' && /^[A-Z]/.test(name) ? ['', 'new ', 'new '] : ['']
    return generate(() => [`(...args) => ${pick(forms)}${owner}[${key}](...args)`, ...args()])
  }
  if (isFunction)
    return generate(() => [`(it, ...args) => ${owner}[${key}].call(it, ...args)`, pick(receivers), ...args()])
  return receivers.map((receiver) => [`(it) => Reflect.get(${owner}, ${key}, it)`, receiver])
}

/** The build rewrites some operators, so these must be part of the source. */
export const OPERATORS = words('+ - * / % ** << >> >>> & | ^ < <= > >= == ===')

type Generator = (pick: Pick) => Case

const joined = (pick: Pick, parts: readonly string[], lengths: readonly number[]): string =>
  Array.from({ length: pick(lengths) }, () => pick(parts)).join('')

function dateText(pickAny: Pick): string {
  // Each list below begins with its valid entries.
  const pick = pickAny<Pick>([pickAny, (list) => pickAny(list.slice(0, Math.ceil(0.6 * list.length)))])
  const year = pick(['2026', '2024', '1969', '0001', '0099', '9999', '26', '+275760', '-000001', '-000000'])
  const month = pick(['01', '02', '7', '12', '13', '00'])
  const day = pick(['01', '9', '29', '30', '31', '32', '00'])
  const name = pick(['Jan', 'FEB', 'march', 'Sept', 'December', 'Mai', 'Junk'])
  const weekday = pick(['', '', 'Wed ', 'Sunday, ', 'Monster '])
  const date = pick([
    ...Array(3).fill(`${year}-${month}-${day}`),
    ...[year, `${year}-${month}`, `${year}/${month}/${day}`, `${month}/${day}/${year}`, `${day}.${month}.${year}`],
    ...[`${weekday}${day} ${name} ${year}`, `${weekday}${name} ${day}, ${year}`, `${weekday}${name} ${day} ${year}`],
  ])
  const seconds = pick(['', ':00', ':59', ':60', ':00.0', ':30.5', ':30.0129', ':30.123456789', ':00.0000000001'])
  const time = `${pick(['00', '0', '9', '12', '13', '23', '24', '25'])}:${pick(['00', '00', '59', '60'])}${seconds}`
  const zone = pick([
    '',
    '',
    'Z',
    'z',
    '+02:00',
    '-0530',
    '+00:30',
    '+02',
    '+24:00',
    ' +0200',
    ' UTC',
    ' GMT-0100',
    ' EST',
  ])
  const rest = `${pick(['T', 'T', ' ', ' ', ', '])}${time}${pick(['', '', '', ' PM', ' am'])}${zone}`
  return date + pick(['', ' UTC', rest, rest, rest, `${rest} (Central European Time)`])
}

function chunk(pick: Pick): string {
  const bytes = words(
    '65, 0xef,0xbb,0xbf, 0xc2, 0xb0, 0xe2,0x82, 0xac, 0xf0,0x9f, 0x98,0x80, 0xed, 0xa0, 0xe0, 0xf4, 0xff,',
  )
  return `Uint8Array.of(${joined(pick, bytes, [0, 1, 2, 3, 5])})`
}

const ASCII = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code))
const asciiText = (pick: Pick): string => JSON.stringify(joined(pick, pick([ASCII, [...'aAbB -1']]), [1, 1, 2, 3]))

/** Comparators that put the elements into one order, if ties are left aside. */
const COMPARATORS = [
  ...['a.x - b.x', 'a.x > b.x', '-(a.x < b.x)', 'b.x - a.x || a.id - b.id'],
  ...['>', '<', '>=', '<='].flatMap((it) => [`(a.x ${it} b.x ? 1 : -1)`, `(a.x ${it} b.x ? -1 : 1)`]),
]

function records(pick: Pick): string {
  const values = pick([words('1 2 3'), words('1 2 3 4 5 6 7 8 9 Infinity'), words('1 2 3 4 NaN')])
  const list = Array.from({ length: pick([2, 3, 5, 12, 40, 150]) }, () => pick(values))
  return `[${list}].map((x, id) => ({ x, id }))`
}

/** Cases for what a random call rarely reaches, by the member that they exercise. */
export const FOCUSED: Readonly<Record<string, Generator>> = {
  ...Object.fromEntries(
    OPERATORS.map((operator): [string, Generator] => {
      const operand = (pick: Pick) => pick(pick([NUMBERS, NUMBERS, BIGINTS.slice(0, 4), BIGINTS, ANYTHING]))
      // A large BigInt as an exponent or a shift takes minutes.
      const right = (pick: Pick) => operand(pick).replace(/\*\*|<<|>>/.test(operator) ? /.*\d{2}n.*/ : /$^/, '3n')
      return [operator, (pick) => [`operators['${operator}']`, operand(pick), right(pick)]]
    }),
  ),
  'new Date(text)': (pick) => ['(text) => [new Date(text), Date.parse(text)]', JSON.stringify(dateText(pick))],
  'a stream of bytes': (pick) => [
    '(it, a, b, c) => [it.decode(a, { stream: true }), it.decode(b, { stream: true }), it.decode(c), it.decode(a)]',
    `new TextDecoder(${pick(DECODERS.slice(0, 3))})`,
    ...[chunk(pick), chunk(pick), chunk(pick)],
  ],
  'the order of texts': (pick) => ['(a, b) => a.localeCompare(b)', asciiText(pick), asciiText(pick)],
  'the order of records': (pick) => [
    `(list, compare) => list().${pick(['sort', 'toSorted'])}(compare).map(({ id }) => id).join()`,
    `() => ${records(pick)}`,
    `(a, b) => ${pick(COMPARATORS)}`,
  ],
  'a clone': (pick) => [
    '(it) => ((copy) => [copy, copy.a === copy.b[0], copy.a === it])(structuredClone({ a: it, b: [it] }))',
    pick([...ANYTHING, ...DATES, 'JSON.parse(\'{"__proto__":{"x":1}}\')']),
  ],
}
