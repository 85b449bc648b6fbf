import { type Height, LIMITS } from '../../protocol/types/index.js'

/** Remembered parts of snapshots: all chunks of one, and as many blocks. */
const PARTS_MAX = 2 * LIMITS.snapshotChunksMax

/** Recognises the work that a correct peer needs once. Only repetitions cost it processor time (rule P3). */
export class FirstTimes {
  readonly #highest = { propose: 0, write: 0, accept: 0, blocks: 0 }
  readonly #parts = new Set<string | Height>()
  #snapshot: Height = 0

  /** Notes the height of a vote, or the heights of served blocks. Returns whether they lie above all earlier ones. */
  heights(of: 'propose' | 'write' | 'accept' | 'blocks', from: Height, to: Height = from): boolean {
    const highest = this.#highest[of]
    this.#highest[of] = Math.max(highest, to)
    return from > highest
  }

  /** Notes served chunks or blocks of a snapshot. Returns whether all are new since the newest snapshot was taken. */
  parts(newest: Height, parts: readonly (string | Height)[]): boolean {
    if (newest !== this.#snapshot) this.#parts.clear()
    this.#snapshot = newest
    const size = this.#parts.size + parts.length
    if (parts.length === 0 || size > PARTS_MAX) return false
    for (const part of parts) this.#parts.add(part)
    return this.#parts.size === size
  }
}
