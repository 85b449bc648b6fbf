import { randomUUID } from 'node:crypto'
import { appendFileSync, closeSync, openSync, readSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { EtalonError } from '../../../base/errors.ts'
import type { ArchivedRecord } from '../archive/archive-store.ts'
import { keyHashOf, prefixOf } from '../archive/tree.ts'
import { entryOf, rowOf } from './runs.ts'

/** Number of characters buffered in memory before they are appended to the files. */
const BUFFER_LENGTH = 8 * 1024 * 1024
/** Number of bytes read from a file at once. */
const LIST_BYTES = 16 * 1024 * 1024
const NEWLINE = 0x0a
const SPACE = 0x20

/**
 * Groups records by the prefix of their instrument's key hash, using temporary files because they may not fit in
 * memory.
 */
export class Spill {
  readonly #folder: string
  readonly #bits: number
  readonly #lines = new Map<number, string[]>()
  /** File descriptors by prefix. */
  readonly #files = new Map<number, number>()
  /** The CRC-32 of each file, by prefix. */
  readonly #checksums = new Map<number, number>()
  #length = 0

  constructor(folder: string, bits: number) {
    this.#folder = folder
    this.#bits = bits
  }

  add(archived: ArchivedRecord): void {
    const prefix = this.#bits === 0 ? 0 : prefixOf(keyHashOf(archived.instrument), this.#bits)
    const line = `${archived.instrument} ${JSON.stringify(rowOf(archived))}\n`
    const lines = this.#lines.get(prefix)
    if (lines === undefined) this.#lines.set(prefix, [line])
    else lines.push(line)
    this.#length += line.length
    if (this.#length >= BUFFER_LENGTH) this.#flush()
  }

  #flush(): void {
    for (const [prefix, lines] of this.#lines) {
      const file = this.#files.get(prefix) ?? this.#open(prefix)
      const bytes = Buffer.from(lines.join(''))
      appendFileSync(file, bytes)
      this.#checksums.set(prefix, crc32(bytes, this.#checksums.get(prefix) ?? 0))
    }
    this.#lines.clear()
    this.#length = 0
  }

  /**
   * Opens a temporary file and unlinks it at once, so that a crash leaves behind no copies of records that an erasure
   * would miss.
   */
  #open(prefix: number): number {
    const path = join(this.#folder, `.etalon-closing-${randomUUID()}`)
    const file = openSync(path, 'ax+', 0o600)
    this.#files.set(prefix, file)
    rmSync(path)
    return file
  }

  /**
   * Yields the records with a prefix in the order in which they were added, and deletes their file.
   * @throws EtalonError `gateway/store-failed` if the file has changed. A closing that lacked some of its records would
   * still delete their pages
   */
  *take(prefix: number): Generator<readonly ArchivedRecord[]> {
    this.#flush()
    const file = this.#files.get(prefix)
    if (file === undefined) return
    this.#files.delete(prefix)
    const checksum = this.#checksums.get(prefix)
    this.#checksums.delete(prefix)
    const buffer = Buffer.allocUnsafe(LIST_BYTES)
    try {
      if (checksumOf(file, buffer) !== checksum)
        throw new EtalonError('gateway/store-failed', `a temporary file in ${this.#folder} is damaged`)
      let position = 0
      for (;;) {
        const bytesRead = readSync(file, buffer, 0, LIST_BYTES, position)
        const { records, length } = parseLines(buffer.subarray(0, bytesRead))
        if (length === 0) break
        position += length
        yield records
      }
    } finally {
      closeSync(file)
    }
  }

  remove(): void {
    for (const file of this.#files.values()) closeSync(file)
    this.#files.clear()
  }
}

function checksumOf(file: number, buffer: Buffer): number {
  let checksum = 0
  for (let position = 0; ;) {
    const bytesRead = readSync(file, buffer, 0, buffer.length, position)
    if (bytesRead === 0) return checksum
    checksum = crc32(buffer.subarray(0, bytesRead), checksum)
    position += bytesRead
  }
}

/** Parses the complete lines at the start of a buffer. @returns their records, and their length in bytes */
function parseLines(bytes: Buffer): { readonly records: readonly ArchivedRecord[]; readonly length: number } {
  const records: ArchivedRecord[] = []
  let start = 0
  for (;;) {
    const end = bytes.indexOf(NEWLINE, start)
    if (end === -1) return { records, length: start }
    const space = bytes.indexOf(SPACE, start)
    const instrument = bytes.toString('latin1', start, space)
    records.push(entryOf(instrument, JSON.parse(bytes.toString('utf8', space, end))) as ArchivedRecord)
    start = end + 1
  }
}
