/** Types of fields by their encoding. Strings are bytes here. */
type FieldType = 'uint32' | 'uint64' | 'fixed32' | 'bytes'

/** The fields of a message by number, from 1. At most 15 fields, none of them repeated or a message. */
export type Layout = readonly FieldType[]

const WIRE_TYPES: Readonly<Record<FieldType, number>> = { uint32: 0, uint64: 0, bytes: 2, fixed32: 5 }

/** Bits of a byte of a varint that belong to its value. The remaining one tells that more bytes follow. */
const VALUE_BITS = 0x7f
/** Longest varints, in bytes. 56 bits cover all safe integers. */
const UINT64_LENGTH = 8
const SIZE_LENGTH = 4

/**
 * Returns whether a message is in the only encoding that `encodeWire` returns: its fields are known and ascend, none of
 * them is a default, and its numbers are minimal. To encode the decoded message again and to compare the bytes gives
 * the same answer, but costs five times as much.
 */
export function isExact(layout: Layout, bytes: Uint8Array): boolean {
  let field = 0
  let at = 0
  while (at < bytes.length) {
    const tag = bytes[at] as number
    const type = layout[(tag >> 3) - 1]
    if (type === undefined || tag >> 3 <= field || (tag & 7) !== WIRE_TYPES[type]) return false
    field = tag >> 3
    const end = fieldEnd(type, bytes, at + 1)
    if (end === undefined) return false
    at = end
  }
  return at === bytes.length
}

/** Returns the end of the value of a field, or `undefined` if it has another encoding. */
function fieldEnd(type: FieldType, bytes: Uint8Array, at: number): number | undefined {
  if (type === 'fixed32') return isZero32(bytes, at) ? undefined : at + 4
  const end = numberEnd(bytes, at)
  if (end === undefined) return undefined
  const length = end - at
  if (type === 'bytes') return length <= SIZE_LENGTH ? end + numberAt(bytes, at, end) : undefined
  const fits =
    type === 'uint64' ? length <= UINT64_LENGTH : length < 5 || (length === 5 && (bytes[end - 1] as number) < 16)
  return fits ? end : undefined
}

/** Returns the end of a minimal varint other than zero. An overlong one ends with a zero byte, as zero itself does. */
function numberEnd(bytes: Uint8Array, start: number): number | undefined {
  let at = start
  while ((bytes[at] as number) > VALUE_BITS) at += 1
  return at >= bytes.length || bytes[at] === 0 ? undefined : at + 1
}

function numberAt(bytes: Uint8Array, start: number, end: number): number {
  let value = 0
  for (let at = end - 1; at >= start; at--) value = (value << 7) | ((bytes[at] as number) & VALUE_BITS)
  return value
}

const isZero32 = (bytes: Uint8Array, at: number): boolean =>
  bytes[at] === 0 && bytes[at + 1] === 0 && bytes[at + 2] === 0 && bytes[at + 3] === 0
