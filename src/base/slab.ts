import { utf8Length, writeUtf8 } from './bytes.ts'

/**
 * Returns an allocator of zeroed bytes. Small arrays share a buffer, because any array over 64 bytes otherwise needs an
 * off-heap allocation. Keeping one array keeps its whole buffer alive.
 */
export function slabAllocator(slabLength: number): (length: number) => Uint8Array {
  let slab = new ArrayBuffer(slabLength)
  let used = 0
  return (length) => {
    if (length > slabLength / 8) return new Uint8Array(length)
    if (used + length > slabLength) {
      slab = new ArrayBuffer(slabLength)
      used = 0
    }
    used += length
    return new Uint8Array(slab, used - length, length)
  }
}

/** Allocates bytes for short-lived data. */
export const slabBytes: (length: number) => Uint8Array = slabAllocator(16 * 1024)

/** Like `utf8`, for short-lived data. */
export function slabUtf8(text: string): Uint8Array {
  const bytes = slabBytes(utf8Length(text))
  if (bytes.length > 0) writeUtf8(text, bytes, 0)
  return bytes
}
