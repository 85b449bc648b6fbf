import { randomUUID } from 'node:crypto'
import { appendFileSync, closeSync, openSync, readSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ArchivedRecord } from '../archive/archive-store.js'
import { keyHashOf, prefixOf } from '../archive/tree.js'
import { entryOf, rowOf } from './runs.js'

/** Records that wait in memory before they are appended to their files, characters. */
const BUFFER_LENGTH = 8 * 1024 * 1024
/** Part of a file that is read at once, bytes. */
const LIST_BYTES = 16 * 1024 * 1024

/** Sorts more records than fit into memory by the prefix of their instrument's key hash, in temporary files. */
export class Spill {
  readonly #folder: string
  readonly #bits: number
  readonly #lines = new Map<number, string[]>()
  /** File descriptors by prefix. */
  readonly #files = new Map<number, number>()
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
    for (const [prefix, lines] of this.#lines)
      appendFileSync(this.#files.get(prefix) ?? this.#open(prefix), lines.join(''))
    this.#lines.clear()
    this.#length = 0
  }

  /** The file keeps no name, so that no crash leaves records where an erasure would miss them. */
  #open(prefix: number): number {
    const path = join(this.#folder, `.etalon-closing-${randomUUID()}`)
    const file = openSync(path, 'ax+', 0o600)
    this.#files.set(prefix, file)
    rmSync(path)
    return file
  }

  /** Yields the records with a prefix in the order in which they were added, and deletes their file. */
  *take(prefix: number): Generator<readonly ArchivedRecord[]> {
    this.#flush()
    const file = this.#files.get(prefix)
    if (file === undefined) return
    this.#files.delete(prefix)
    const buffer = Buffer.allocUnsafe(LIST_BYTES)
    try {
      for (let position = 0; ; ) {
        const read = buffer.subarray(0, readSync(file, buffer, 0, LIST_BYTES, position))
        const records: ArchivedRecord[] = []
        let at = 0
        for (let end = read.indexOf(10); end !== -1; at = end + 1, end = read.indexOf(10, at)) {
          const space = read.indexOf(32, at)
          records.push(
            entryOf(
              read.toString('latin1', at, space),
              JSON.parse(read.toString('utf8', space, end)),
            ) as ArchivedRecord,
          )
        }
        if (at === 0) break
        position += at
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
