import { assert } from '../../base/assert.ts'
import type { Json } from './contract.ts'
import type { Schema } from './type.ts'

/**
 * The rules that schemas must follow, and the messages for values that do not match. TypeBox's compiled check decides
 * whether a value matches. The messages are produced here because they end up in receipts, so all replicas must agree
 * on them even if they use different TypeBox versions.
 */

/** The keywords that affect validation, except those that contain nested schemas. */
export const RULE_KEYS: ReadonlySet<string> = new Set([
  'type',
  'required',
  'additionalProperties',
  'minItems',
  'maxItems',
  'minLength',
  'maxLength',
  'pattern',
  'minimum',
  'maximum',
  'const',
])

/** Returns a schema as plain JSON, for documents and hashes. */
export function plainSchema(schema: Schema): Readonly<Record<string, unknown>> {
  return JSON.parse(JSON.stringify(schema)) as Record<string, unknown>
}

/** Returns only a schema's validation rules, without its descriptions. */
export function rulesOf(schema: Schema): Json {
  return rules(plainSchema(schema) as Schema)
}

function rules(schema: Schema): Json {
  const { properties, items, anyOf, ...rest } = schema
  const own = Object.entries(rest).filter(([key]) => RULE_KEYS.has(key))
  return {
    ...(Object.fromEntries(own) as Record<string, Json>),
    ...(items === undefined ? {} : { items: rules(items) }),
    ...(anyOf === undefined ? {} : { anyOf: anyOf.map(rules) }),
    ...(properties === undefined
      ? {}
      : { properties: Object.fromEntries(Object.entries(properties).map(([name, it]) => [name, rules(it)])) }),
  }
}

/** Asserts that a schema has only supported types, bounds every value, and forbids unknown properties in objects. */
export function assertBounded(schema: Schema, where: string): void {
  bounded(schema, where)
}

function bounded(schema: Schema, where: string): void {
  if (schema.anyOf !== undefined) {
    for (const option of schema.anyOf) bounded(option, where)
    return
  }
  if (schema.const !== undefined) return
  switch (schema.type) {
    case 'boolean':
      break
    case 'string':
      assert(schema.maxLength !== undefined, `${where}: a string needs maxLength`)
      break
    case 'integer': {
      const hasBounds = Number.isSafeInteger(schema.minimum) && Number.isSafeInteger(schema.maximum)
      assert(hasBounds, `${where}: an integer needs minimum and maximum`)
      break
    }
    case 'array':
      assert(schema.maxItems !== undefined && schema.items !== undefined, `${where}: a list needs items and maxItems`)
      bounded(schema.items, `${where}[]`)
      break
    case 'object':
      assert(schema.additionalProperties === false, `${where}: an object needs additionalProperties: false`)
      for (const [name, property] of Object.entries(schema.properties ?? {})) {
        // Reject names such as `toString`. TypeBox tests for a property with `in`, so it would find the inherited one
        // in every object.
        assert(!(name in Object.prototype), `${where}: every object inherits the property ${name}`)
        bounded(property, `${where}.${name}`)
      }
      break
    default:
      assert(false, `${where}: unsupported schema`)
  }
}

/** Describes the first mismatch, with its path and the expected value. Returns `undefined` if the value matches. */
export function explain(schema: Schema, value: unknown): string | undefined {
  return mismatch(schema, value, '')
}

function mismatch(schema: Schema, value: unknown, path: string): string | undefined {
  if (schema.anyOf !== undefined) {
    if (schema.anyOf.some((option) => mismatch(option, value, path) === undefined)) return undefined
    return expected(path, schema)
  }
  if (schema.const !== undefined) return value === schema.const ? undefined : expected(path, schema)
  switch (schema.type) {
    case 'boolean':
      return typeof value === 'boolean' ? undefined : expected(path, schema)
    case 'string':
      return fitsText(schema, value) ? undefined : expected(path, schema)
    case 'integer':
      return fitsInteger(schema, value) ? undefined : expected(path, schema)
    case 'array':
      return listMismatch(schema, value, path)
    default:
      return objectMismatch(schema, value, path)
  }
}

function fitsText(schema: Schema, value: unknown): boolean {
  if (typeof value !== 'string') return false
  const length = codePoints(value)
  if (length < (schema.minLength ?? 0) || length > (schema.maxLength ?? 0)) return false
  return schema.pattern === undefined || new RegExp(schema.pattern, 'u').test(value)
}

function codePoints(text: string): number {
  let count = 0
  for (const _ of text) count += 1
  return count
}

function fitsInteger(schema: Schema, value: unknown): boolean {
  if (typeof value !== 'number' || !Number.isInteger(value)) return false
  return value >= (schema.minimum ?? 0) && value <= (schema.maximum ?? 0)
}

function listMismatch(schema: Schema, value: unknown, path: string): string | undefined {
  if (!Array.isArray(value) || value.length > (schema.maxItems ?? 0) || value.length < (schema.minItems ?? 0)) {
    return expected(path, schema)
  }
  for (let i = 0; i < value.length; i++) {
    const problem = mismatch(schema.items ?? {}, value[i], `${path}[${i}]`)
    if (problem !== undefined) return problem
  }
  return undefined
}

function objectMismatch(schema: Schema, value: unknown, path: string): string | undefined {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return expected(path, schema)
  const properties = schema.properties ?? {}
  const place = (name: string) => (path === '' ? name : `${path}.${name}`)
  for (const name of schema.required ?? []) {
    if (!Object.hasOwn(value, name)) return `${place(name)} is missing: expected ${expectation(properties[name] ?? {})}`
  }
  for (const [name, member] of Object.entries(value)) {
    const property = Object.hasOwn(properties, name) ? properties[name] : undefined
    if (property === undefined) {
      return `unknown argument ${place(shown(name))}; expected ${Object.keys(properties).join(', ') || 'none'}`
    }
    const problem = mismatch(property, member, place(name))
    if (problem !== undefined) return problem
  }
  return undefined
}

const expected = (path: string, schema: Schema): string =>
  `${path === '' ? 'the arguments' : path}: expected ${expectation(schema)}`

function expectation(schema: Schema): string {
  if (schema.anyOf !== undefined) return schema.anyOf.map(expectation).join(' or ')
  if (schema.const !== undefined) return JSON.stringify(schema.const)
  switch (schema.type) {
    case 'string': {
      const pattern = schema.pattern === undefined ? '' : ` that matches ${schema.pattern}`
      return `a string of ${schema.minLength ?? 0} to ${schema.maxLength} characters${pattern}`
    }
    case 'integer':
      return `an integer from ${schema.minimum} to ${schema.maximum}`
    case 'array':
      return `a list of ${schema.minItems ?? 0} to ${schema.maxItems} entries`
    case 'object':
      return 'an object'
    default:
      return `a ${schema.type}`
  }
}

/** Returns an untrusted name for use in a message, or a placeholder if it is too long or has special characters. */
export function shown(name: string): string {
  return /^[\w./:-]{1,68}$/.test(name) ? name : '(name not shown)'
}
