import { copyFew, toHex, utf8, writeUtf8 } from '../bytes.ts'
import type { CryptoSuite } from './suite.ts'

/** A faster implementation of `hashEach` and `hashPairs`. */
export interface BatchHasher {
  hashEach(prefix: Uint8Array, items: readonly Uint8Array[], target: Uint8Array): void
  hashPairs(tag: number, pairs: Uint8Array, target: Uint8Array, at: number): void
}

/** A hash function, with optional fast paths that give the same results. */
export type Sha256 = CryptoSuite['sha256'] & {
  /** Returns the hash as a string, which is cheaper than allocating an array. */
  readonly asText?: (data: Uint8Array, encoding: 'hex' | 'binary') => string
  readonly batchHasher?: () => BatchHasher | undefined
}

export const HASH_LENGTH = 32
export const PAIR_LENGTH = 2 * HASH_LENGTH

/** The size of the shared buffer, enough for the largest batch. Longer input gets its own allocation. */
const SHARED_LENGTH = 516 * 1024

/** An input buffer shared by all calls, because allocating off the heap costs more than hashing a small input. */
const shared = new Uint8Array(SHARED_LENGTH)
/**
 * Cached prefixes of `shared`, indexed by length. For short inputs, creating a subarray is a noticeable part of the
 * cost.
 */
const views = new Array<Uint8Array | undefined>(2_048).fill(undefined)

function inputOf(length: number): Uint8Array {
  if (length > SHARED_LENGTH) return new Uint8Array(length)
  if (length >= views.length) return shared.subarray(0, length)
  views[length] ??= shared.subarray(0, length)
  return views[length]
}

/**
 * Returns the concatenation of the parts. The result may be a view of the shared buffer, which the next call to any
 * function in this module may overwrite.
 */
export function joined(...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0
  for (const part of parts) length += part.length
  const input = inputOf(length)
  let at = 0
  for (const part of parts) {
    input.set(part, at)
    at += part.length
  }
  return input
}

/** Like `joined`, for a prefix and the UTF-8 bytes of a text. */
export function joinedText(prefix: Uint8Array, text: string): Uint8Array {
  // UTF-8 needs at most three bytes per code unit.
  if (prefix.length + 3 * text.length > SHARED_LENGTH) return joined(prefix, utf8(text))
  shared.set(prefix)
  return inputOf(prefix.length + writeUtf8(text, shared, prefix.length))
}

/** Returns the hash of the concatenation of the parts. */
export const hashParts = (sha256: Sha256, ...parts: readonly Uint8Array[]): Uint8Array => sha256(joined(...parts))

/** Hashes the data, and returns the hash in hexadecimal. */
export const hashHex = (sha256: Sha256, data: Uint8Array): string => sha256.asText?.(data, 'hex') ?? toHex(sha256(data))

/** Hashes the data, and writes the hash into `target` at offset `at`. */
export function hashInto(sha256: Sha256, data: Uint8Array, target: Uint8Array, at: number): void {
  const text = sha256.asText?.(data, 'binary')
  if (text === undefined) target.set(sha256(data), at)
  else for (let i = 0; i < HASH_LENGTH; i++) target[at + i] = text.charCodeAt(i)
}

/** Writes SHA-256(prefix || item) for each item, one after the other. */
export function hashEach(sha256: Sha256, prefix: Uint8Array, items: readonly Uint8Array[], target: Uint8Array): void {
  const hasher = items.length > 1 ? sha256.batchHasher?.() : undefined
  if (hasher !== undefined) hasher.hashEach(prefix, items, target)
  else for (const [i, item] of items.entries()) hashInto(sha256, joined(prefix, item), target, i * HASH_LENGTH)
}

/** Writes SHA-256(tag || pair) for each 64 bytes of `pairs`, one after the other. */
export function hashPairs(sha256: Sha256, tag: number, pairs: Uint8Array, target: Uint8Array, at: number): void {
  const hasher = pairs.length > PAIR_LENGTH ? sha256.batchHasher?.() : undefined
  if (hasher !== undefined) {
    hasher.hashPairs(tag, pairs, target, at)
    return
  }
  const input = inputOf(1 + PAIR_LENGTH)
  for (let from = 0; from < pairs.length; from += PAIR_LENGTH) {
    input[0] = tag
    copyFew(pairs, from, PAIR_LENGTH, input, 1)
    hashInto(sha256, input, target, at + from / 2)
  }
}
