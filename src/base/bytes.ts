import { NodeBuffer } from './node-buffer.ts'

const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'))

/**
 * A reusable buffer for small inputs. V8 keeps arrays of up to 64 bytes on its heap, and must move such an array off
 * the heap to pass it to native code. Copying the bytes into this buffer is cheaper.
 */
const smallCopy = new Uint8Array(64)

/** Encodes as lower-case hexadecimal. */
export function toHex(bytes: Uint8Array): string {
  if (bytes.length > smallCopy.length) return hexOfRange(bytes, 0, bytes.length)
  smallCopy.set(bytes)
  return hexOfRange(smallCopy, 0, bytes.length)
}

/** Like `toHex` of a subarray, without creating the view. */
export function hexOfRange(bytes: Uint8Array, start: number, end: number): string {
  if (NodeBuffer !== undefined) return NodeBuffer.prototype.hexSlice.call(bytes, start, end)
  let text = ''
  for (let at = start; at < end; at++) text += HEX[bytes[at] as number]
  return text
}

/** Values of the characters 0 to 9 and a to f, by character code; -1 for all others. */
const DIGITS = Int8Array.from({ length: 128 }, (_, code) => '0123456789abcdef'.indexOf(String.fromCharCode(code)))

/** Returns the value of a lower-case hexadecimal digit, or -1 for any other character. */
export const hexDigitAt = (text: string, at: number): number => DIGITS[text.charCodeAt(at)] ?? -1

/** Parses lower-case hexadecimal of an exact length in bytes. Returns `undefined` for anything else. */
export function fromHex(text: string, length: number = text.length / 2): Uint8Array | undefined {
  if (text.length !== length * 2) return undefined
  const bytes = new Uint8Array(length)
  // The bitwise OR of all digit values. It is negative if any character is not a hex digit.
  let all = 0
  for (let i = 0; i < length; i++) {
    const high = hexDigitAt(text, 2 * i)
    const low = hexDigitAt(text, 2 * i + 1)
    all |= high | low
    bytes[i] = (high << 4) | low
  }
  return all < 0 ? undefined : bytes
}

/** Encodes as standard base64 with padding. */
export const toBase64 = (bytes: Uint8Array): string => bytes.toBase64()

/** Parses base64 strictly: accepts only the encoding that `toBase64` returns. */
export function fromBase64(text: string): Uint8Array | undefined {
  // Callers pass members of unchecked JSON.
  if (typeof text !== 'string') return undefined
  try {
    const bytes = Uint8Array.fromBase64(text)
    // The built-in also accepts white space, missing padding and stray bits, which contracts must refuse.
    return bytes.toBase64() === text ? bytes : undefined
  } catch (error) {
    if (error instanceof SyntaxError) return undefined
    throw error
  }
}

const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

export const utf8 = (text: string): Uint8Array => encoder.encode(text)

export const utf8Length = (text: string): number => NodeBuffer?.byteLength(text) ?? utf8(text).length

/** Writes a string as UTF-8 into `target`, which must have enough room. Returns the number of bytes written. */
export function writeUtf8(text: string, target: Uint8Array, at: number): number {
  if (NodeBuffer !== undefined) return NodeBuffer.prototype.utf8Write.call(target, text, at, target.length - at)
  return encoder.encodeInto(text, target.subarray(at)).written
}

/** Decodes UTF-8 strictly. Returns `undefined` when the bytes are not well-formed. */
export function fromUtf8(bytes: Uint8Array): string | undefined {
  try {
    // Try Node's `utf8Slice` first. It is faster than the strict decoder, but replaces malformed bytes with U+FFFD, so
    // the strict decoder is still needed if that character appears.
    const text = NodeBuffer?.prototype.utf8Slice?.call(bytes, 0, bytes.length)
    return text?.includes('\ufffd') === false ? text : decoder.decode(bytes)
  } catch {
    return undefined
  }
}

export function concatBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const out = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0))
  let at = 0
  for (const part of parts) {
    out.set(part, at)
    at += part.length
  }
  return out
}

/** Copies a small number of bytes. At that size, a loop is faster than creating a subarray. */
export function copyFew(source: Uint8Array, from: number, length: number, target: Uint8Array, at: number): void {
  for (let i = 0; i < length; i++) target[at + i] = source[from + i] as number
}

/**
 * Views bytes as 32-bit words. Their offset and length must be multiples of four. The offset of a newly allocated
 * `Buffer` always is.
 */
export const wordsOf = (bytes: Uint8Array): Int32Array =>
  new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length / 4)

/** Like `copyFew`, and several times as fast. Positions and length are in bytes, and must be multiples of four. */
export function copyWords(source: Int32Array, from: number, length: number, target: Int32Array, at: number): void {
  for (let i = 0; i < length >> 2; i++) target[(at >> 2) + i] = source[(from >> 2) + i] as number
}

export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true
  if (a.length !== b.length) return false
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false
  return true
}

export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    const difference = (a[i] as number) - (b[i] as number)
    if (difference !== 0) return difference
  }
  return a.length - b.length
}

/** Compares two texts by their UTF-8 bytes without encoding them. */
export function compareUtf8(a: string, b: string): number {
  const length = Math.min(a.length, b.length)
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i)
    const y = b.charCodeAt(i)
    if (x !== y) return rank(x) - rank(y)
  }
  return a.length - b.length
}

/** Ranks surrogates after all other code units, because they encode code points above U+FFFF. */
function rank(unit: number): number {
  if (unit < 0xd800) return unit
  return unit < 0xe000 ? unit + 0x2000 : unit - 0x800
}
