import type { Random } from '../../../../src/base/random.ts'
import { ascii, type Edit, editOf } from './cases.ts'

/** Random changes of a file: to its characters, to its spelling, and to its values, also in the files that it contains. */

const CHARACTERS = [...'0123456789abcdefABCXYZ+/=-_.eE"\\{}[],: \n\t', '\0', '\u00a0', '\u0661', '\ufeff', 'NaN']
const VALUES = [
  null,
  true,
  false,
  0,
  1,
  -1,
  0.5,
  2 ** 32,
  2 ** 53,
  1e300,
  '',
  '0',
  'AA==',
  '00'.repeat(32),
  [],
  {},
  [null],
]
const NAMES = [
  'more',
  '__proto__',
  'replica',
  'regency',
  'headers',
  'views',
  'other',
  'recovery',
  'signature',
  'counter',
]
const SPELLINGS: readonly (readonly [RegExp, (found: string) => string])[] = [
  [/(?<=":)\d+(?=[,}])/g, (it) => `${it}.0`],
  [/(?<=":)\d+(?=[,}])/g, (it) => `${it}0e-1`],
  [/(?<=":)\d+(?=[,}])/g, (it) => `${it}.00000000000000000001`],
  [/(?<=":)\d+(?=[,}])/g, (it) => `-${it}`],
  [/(?<=[{,])"\w+":\d+,/g, (it) => it + it],
  [/(?<=")[a-z]/g, (it) => `\\u00${it.charCodeAt(0).toString(16)}`],
  [/(?<=":)/g, () => '\r\n '],
  [/^/g, () => '\ufeff'],
]

const pick = <T>(random: Random, list: readonly T[]): T => list[random.below(list.length)] as T

export function mutation(random: Random, text: string): Edit {
  const kind = random.below(10)
  if (kind < 2) return [random.below(text.length + 1), random.below(2), random.below(4) ? pick(random, CHARACTERS) : '']
  if (kind === 2) {
    const [pattern, respell] = pick(random, SPELLINGS)
    const found = [...text.matchAll(pattern)]
    const { index, 0: old } = found.length > 0 ? pick(random, found) : { index: 0, 0: '' }
    return [index, old.length, respell(old)]
  }
  return editOf(text, ascii(withChangedValue(random, text)))
}

type Parent = Record<string, unknown>

function withChangedValue(random: Random, text: string): string {
  const root = { document: JSON.parse(text) }
  const places: [Parent, string][] = []
  const visit = (parent: Parent): void => {
    for (const [name, value] of Object.entries(parent)) {
      // A contained file has many values of its own.
      for (let i = isFile(value) ? 40 : 1; i > 0; i--) places.push([parent, name])
      if (typeof value === 'object' && value !== null) visit(value as Parent)
    }
  }
  visit(root)
  const [parent, name] = pick(random, places)
  parent[name] = changed(random, parent[name])
  return JSON.stringify(root.document)
}

const isFile = (value: unknown): value is string => typeof value === 'string' && /^\{\s*"format":/.test(value)

function changed(random: Random, value: unknown): unknown {
  if (isFile(value) && random.below(20) > 0) return withChangedValue(random, value)
  if (random.below(5) === 0 || value === null || typeof value === 'boolean') return pick(random, VALUES)
  if (random.below(20) === 0) return [value]
  if (typeof value === 'number')
    return pick(random, [value + 1, value - 1, value + 0.5, value + 256, value + 2 ** 32, String(value), value === 1])
  if (typeof value === 'string') return changedText(random, value)
  const entries = Object.entries(value as Parent)
  const at = random.below(Math.max(1, entries.length))
  const kind = random.below(4)
  if (kind === 0) entries.splice(at, 1)
  else if (kind === 1) entries.splice(at + 1, 0, ...entries.splice(at, 1))
  else if (kind === 2 && Array.isArray(value)) entries.splice(at, 0, ...entries.slice(at, at + 1))
  else entries.push([pick(random, NAMES), pick(random, VALUES)])
  return Array.isArray(value) ? entries.map(([, it]) => it) : Object.fromEntries(entries)
}

function changedText(random: Random, text: string): string {
  const encoding = /^([0-9a-f]{2})+$/.test(text) ? 'hex' : 'base64'
  const bytes = Buffer.from(text, encoding)
  if (bytes.length > 0 && bytes.toString(encoding) === text && random.below(3) > 0) {
    const at = random.below(bytes.length)
    const flipped = Buffer.from(bytes.map((byte, i) => (i === at ? byte ^ (1 << random.below(8)) : byte)))
    // The last one is an unknown field of protobuf.
    const others = [bytes.subarray(0, at), Buffer.concat([bytes, Buffer.of(0x78, 1)])]
    return pick(random, [flipped, flipped, flipped, ...others]).toString(encoding)
  }
  const others = [text.toUpperCase(), text.slice(1), text.replace(/=+$/, ''), `${text}\n`, ` ${text}`, `${text}\ud800`]
  return pick(random, [...others, text + pick(random, CHARACTERS)])
}
