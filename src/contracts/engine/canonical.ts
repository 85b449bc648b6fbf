import { utf8 } from '../../base/bytes.ts'
import type { Json } from './contract.ts'

/**
 * Canonical encoding of a JSON value: no white space, keys in ascending order of their UTF-16 code units (RFC 8785),
 * and safe integers as the only numbers. Every value has exactly one encoding.
 */

/**
 * Maximum nesting depth of a state value, result or event.
 * @limit levels. Beyond the limit: `runtime/contract-fault`
 */
export const JSON_DEPTH_MAX = 32

/** Thrown for a value that has no canonical encoding. In a contract's output, this indicates a bug in the contract. */
export class NotCanonical extends Error {
  override readonly name = 'NotCanonical'
  /**
   * The keys and indices that lead to the invalid value. They are kept out of the message, because a contract may copy
   * the message into a receipt.
   */
  readonly path: (string | number)[] = []
}

class UndefinedValue extends NotCanonical {}

/** Describes, for the contract's author, what a handler threw or why its output was rejected. */
export function faultText(error: unknown): string {
  if (!(error instanceof NotCanonical)) return thrownText(error)
  const place = error.path.length === 0 ? 'a value' : `the field ${error.path.join('.')}`
  return `${place} cannot be stored: ${error.message}`
}

/** Like `faultText`, but with a remedy if one is known. For tests and logs only, because receipts must not change. */
export function faultAdvice(error: unknown): string {
  const isUndefined = error instanceof UndefinedValue && error.path.length > 0
  const remedy = '. If it is an omitted optional argument, leave the field out, or default it with `?? null`'
  return faultText(error) + (isUndefined ? remedy : '')
}

/** Describes a thrown value. A handler can throw anything, even an object that cannot be converted to a string. */
function thrownText(thrown: unknown): string {
  try {
    return typeof thrown === 'object' && !(thrown instanceof Error) ? JSON.stringify(thrown) : String(thrown)
  } catch {
    return 'the handler threw a value that cannot be shown'
  }
}

/**
 * @throws NotCanonical for floats, NaN, -0, unsafe integers, undefined, functions, class instances, lone surrogates,
 * the key `__proto__`, and nesting deeper than `JSON_DEPTH_MAX`
 */
export function encodeCanonical(value: Json): string {
  const text = isInOrder(value, 0) ? JSON.stringify(value) : undefined
  // `JSON.stringify` escapes a lone surrogate instead of rejecting it.
  return text === undefined || text.includes('\\ud') ? encode(value, 0) : text
}

/**
 * Returns whether `JSON.stringify`, which is twice as fast as `encode`, writes a value canonically. That holds for valid
 * values whose keys are already sorted.
 */
function isInOrder(value: unknown, depth: number): boolean {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null) return true
  if (typeof value === 'number') return numberProblem(value) === undefined
  if (typeof value !== 'object' || depth >= JSON_DEPTH_MAX || 'toJSON' in value) return false
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i++) if (!isInOrder(value[i], depth + 1)) return false
    return true
  }
  if (Object.getPrototypeOf(value) !== Object.prototype) return false
  let previous = ''
  for (const key in value) {
    if (key <= previous || key === '__proto__' || !isInOrder(value[key as keyof object], depth + 1)) return false
    previous = key
  }
  return true
}

/**
 * Encodes a value as canonical JSON and returns its UTF-8 bytes.
 * @example
 * const hash = ctx.crypto.sha256(canonicalBytes({ id, gram: 500 }))
 */
export function canonicalBytes(value: Json): Uint8Array {
  return utf8(encodeCanonical(value))
}

/** Describes why a number is invalid. Returns `undefined` for a safe integer other than -0. */
export function numberProblem(value: number): string | undefined {
  if (!Number.isInteger(value)) return 'is not an integer'
  if (!Number.isSafeInteger(value)) return 'is greater than 2^53 - 1'
  return Object.is(value, -0) ? 'is negative zero' : undefined
}

function encode(value: unknown, depth: number): string {
  switch (typeof value) {
    case 'string':
      return encodeText(value)
    case 'number': {
      const problem = numberProblem(value)
      if (problem !== undefined) throw new NotCanonical(`a number ${problem}`)
      return String(value)
    }
    case 'boolean':
      return value ? 'true' : 'false'
    case 'object':
      if (value === null) return 'null'
      if (depth >= JSON_DEPTH_MAX) throw new NotCanonical(`the value is nested deeper than ${JSON_DEPTH_MAX} levels`)
      return Array.isArray(value) ? encodeList(value, depth + 1) : encodeObject(value, depth + 1)
    case 'undefined':
      throw new UndefinedValue('a value has the type undefined')
    default:
      throw new NotCanonical(`a value has the type ${typeof value}`)
  }
}

function encodeMember(key: string | number, value: unknown, depth: number): string {
  try {
    return encode(value, depth)
  } catch (error) {
    if (error instanceof NotCanonical) error.path.unshift(key)
    throw error
  }
}

/** Matches a string of printable ASCII that needs no escaping in JSON. */
const PLAIN = /^[ !#-[\]-~]*$/

function encodeText(text: string): string {
  if (PLAIN.test(text)) return `"${text}"`
  if (!text.isWellFormed()) throw new NotCanonical('a string contains a lone surrogate')
  return JSON.stringify(text)
}

function encodeList(list: readonly unknown[], depth: number): string {
  let out = '['
  for (let i = 0; i < list.length; i++) out += (i === 0 ? '' : ',') + encodeMember(i, list[i], depth)
  return `${out}]`
}

function encodeObject(object: object, depth: number): string {
  const prototype: unknown = Object.getPrototypeOf(object)
  if (prototype !== Object.prototype && prototype !== null) throw new NotCanonical('an object is not plain')
  const keys = sorted(Object.keys(object))
  let out = '{'
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i] as string
    out += (i === 0 ? '' : ',') + encodeName(key) + encodeMember(key, (object as Record<string, unknown>)[key], depth)
  }
  return `${out}}`
}

/** Cache of encoded property names. Contracts use the same few names repeatedly. */
const names = new Map<string, string>()
/**
 * Number of entries at which the name cache is cleared. The cache needs a bound, because clients choose some of the
 * names.
 */
const NAMES_MAX = 2_048
/** Maximum length of a property name that is cached. */
const NAME_LENGTH_MAX = 32

function encodeName(name: string): string {
  const known = names.get(name)
  if (known !== undefined) return known
  if (name === '__proto__') throw new NotCanonical('an object has the key __proto__')
  const encoded = `${encodeText(name)}:`
  if (names.size >= NAMES_MAX) names.clear()
  if (name.length <= NAME_LENGTH_MAX) names.set(name, encoded)
  return encoded
}

/** Up to this many keys, insertion sort is faster than `Array.sort`. */
const INSERTED_KEYS_MAX = 24

function sorted(keys: string[]): readonly string[] {
  if (keys.length > INSERTED_KEYS_MAX) return keys.sort()
  for (let i = 1; i < keys.length; i++) {
    const key = keys[i] as string
    let at = i
    for (; at > 0 && (keys[at - 1] as string) > key; at--) keys[at] = keys[at - 1] as string
    keys[at] = key
  }
  return keys
}
