/**
 * Reads fields sequentially from a LevelDB file that may be damaged.
 *
 * Invariant: reading past the end never throws. Numbers read as zero, and `left` becomes negative.
 */
export class ByteCursor {
  readonly #bytes: Buffer
  at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  /** The number of unread bytes. It is negative after a read past the end. */
  get left(): number {
    return this.#bytes.length - this.at
  }

  /** Reads a little-endian number. */
  fixed(length: number): number {
    let value = 0
    for (let i = 0; i < length; i++) value += (this.#bytes[this.at++] ?? 0) * 256 ** i
    return value
  }

  varint(): number {
    let value = 0
    for (let shift = 0, byte = 0x80; byte >= 0x80 && shift < 64; shift += 7) {
      byte = this.#bytes[this.at++] ?? 0
      value += (byte & 0x7f) * 2 ** shift
    }
    return value
  }

  take(length: number): Buffer {
    const taken = this.#bytes.subarray(this.at, this.at + length)
    this.at += length
    return taken
  }
}
