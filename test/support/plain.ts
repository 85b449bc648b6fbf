import { toHex } from '../../src/base/bytes.ts'

/**
 * Returns the value with its bytes in hexadecimal. Decoded bytes are Buffers while those of the inputs are not, so they
 * would not compare as equal.
 */
export function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return `bytes ${toHex(value)}`
  if (Array.isArray(value)) return value.map(plain)
  if (value === null || typeof value !== 'object') return value
  return Object.fromEntries(Object.entries(value).map(([key, field]) => [key, plain(field)]))
}
