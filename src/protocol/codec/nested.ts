import protobuf from 'protobufjs/minimal.js'

/**
 * Nests an encoded message in a field of another one without copying it. A transaction travels inside a batch, a frame,
 * a log record and a block, and a fresh buffer at each level makes V8 run full garbage collections.
 */

/** Encodings shorter than this many bytes are copied, which is cheaper than tracking their buffers. */
export const ROOMY_BYTES_MIN = 2_048
/** Spare bytes before and after a long encoding. They fit the other fields of a `Batch` and of its `Frame`. */
const ROOM = { before: 16, after: 96 } as const

/**
 * Maps an encoding to the allocation around it, whose other bytes are unused.
 *
 * Invariant: an allocation has at most one entry, for the outermost encoding in it. So each byte is written only once,
 * and an encoding never changes while a socket or the disk reads it.
 */
const allocations = new WeakMap<Uint8Array, Uint8Array>()

const LENGTH_DELIMITED = 2

/** Returns the tag and the length that precede a `bytes` field with a number below 16. */
export function fieldPrefix(field: number, length: number): Uint8Array {
  const prefix = [(field << 3) | LENGTH_DELIMITED]
  let rest = length
  for (; rest > 0x7f; rest >>>= 7) prefix.push((rest & 0x7f) | 0x80)
  prefix.push(rest)
  return new Uint8Array(prefix)
}

/** Like `writer.finish`, but leaves room around a long encoding for `nestInPlace`. */
export function finishWithRoom(writer: protobuf.Writer): Uint8Array {
  if (writer.pos < ROOMY_BYTES_MIN) return writer.finish()
  const allocation = protobuf.Writer.alloc(ROOM.before + writer.pos + ROOM.after)
  writer.finishInto(allocation, ROOM.before)
  const bytes = allocation.subarray(ROOM.before, ROOM.before + writer.pos)
  allocations.set(bytes, allocation)
  return bytes
}

/**
 * Encodes a message whose first field is `inner`, by writing around it. Returns `undefined` if `inner` has too little
 * room, or has been nested before.
 * @param rest encodes the message's other fields
 */
export function nestInPlace(field: number, inner: Uint8Array, rest: () => Uint8Array): Uint8Array | undefined {
  const allocation = inner.length < ROOMY_BYTES_MIN ? undefined : allocations.get(inner)
  if (allocation === undefined) return undefined
  const prefix = fieldPrefix(field, inner.length)
  const suffix = rest()
  const start = inner.byteOffset - allocation.byteOffset - prefix.length
  const end = start + prefix.length + inner.length + suffix.length
  if (start < 0 || end > allocation.length) return undefined
  allocations.delete(inner)
  allocation.set(prefix, start)
  allocation.set(suffix, end - suffix.length)
  const outer = allocation.subarray(start, end)
  allocations.set(outer, allocation)
  return outer
}
