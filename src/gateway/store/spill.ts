import { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Kept } from '../archive/archive-store.js'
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
  #length = 0

  constructor(folder: string, bits: number) {
    this.#folder = folder
    this.#bits = bits
    this.remove()
    mkdirSync(folder, { mode: 0o700 })
  }

  add(kept: Kept): void {
    const prefix = this.#bits === 0 ? 0 : prefixOf(keyHashOf(kept.instrument), this.#bits)
    const line = `${kept.instrument} ${JSON.stringify(rowOf(kept))}\n`
    const lines = this.#lines.get(prefix)
    if (lines === undefined) this.#lines.set(prefix, [line])
    else lines.push(line)
    this.#length += line.length
    if (this.#length >= BUFFER_LENGTH) this.#flush()
  }

  #flush(): void {
    for (const [prefix, lines] of this.#lines)
      appendFileSync(join(this.#folder, String(prefix)), lines.join(''), { mode: 0o600 })
    this.#lines.clear()
    this.#length = 0
  }

  /** Yields the records with a prefix in the order in which they were added, and deletes their file. */
  *take(prefix: number): Generator<readonly Kept[]> {
    this.#flush()
    const path = join(this.#folder, String(prefix))
    if (!existsSync(path)) return
    const file = openSync(path, 'r')
    const buffer = Buffer.allocUnsafe(LIST_BYTES)
    try {
      for (let position = 0; ; ) {
        const read = buffer.subarray(0, readSync(file, buffer, 0, LIST_BYTES, position))
        const records: Kept[] = []
        let at = 0
        for (let end = read.indexOf(10); end !== -1; at = end + 1, end = read.indexOf(10, at)) {
          const space = read.indexOf(32, at)
          records.push(
            entryOf(read.toString('latin1', at, space), JSON.parse(read.toString('utf8', space, end))) as Kept,
          )
        }
        if (at === 0) break
        position += at
        yield records
      }
    } finally {
      closeSync(file)
    }
    rmSync(path)
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }
}
