import { ByteCursor } from './byte-cursor.ts'

/** Snappy's maximum expansion ratio, rounded up: a 3-byte copy element can produce 64 bytes. */
const EXPANSION = 22
const LITERAL = 0
const SHORT_COPY = 1

/**
 * Decompresses a Snappy stream up to its first malformed element. Existing libraries reject a damaged stream entirely,
 * even though its first rows are intact.
 */
export function decompress(input: Buffer): Buffer {
  const cursor = new ByteCursor(input)
  const output = Buffer.allocUnsafe(Math.min(cursor.varint(), EXPANSION * input.length))
  let written = 0
  while (written < output.length && cursor.left > 0) {
    const tag = cursor.fixed(1)
    const [kind, size] = [tag & 3, tag >>> 2]
    if (kind === LITERAL) {
      written += cursor.take(1 + (size < 60 ? size : cursor.fixed(size - 59))).copy(output, written)
      continue
    }
    const length = kind === SHORT_COPY ? 4 + (size & 7) : 1 + size
    const distance = kind === SHORT_COPY ? (size >>> 3) * 256 + cursor.fixed(1) : cursor.fixed(2 * (kind - 1))
    if (distance === 0 || distance > written || written + length > output.length) break
    // Copy byte by byte, because Snappy uses overlapping ranges to repeat data.
    for (const end = written + length; written < end; written++) output[written] = output[written - distance] as number
  }
  return output.subarray(0, written)
}
