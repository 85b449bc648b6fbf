import { lengthOfParts, type Parts } from '../base/parts.ts'
import { KIB } from '../base/units.ts'
import type { TrafficClass } from '../protocol/ports.ts'
import type { CounterName, TransportCounters } from './counters.ts'
import { FRAME_HEADER_BYTES, writeFrameHeader } from './framing.ts'
import { OUTBOX_FRAME_OVERHEAD_BYTES, WRITE_BYTES_MAX } from './limits.ts'
import type { SendEnd } from './stream-ends.ts'

/** Longest frame that is copied, in bytes. For longer ones, passing one more buffer to the socket is cheaper. */
export const COPIED_FRAME_BYTES_MAX = 4 * KIB

const isCopied = ({ length }: Uint8Array): boolean => length <= COPIED_FRAME_BYTES_MAX

export interface OutboxOptions {
  readonly traffic: TrafficClass
  /** Longest accepted frame, in bytes. */
  readonly frameBytesMax: number
  /** Maximum queued bytes. Each frame is charged an extra `OUTBOX_FRAME_OVERHEAD_BYTES`. */
  readonly outboxBytesMax: number
}

/**
 * The send queue for one peer and traffic class. A `write` system call costs as much as ten small messages, so small
 * frames are packed into one buffer. Large ones are never copied, and are split if they exceed one write.
 *
 * Invariants:
 * - Frames are written in order, and only the first can be partly written.
 * - `queuedBytes` exceeds `outboxBytesMax` only if the queue holds a single frame.
 */
export class Outbox {
  readonly #options: OutboxOptions
  readonly #counters: TransportCounters
  // Precomputed counter names, because these two are used for every frame.
  readonly #framesOut: CounterName
  readonly #bytesOut: CounterName
  #frames: Uint8Array[] = []
  #index = 0
  /** Bytes of the first frame that are already written, without its header. */
  #written = 0
  #queuedBytes = 0

  constructor(options: OutboxOptions, counters: TransportCounters) {
    this.#options = options
    this.#counters = counters
    this.#framesOut = `framesOut.${options.traffic}`
    this.#bytesOut = `bytesOut.${options.traffic}`
  }

  /** Queued bytes, including the per-frame overhead. */
  get queuedBytes(): number {
    return this.#queuedBytes
  }

  get isEmpty(): boolean {
    return this.#index === this.#frames.length
  }

  /**
   * Queues a frame, which must not change afterwards. Returns `false` when the frame is too long or the outbox is full,
   * and counts either case. An empty outbox accepts any frame of allowed length.
   */
  offer(frame: Uint8Array): boolean {
    const { traffic, frameBytesMax, outboxBytesMax } = this.#options
    if (frame.length > frameBytesMax) {
      this.#counters.add(`sendRefused.oversize.${traffic}`)
      return false
    }
    const cost = frame.length + OUTBOX_FRAME_OVERHEAD_BYTES
    if (this.#queuedBytes + cost > outboxBytesMax && !this.isEmpty) {
      this.#counters.add(`sendRefused.full.${traffic}`)
      return false
    }
    this.#frames.push(frame)
    this.#queuedBytes += cost
    return true
  }

  /**
   * Writes until the outbox is empty, the stream accepts no more, or `budgetBytes` is reached. The budget may be
   * exceeded by less than WRITE_BYTES_MAX. Returns the number of bytes written.
   */
  flush(end: SendEnd, budgetBytes: number): number {
    let total = 0
    while (!this.isEmpty && total < budgetBytes && end.writable()) {
      const piece = this.#nextPiece()
      total += lengthOfParts(piece)
      end.send(piece)
    }
    return total
  }

  /** Discards all waiting frames, including one that was written in part, and counts them. */
  discard(): void {
    this.#counters.add(`framesDiscarded.${this.#options.traffic}`, this.#frames.length - this.#index)
    this.#frames = []
    this.#index = 0
    this.#written = 0
    this.#queuedBytes = 0
  }

  #nextPiece(): Parts {
    const first = this.#frames[this.#index] as Uint8Array
    if (this.#written > 0 || first.length + FRAME_HEADER_BYTES > WRITE_BYTES_MAX) return this.#cutLongFrame(first)
    let size = 0
    let copiedBytes = 0
    let count = 0
    for (let i = this.#index; i < this.#frames.length; i++) {
      const frame = this.#frames[i] as Uint8Array
      const next = size + FRAME_HEADER_BYTES + frame.length
      if (next > WRITE_BYTES_MAX) break
      size = next
      copiedBytes += FRAME_HEADER_BYTES + (isCopied(frame) ? frame.length : 0)
      count += 1
    }
    return this.#pack(count, copiedBytes)
  }

  /** Takes frames from the queue. Headers and small frames are copied into one buffer, which large frames interrupt. */
  #pack(count: number, copiedBytes: number): Parts {
    const copied = Buffer.allocUnsafe(copiedBytes)
    const parts: Uint8Array[] = []
    let start = 0
    let offset = 0
    for (let i = 0; i < count; i++) {
      const frame = this.#frames[this.#index] as Uint8Array
      writeFrameHeader(copied, offset, frame.length)
      offset += FRAME_HEADER_BYTES
      if (isCopied(frame)) {
        copied.set(frame, offset)
        offset += frame.length
      } else {
        parts.push(copied.subarray(start, offset), frame)
        start = offset
      }
      this.#shift(frame)
    }
    if (parts.length === 0) return copied
    if (start < offset) parts.push(copied.subarray(start))
    return parts
  }

  #cutLongFrame(frame: Uint8Array): Parts {
    let piece: Parts
    if (this.#written === 0) {
      // Send the header together with the first part, which saves a TLS record and a system call.
      const header = Buffer.allocUnsafe(FRAME_HEADER_BYTES)
      writeFrameHeader(header, 0, frame.length)
      this.#written = WRITE_BYTES_MAX - FRAME_HEADER_BYTES
      piece = [header, frame.subarray(0, this.#written)]
    } else {
      piece = frame.subarray(this.#written, this.#written + WRITE_BYTES_MAX)
      this.#written += piece.length
    }
    if (this.#written === frame.length) this.#shift(frame)
    return piece
  }

  #shift(frame: Uint8Array): void {
    this.#counters.add(this.#framesOut)
    this.#counters.add(this.#bytesOut, frame.length)
    this.#queuedBytes -= frame.length + OUTBOX_FRAME_OVERHEAD_BYTES
    this.#written = 0
    this.#index += 1
    if (this.#index === this.#frames.length) {
      this.#frames = []
      this.#index = 0
    } else if (this.#index >= 1024) {
      // An outbox that never drains completely must still release the frames it has sent.
      this.#frames.splice(0, this.#index)
      this.#index = 0
    }
  }
}
