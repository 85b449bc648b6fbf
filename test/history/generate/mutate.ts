import type { Contract } from '../../../src/contracts/index.ts'
import { ODD_CHARACTERS, type World } from './world.ts'

export type Schema = Contract['methods'][string]['args']

/** Changes a text in one place. */
export function mutatedText(world: World, text: string): string {
  const characters = [...text]
  const at = world.below(characters.length + 1)
  const odd = world.pick(ODD_CHARACTERS)
  const edits = [
    () => characters.toSpliced(at, 1),
    () => characters.toSpliced(at, 0, odd),
    () => characters.toSpliced(at, 1, odd),
    () => characters.toSpliced(at, 1, `${world.below(10)}`),
    () => characters.toSpliced(at, 0, ...characters.slice(at, at + world.between(1, 12))),
    () => characters.slice(0, at),
    () => (world.chance(0.5) ? [odd, ...characters] : [...characters, odd]),
  ]
  return world.pick(edits)().join('')
}

/** Returns values at and beyond the bounds of a schema. `value` is one that fits. */
function boundaryValues(schema: Schema, value: unknown): unknown[] {
  const { minimum = 0, maximum = 0, minLength = 0, maxLength = 0, minItems = 0, maxItems = 0 } = schema
  const sizes = (least: number, most: number): number[] => [Math.max(0, least - 1), least, most, most + 1]
  if (schema.anyOf !== undefined) return schema.anyOf.map((option) => option.const ?? {})
  if (schema.type === 'integer') return [minimum - 1, minimum, minimum + 1, maximum - 1, maximum, maximum + 1]
  if (schema.type === 'boolean') return [true, false]
  if (schema.type === 'array') {
    const [item = 'a'] = Array.isArray(value) ? value : []
    return sizes(minItems, maxItems).map((length) => Array.from({ length }, () => item))
  }
  if (schema.type !== 'string') return [{}]
  const start = typeof value === 'string' ? value : ''
  const lengths = sizes(minLength, maxLength)
  return lengths.flatMap((length) => [start.padEnd(length, 'a').slice(0, length), '\u{1f600}'.repeat(length)])
}

/** Changes arguments in one place: to a bound of its schema, a neighbour, another type, or nothing. */
export function mutatedValue(world: World, schema: Schema, value: unknown): unknown {
  if (typeof value === 'object' && value !== null && world.chance(0.9)) {
    if (Array.isArray(value) && value.length > 0 && world.chance(0.7)) {
      const at = world.below(value.length)
      return value.with(at, mutatedValue(world, schema.items ?? {}, value[at]))
    }
    const members = value as Record<string, unknown>
    const { properties } = schema.anyOf?.find((it) => it.properties?.kind?.const === members.kind) ?? schema
    const names = Object.keys(properties ?? {})
    if (names.length > 0) {
      const name = world.pick(names)
      return { ...members, [name]: mutatedValue(world, properties?.[name] ?? {}, members[name]) }
    }
  }
  if (typeof value === 'string' && world.chance(0.4)) return mutatedText(world, value)
  if (typeof value === 'number' && world.chance(0.4)) return world.near(value)
  if (world.chance(0.8)) return world.pick(boundaryValues(schema, value))
  return world.pick([undefined, null, true, 0, 0.5, '', '\ud800', [], {}, { ...(value as object), [world.text()]: 1 }])
}

const deep = (levels: number, open: string, close: string): string => `${open.repeat(levels)}0${close.repeat(levels)}`

/** Texts at the limits of the parser of arguments, for the place of a value. */
export const ODD_JSON: readonly string[] = [
  ...['-0', '-1', '0.0', '1.0', '1.5', '1e2', '1E+2', '10e-1', '1e400', '1e-400', '01', '+1', '1.', '-', '0x1', 'NaN'],
  ...['999999999999999', '9007199254740991', '9007199254740992', '9007199254740993', '-9007199254740993'],
  ...['1.0000000000000000001', `1${'0'.repeat(80)}1`, '0.000', '-0.0', '100.00', '0.10'],
  ...['"\\ud800"', '"\\udc00\\ud800"', '"\\ud83d\\ude00"', '"\\u0000"', '"\\x"', '"\n"', '"', "'a'"],
  ...['"\\""', '"\\\\"', '"\\\\\\":"', '":[{1e400"', '"[[[[[[[[["', '""'],
  ...['{"a":1,"a":1}', '{"a":1,"\\u0061":2}', '{"__proto__":1}', '{"constructor":1}', '{"toString":1}'],
  ...['{"valueOf":1}', '{"hasOwnProperty":1}', '{"__defineGetter__":1}', '{"prototype":1}', '{"\\ud800":1}'],
  ...['[1,]', '[1,1.5]', '[[],[],[],[],[],[],[],[],[]]', '[{},{},{},{},{},{},{},{},{}]', 'null', 'true'],
  ...[7, 8].flatMap((levels) => [deep(levels, '[', ']'), deep(levels, '{"a":', '}'), '['.repeat(levels)]),
]

/** Returns bytes that are almost the JSON of arguments. */
export function mutatedBytes(world: World, args: object): Uint8Array {
  const text = JSON.stringify(args)
  if (world.chance(0.4)) return Buffer.from(mutatedText(world, text))
  if (world.chance(0.6)) return Buffer.from(text.replace(/:(\d+|"[^"\\]*")/, () => `:${world.pick(ODD_JSON)}`))
  const bytes = Buffer.from(text)
  bytes[world.below(bytes.length)] = world.below(256)
  return bytes
}
