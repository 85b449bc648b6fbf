import { fromUtf8 } from '../../base/bytes.ts'
import { LIMITS } from '../types/index.ts'

/** Protobuf field types, as far as they differ in their encoding. A string field is declared as `bytes`. */
type FieldType = 'uint32' | 'uint64' | 'fixed32' | 'bytes'

/**
 * A message's field types, in order of field number starting at 1. Supports at most 15 fields, none repeated or nested.
 */
export type Layout = readonly FieldType[]

const WIRE_TYPES: Readonly<Record<FieldType, number>> = { uint32: 0, uint64: 0, bytes: 2, fixed32: 5 }

/** Mask for the payload bits of a varint byte. The high bit signals that more bytes follow. */
const VALUE_BITS = 0x7f
/**
 * Maximum length of a varint, in bytes, for a `uint64` field and for a length prefix. Eight bytes hold 56 bits, enough
 * for any safe integer.
 */
const UINT64_LENGTH = 8
const SIZE_LENGTH = 4

const EMPTY = new Uint8Array(0)

/**
 * A Protobuf reader that accepts only the canonical encoding, so that nobody can alter the bytes of a message that
 * someone else signed. It records the field offsets, and decodes values on demand.
 *
 * Invariant: one reader is reused for many messages, so its accessors are valid only between a successful `read` and
 * the next `read`.
 */
export class ExactReader {
  readonly #layout: Layout
  readonly #wireTypes: readonly number[]
  /** Start and end offsets of each field's value, indexed by field number. They are equal if the field is absent. */
  readonly #starts: number[]
  readonly #ends: number[]
  #bytes: Uint8Array = EMPTY

  constructor(layout: Layout) {
    this.#layout = layout
    this.#wireTypes = layout.map((type) => WIRE_TYPES[type])
    this.#starts = [0, ...layout.map(() => 0)]
    this.#ends = [...this.#starts]
  }

  /**
   * Starts reading a message. Returns whether it is canonical, as `encodeWire` would produce it: only known fields, in
   * ascending order, with no default values and no overlong varints.
   */
  read(bytes: Uint8Array): boolean {
    this.#bytes = bytes
    const { length } = bytes
    let at = 0
    for (let field = 1; field <= this.#layout.length; field++) {
      const tag = (field << 3) | (this.#wireTypes[field - 1] as number)
      if (at < length && bytes[at] === tag) {
        const isExact = this.#locate(field, at + 1)
        if (!isExact) return false
        at = this.#ends[field] as number
      } else this.#note(field, 0, 0)
    }
    return at === length
  }

  /**
   * Records the bounds of the field value that starts at offset `at`. Returns false if its encoding is not canonical.
   */
  #locate(field: number, at: number): boolean {
    const bytes = this.#bytes
    const type = this.#layout[field - 1]
    if (type === 'fixed32') {
      this.#note(field, at, at + 4)
      return this.fixed32(field) !== 0
    }
    const end = numberEnd(bytes, at)
    if (end === undefined) return false
    const length = end - at
    if (type === 'bytes') {
      if (length > SIZE_LENGTH) return false
      this.#note(field, end, end + numberAt(bytes, at, end))
      return true
    }
    this.#note(field, at, end)
    return type === 'uint64' ? length <= UINT64_LENGTH : length < 5 || (length === 5 && (bytes[end - 1] as number) < 16)
  }

  #note(field: number, start: number, end: number): void {
    this.#starts[field] = start
    this.#ends[field] = end
  }

  /** Returns the number of bytes of a field. */
  length(field: number): number {
    return (this.#ends[field] as number) - (this.#starts[field] as number)
  }

  /** Returns the value of a varint field. A value above 2^53 is rounded. */
  number(field: number): number {
    return numberAt(this.#bytes, this.#starts[field] as number, this.#ends[field] as number)
  }

  fixed32(field: number): number {
    const start = this.#starts[field] as number
    let value = 0
    for (let at = (this.#ends[field] as number) - 1; at >= start; at--) value = (value << 8) | (this.#bytes[at] ?? 0)
    return value >>> 0
  }

  /** Returns a field's bytes as a view into the message, without copying. */
  bytes(field: number): Uint8Array {
    return this.length(field) === 0 ? EMPTY : this.#bytes.subarray(this.#starts[field], this.#ends[field])
  }

  /** Returns a string, or `undefined` if it is not UTF-8. */
  text(field: number): string | undefined {
    return textAt(this.#bytes, this.#starts[field] as number, this.#ends[field] as number)
  }
}

/**
 * Returns the offset after a varint, or `undefined` if it is truncated, zero or overlong. Zero and overlong varints are
 * both recognized by their final zero byte.
 */
function numberEnd(bytes: Uint8Array, start: number): number | undefined {
  let at = start
  while (at < bytes.length && (bytes[at] as number) > VALUE_BITS) at += 1
  return at >= bytes.length || bytes[at] === 0 ? undefined : at + 1
}

function numberAt(bytes: Uint8Array, start: number, end: number): number {
  let value = 0
  for (let at = end - 1; at >= start; at--) value = value * (VALUE_BITS + 1) + ((bytes[at] as number) & VALUE_BITS)
  return value
}

/** Cache of recently decoded names, indexed by a hash of their bytes. A collision just evicts the older name. */
const names = new Array<string>(1_024).fill('')

/**
 * Decodes a string, interning short ones. Transactions repeat a few organization, contract and method names, and each
 * new string would have to be allocated, hashed and garbage-collected.
 */
function textAt(bytes: Uint8Array, start: number, end: number): string | undefined {
  if (end - start > LIMITS.nameLengthMax) return fromUtf8(bytes.subarray(start, end))
  let slot = 0
  for (let at = start; at < end; at++) slot = (slot * 31 + (bytes[at] as number)) & (names.length - 1)
  const known = names[slot] as string
  if (isAsciiOf(known, bytes, start, end)) return known
  const name = fromUtf8(bytes.subarray(start, end))
  if (name !== undefined) names[slot] = name
  return name
}

function isAsciiOf(name: string, bytes: Uint8Array, start: number, end: number): boolean {
  if (name.length !== end - start) return false
  for (let i = 0; i < name.length; i++) {
    const code = name.charCodeAt(i)
    if (code > 0x7f || code !== bytes[start + i]) return false
  }
  return true
}
