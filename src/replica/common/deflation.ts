import { constants, deflateRawSync, inflateRawSync } from 'node:zlib'
import { decodeFrame, encodeFrame, type Frame } from '../../protocol/codec/frame.ts'
import { INFLATED_BYTES_MAX } from '../../protocol/codec/packed-frames.ts'
import type { Sha256 } from '../../protocol/codec/statements.ts'

/** Compresses frames for one hop. Hashes and signatures cover the inflated bytes, so nothing stored depends on zlib. */

/** Smaller frames save less than it costs to set up the compressor. */
const DEFLATED_BYTES_MIN = 256
/** A frame travels compressed only if that leaves at most this share of its size. */
const RATIO_MAX = 0.95
/** After a frame that did not shrink, this many times its size is sent without trying. */
const SKIPPED_SIZES = 32
/** The kinds of frames that may be compressed. */
const BULK: ReadonlySet<Frame['kind']> = new Set(['batch', 'reply', 'snapshot-reply', 'checkpoint-reply'])

/** Compresses one sender's encoded frames, and mostly leaves incompressible data alone. */
export class Deflater {
  #skippedBytes = 0

  /** Returns a frame that is smaller, or else the same bytes. */
  pack(frame: Uint8Array): Uint8Array {
    const { length } = frame
    if (length < DEFLATED_BYTES_MIN || length > INFLATED_BYTES_MAX) return frame
    if (this.#skippedBytes > 0) {
      this.#skippedBytes -= length
      return frame
    }
    const data = deflateRawSync(frame, { level: constants.Z_BEST_SPEED })
    const packed = encodeFrame({ kind: 'deflated', data, length })
    if (packed.length <= RATIO_MAX * length) return packed
    this.#skippedBytes = SKIPPED_SIZES * length
    return frame
  }
}

export interface Unpacked {
  /** `undefined` if the frame is malformed. */
  readonly frame: Frame | undefined
  /** The size that its sender is charged for. That of a compressed frame is the one that it declares. */
  readonly bytes: number
}

/**
 * Decodes a frame, and inflates it if it is compressed.
 * @param inflatedBytesMax a frame that declares more counts as malformed
 */
export function unpackFrame(sha256: Sha256, bytes: Uint8Array, inflatedBytesMax = INFLATED_BYTES_MAX): Unpacked {
  const outer = decodeFrame(sha256, bytes)
  if (outer?.kind !== 'deflated') return { frame: outer, bytes: bytes.length }
  const { data, length } = outer
  if (length > inflatedBytesMax) return { frame: undefined, bytes: bytes.length }
  const inflated = inflate(data, length)
  const frame = inflated?.length === length ? decodeFrame(sha256, inflated) : undefined
  return { frame: frame && BULK.has(frame.kind) ? frame : undefined, bytes: Math.max(length, bytes.length) }
}

function inflate(data: Uint8Array, length: number): Uint8Array | undefined {
  try {
    // One chunk that is a little too long saves both a copy and a second chunk.
    return inflateRawSync(data, { maxOutputLength: length, chunkSize: length + constants.Z_MIN_CHUNK })
  } catch {
    return undefined
  }
}
