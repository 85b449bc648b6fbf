/** Reads the binary format of WebAssembly. Every read advances or throws, so any input takes linear time. */

export const SECTION = {
  type: 1,
  import: 2,
  function: 3,
  table: 4,
  memory: 5,
  global: 6,
  element: 9,
  code: 10,
  data: 11,
  tag: 13,
} as const

/** Size of a module's header, which holds the magic number and the version. */
export const HEADER_BYTES = 8

export class Reader {
  readonly bytes: Uint8Array
  at = 0

  constructor(bytes: Uint8Array) {
    this.bytes = bytes
  }

  get isDone(): boolean {
    return this.at >= this.bytes.length
  }

  byte(): number {
    this.skip(1)
    return this.bytes[this.at - 1] as number
  }

  /**
   * Reads an unsigned LEB128 integer. It can also be used to skip a signed one, whose returned value must then be
   * ignored.
   */
  number(): number {
    let value = 0
    for (let scale = 1; ; scale *= 128) {
      const byte = this.byte()
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
  }

  skip(length: number): void {
    this.at += length
    if (!(this.at <= this.bytes.length)) throw new Error('it is malformed or truncated')
  }

  /** Reads a length-prefixed byte sequence. */
  sized(): Reader {
    const length = this.number()
    this.skip(length)
    return new Reader(this.bytes.subarray(this.at - length, this.at))
  }

  /** Reads a count, and then calls `read` for each entry. */
  each(read: (reader: Reader, index: number) => unknown): void {
    for (let index = 0, count = this.number(); index < count; index++) read(this, index)
  }
}

export function eachSection(file: Uint8Array, read: (id: number, section: Reader) => void): void {
  const reader = new Reader(file)
  reader.skip(HEADER_BYTES)
  while (!reader.isDone) read(reader.byte(), reader.sized())
}
