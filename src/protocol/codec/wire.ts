import './protobuf.ts'
import protobuf from 'protobufjs/minimal.js'
import { etalon } from './generated/wire.js'
import { finishWithRoom } from './nested.ts'

export { etalon as wire }

interface Decoder<T> {
  decode(reader: protobuf.Reader): T
}

interface Encoder<P> {
  encode(message: P, writer: protobuf.Writer): protobuf.Writer
}

/**
 * Maximum number of fields in a message, including nested ones. A two-byte field can take about 100 bytes once it is
 * decoded, so a limit on the message's length is not enough.
 */
export const FIELDS_MAX = {
  /** Enough for a full batch, or for a certificate of the largest view. */
  plain: 1_024,
  /** Enough for a certificate for each height of a window, or for the receipts of the largest block. */
  lists: 40_000,
  /** Only for data that the reader has requested, such as the rows of a snapshot. */
  bulk: 1_000_000,
} as const

type CountingReader = protobuf.Reader & { fieldsLeft: number }

function countedTag(this: CountingReader): number {
  this.fieldsLeft -= 1
  if (this.fieldsLeft < 0) throw new RangeError('too many fields')
  return protobuf.Reader.prototype.tag.call(this)
}

/**
 * Decodes a protobuf message. Returns `undefined` if the bytes are malformed or have too many fields. Byte fields are
 * views of the input.
 */
export function decodeWire<T>(
  type: Decoder<T>,
  input: Uint8Array,
  fieldsMax: number = FIELDS_MAX.plain,
): T | undefined {
  try {
    const reader = protobuf.Reader.create(input) as CountingReader
    reader.fieldsLeft = fieldsMax
    reader.tag = countedTag
    return type.decode(reader)
  } catch {
    return undefined
  }
}

/**
 * How many extra bytes of its underlying buffer a decoded field may keep alive, beyond twice its own length. This is
 * the size of one socket read.
 */
const PINNED_BYTES_MAX = 64 * 1024

/**
 * Copies the bytes if they are a small view into a large buffer, so that they are safe to retain. Memory limits count
 * only the view's length, and a peer could otherwise pin a 16 MiB frame with a few bytes.
 */
export const unpinned = (bytes: Uint8Array): Uint8Array =>
  bytes.buffer.byteLength > 2 * bytes.length + PINNED_BYTES_MAX ? new Uint8Array(bytes) : bytes

/** The shared writer is discarded if its buffer grows beyond this size. */
const KEPT_LENGTH = 1024 * 1024

/** A writer that is reused for all messages, to avoid growing a new buffer each time. */
let shared: protobuf.Writer | undefined

export function encodeWire<P>(type: Encoder<P>, message: P): Uint8Array {
  return encodeWith((writer) => type.encode(message, writer))
}

/** Like `encodeWire`, for a message that will be nested in another one (see `nestInPlace`). */
export function encodeWithRoom<P>(type: Encoder<P>, message: P): Uint8Array {
  return encodeWith((writer) => type.encode(message, writer), true)
}

/** Encodes many messages into one buffer, and returns a view of each. */
export function encodeEach<T>(
  items: readonly T[],
  encode: (item: T, index: number, writer: protobuf.Writer) => void,
): Uint8Array[] {
  const ends: number[] = []
  const all = encodeWith((writer) => {
    for (const item of items) {
      encode(item, ends.length, writer)
      ends.push(writer.pos)
    }
  })
  return ends.map((end, i) => all.subarray(i === 0 ? 0 : ends[i - 1], end))
}

function encodeWith(write: (writer: protobuf.Writer) => void, leavesRoom = false): Uint8Array {
  const writer = shared ?? protobuf.Writer.create()
  // Take the writer out of the cache while it is in use, so that an error cannot leave a half-written message in it.
  shared = undefined
  write(writer)
  const bytes = leavesRoom ? finishWithRoom(writer) : writer.finish()
  if (writer.buf.length <= KEPT_LENGTH) shared = writer.reset()
  return bytes
}
