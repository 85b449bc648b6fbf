import type { Problem } from './problem.ts'

/**
 * A strict JSON parser (RFC 8259) for signed documents. Unlike `JSON.parse`, it keeps numbers in their original
 * notation, because 2935.60 conveys more precision than 2935.6. It rejects duplicate keys, because two parsers could
 * pick different values, and it also rejects lone surrogates. Nesting is limited here, and the caller must limit the
 * length.
 */

export type JsonText = null | boolean | string | JsonNumber | readonly JsonText[] | JsonObject

/** A number in its original notation. */
export interface JsonNumber {
  readonly number: string
}

/** Members of an object. */
export type JsonObject = ReadonlyMap<string, JsonText>

/**
 * Maximum nesting depth of the JSON in a record.
 * @limit levels. Beyond the limit: A payload is not interpreted. An OCMF signature section or a JWS header gets
 * `pki/bad-record`.
 */
export const JSON_TEXT_DEPTH_MAX = 8

const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
/** Matches a string up to its closing quote. `JSON.parse` then validates its content. */
const STRING = /"(?:[^"\\]|\\.)*"/y
const QUOTE = 0x22
const BACKSLASH = 0x5c
const WORDS = [
  ['true', true],
  ['false', false],
  ['null', null],
] as const

class Unreadable {
  readonly problem: string
  constructor(problem: string) {
    this.problem = problem
  }
}

export function parseJsonText(text: string): { readonly value: JsonText } | Problem {
  const reader = new Reader(text)
  try {
    return { value: reader.document() }
  } catch (error) {
    if (error instanceof Unreadable) return { problem: error.problem }
    throw error
  }
}

export const isJsonObject = (value: JsonText | undefined): value is JsonObject => value instanceof Map
export const isJsonNumber = (value: JsonText | undefined): value is JsonNumber =>
  typeof value === 'object' && value !== null && 'number' in value

function stringOf(text: string): string | undefined {
  try {
    return JSON.parse(text) as string
  } catch {
    return undefined
  }
}

class Reader {
  readonly #text: string
  #at = 0

  constructor(text: string) {
    this.#text = text
  }

  document(): JsonText {
    const value = this.#value(0)
    if (this.#at !== this.#text.length) throw new Unreadable(`text after the end, at character ${this.#at}`)
    return value
  }

  /** Parses a value, and skips the white space around it. */
  #value(depth: number): JsonText {
    if (depth > JSON_TEXT_DEPTH_MAX) throw new Unreadable(`more than ${JSON_TEXT_DEPTH_MAX} levels`)
    this.#skipBlanks()
    const value = this.#bare(depth)
    this.#skipBlanks()
    return value
  }

  #bare(depth: number): JsonText {
    switch (this.#text[this.#at]) {
      case '{':
        return this.#object(depth)
      case '[':
        return this.#list(depth)
      case '"':
        return this.#string()
      default:
        return this.#scalar()
    }
  }

  #scalar(): JsonText {
    for (const [word, value] of WORDS) if (this.#take(word)) return value
    const number = this.#match(NUMBER)
    if (number === undefined) throw this.#unexpected()
    return { number }
  }

  #skipBlanks(): void {
    for (; this.#at < this.#text.length; this.#at++) {
      const unit = this.#text.charCodeAt(this.#at)
      if (unit !== 0x20 && unit !== 0x09 && unit !== 0x0d && unit !== 0x0a) return
    }
  }

  /** Fast path for the common case: a printable ASCII string without escapes. */
  #plainString(): string | undefined {
    const text = this.#text
    const start = this.#at + 1
    if (text.charCodeAt(this.#at) !== QUOTE) return undefined
    for (let at = start; at < text.length; at++) {
      const unit = text.charCodeAt(at)
      if (unit < 0x20 || unit > 0x7e || unit === BACKSLASH) return undefined
      if (unit !== QUOTE) continue
      this.#at = at + 1
      return text.slice(start, at)
    }
    return undefined
  }

  #string(): string {
    const plain = this.#plainString()
    if (plain !== undefined) return plain
    const start = this.#at
    const text = this.#match(STRING)
    const value = text === undefined ? undefined : stringOf(text)
    if (value === undefined) {
      this.#at = start
      throw this.#unexpected()
    }
    if (!value.isWellFormed()) throw new Unreadable('a text with half of a surrogate pair')
    return value
  }

  #list(depth: number): readonly JsonText[] {
    this.#expect('[')
    const list: JsonText[] = []
    this.#skipBlanks()
    if (this.#take(']')) return list
    do list.push(this.#value(depth + 1))
    while (this.#take(','))
    this.#expect(']')
    return list
  }

  #object(depth: number): JsonObject {
    this.#expect('{')
    const members = new Map<string, JsonText>()
    this.#skipBlanks()
    if (this.#take('}')) return members
    do {
      this.#skipBlanks()
      const name = this.#string()
      this.#skipBlanks()
      this.#expect(':')
      if (members.has(name)) throw new Unreadable(`the name ${name.slice(0, 32)} occurs twice in an object`)
      members.set(name, this.#value(depth + 1))
    } while (this.#take(','))
    this.#expect('}')
    return members
  }

  #take(word: string): boolean {
    if (!this.#text.startsWith(word, this.#at)) return false
    this.#at += word.length
    return true
  }

  #expect(word: string): void {
    if (!this.#take(word)) throw this.#unexpected()
  }

  #unexpected(): Unreadable {
    const end = this.#at >= this.#text.length
    return new Unreadable(end ? 'it ends too early' : `not JSON at character ${this.#at}`)
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at
    const found = pattern.exec(this.#text)?.[0]
    if (found !== undefined) this.#at += found.length
    return found
  }
}
