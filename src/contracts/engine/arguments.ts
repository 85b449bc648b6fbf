import { fromUtf8 } from '../../base/bytes.ts'
import { isExactNumber } from '../../base/exact-json.ts'
import { INHERITED_NAMES } from '../../base/inherited-names.ts'
import { LIMITS } from '../../protocol/types/index.ts'
import { numberProblem } from './canonical.ts'
import { shown } from './schema.ts'

/**
 * Maximum nesting depth of call arguments.
 * @limit levels. Beyond the limit: `runtime/invalid-arguments`
 */
export const ARGS_DEPTH_MAX = 8

export type Parsed = { readonly value: unknown } | { readonly problem: string }

const QUOTE = 0x22
const BACKSLASH = 0x5c

/**
 * Parses a transaction's arguments into a JSON value that is the same on every replica. The input must be well-formed
 * UTF-8 within the size and depth limits, and all numbers must be integers. Duplicate keys, lone surrogates and numbers
 * that a double would round are rejected.
 *
 * The value is frozen, because the same object is passed to the handler if the call runs again.
 */
export function parseArguments(bytes: Uint8Array): Parsed {
  if (bytes.length > LIMITS.argsBytesMax)
    return { problem: `the arguments are longer than ${LIMITS.argsBytesMax} bytes` }
  const text = fromUtf8(bytes)
  if (text === undefined) return { problem: 'the arguments are not well-formed UTF-8' }
  const scan = scanText(text)
  if ('problem' in scan) return { problem: `the arguments ${scan.problem}` }
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    return { problem: 'the arguments are not valid JSON' }
  }
  const walk = new Walk(true)
  const problem = walk.visit(value, 0)
  if (problem !== undefined) return { problem: `the arguments ${problem}` }
  return walk.members === scan.members ? { value } : { problem: 'the arguments have a duplicate key' }
}

/** Validates a query's arguments, which are already parsed. Does not freeze them. */
export function checkArguments(value: unknown): Parsed {
  const problem = new Walk(false).visit(value, 0)
  return problem === undefined ? { value } : { problem: `the arguments ${problem}` }
}

/**
 * Scans JSON text for problems that `JSON.parse` would hide. It rejects numbers that would be rounded, and counts
 * object members by the colons outside strings so that the caller can detect duplicate keys.
 */
function scanText(text: string): { readonly members: number } | { readonly problem: string } {
  let depth = 0
  let members = 0
  for (let i = 0; i < text.length; i++) {
    switch (text.charCodeAt(i)) {
      case QUOTE:
        i = endOfText(text, i + 1)
        break
      case 0x3a: // :
        members += 1
        break
      case 0x5b: // [
      case 0x7b: // {
        depth += 1
        if (depth > ARGS_DEPTH_MAX) return { problem: `are nested deeper than ${ARGS_DEPTH_MAX} levels` }
        break
      case 0x5d: // ]
      case 0x7d: // }
        depth -= 1
        break
      default:
        if (!isNumeral(text.charCodeAt(i))) break
        NUMBER.lastIndex = i
        if (NUMBER.test(text)) {
          const number = text.slice(i, NUMBER.lastIndex)
          if (!isKept(number)) return { problem: `contain the number ${shown(number)}, which would be rounded` }
          i = NUMBER.lastIndex - 1
        }
    }
  }
  return { members }
}

const NUMBER = /[-+.\deE]+/y
const isNumeral = (unit: number): boolean => unit === 0x2d || (unit >= 0x30 && unit <= 0x39)

/** Returns whether a number survives parsing without rounding. Short integers, the common case, take a fast path. */
const isKept = (number: string): boolean => /^\d{1,15}$/.test(number) || isExactNumber(number)

/** Returns the index of a string's closing quote, or `text.length` if the string is unterminated. */
function endOfText(text: string, from: number): number {
  let quote = text.indexOf('"', from)
  while (quote !== -1) {
    let start = quote
    while (start > from && text.charCodeAt(start - 1) === BACKSLASH) start -= 1
    if ((quote - start) % 2 === 0) return quote
    quote = text.indexOf('"', quote + 1)
  }
  return text.length
}

class Walk {
  readonly #freeze: boolean
  members = 0

  constructor(freeze: boolean) {
    this.#freeze = freeze
  }

  visit(value: unknown, depth: number): string | undefined {
    switch (typeof value) {
      case 'string':
        return value.isWellFormed() ? undefined : 'contain a string with a lone surrogate'
      case 'number': {
        const problem = numberProblem(value)
        return problem === undefined ? undefined : `contain a number that ${problem}`
      }
      case 'boolean':
        return undefined
      case 'object':
        if (value === null) return undefined
        if (depth >= ARGS_DEPTH_MAX) return `are nested deeper than ${ARGS_DEPTH_MAX} levels`
        return Array.isArray(value) ? this.#visitList(value, depth + 1) : this.#visitObject(value, depth + 1)
      default:
        return 'contain a value that is not JSON'
    }
  }

  #visitList(list: readonly unknown[], depth: number): string | undefined {
    for (let i = 0; i < list.length; i++) {
      const problem = this.visit(list[i], depth)
      if (problem !== undefined) return problem
    }
    if (this.#freeze) Object.freeze(list)
    return undefined
  }

  #visitObject(object: object, depth: number): string | undefined {
    const keys = Object.keys(object)
    this.members += keys.length
    for (let i = 0; i < keys.length; i++) {
      const key = keys[i] as string
      if (INHERITED_NAMES.has(key)) return `contain the key ${shown(key)}`
      const problem = this.visit((object as Record<string, unknown>)[key], depth)
      if (problem !== undefined) return problem
    }
    if (this.#freeze) Object.freeze(object)
    return undefined
  }
}
