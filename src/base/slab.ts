import { utf8Length, writeUtf8 } from './bytes.js'

const SLAB_BYTES = 16 * 1024

let slab = new ArrayBuffer(SLAB_BYTES)
let used = 0

/**
 * Returns zeroed bytes for short-lived data. Small arrays share a buffer, because an array of more than 64 bytes
 * otherwise costs an allocation outside the heap. One array that is kept keeps the whole buffer alive.
 */
export function slabBytes(length: number): Uint8Array {
  if (length > SLAB_BYTES / 8) return new Uint8Array(length)
  if (used + length > SLAB_BYTES) {
    slab = new ArrayBuffer(SLAB_BYTES)
    used = 0
  }
  used += length
  return new Uint8Array(slab, used - length, length)
}

/** Like `utf8`, for short-lived data. */
export function slabUtf8(text: string): Uint8Array {
  const bytes = slabBytes(utf8Length(text))
  if (bytes.length > 0) writeUtf8(text, bytes, 0)
  return bytes
}
