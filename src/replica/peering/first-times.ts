import { type Height, LIMITS } from '../../protocol/types/index.ts'

/** Tracks the work that a correct peer needs only once. A voter is charged only if it is repeated (rule P3). */

/**
 * Maximum number of snapshot parts remembered per peer: enough for every chunk of one snapshot, plus the same number of
 * blocks.
 */
const PARTS_MAX = 2 * LIMITS.snapshotChunksMax

/** Tracks the highest height that a peer has voted at or been served, to recognize repeats. It never decreases. */
export class HighWaterMark {
  #highest: Height = 0

  /** Records a range of heights, and returns whether it lies above all earlier ones. */
  advance(from: Height, to: Height = from): boolean {
    const isNew = from > this.#highest
    this.#highest = Math.max(this.#highest, to)
    return isNew
  }
}

/**
 * Tracks the chunks and blocks served to a peer since the newest snapshot was taken, to recognize repeated requests.
 *
 * Invariant: it holds at most `PARTS_MAX` parts. Beyond that, everything counts as a repeat.
 */
export class ServedParts {
  readonly #parts = new Set<string | Height>()
  #snapshot: Height = 0

  /**
   * Records the parts of a reply, and returns whether all of them are new. Returns `false` if the reply is empty or
   * would exceed `PARTS_MAX`.
   */
  add(newestSnapshot: Height, parts: readonly (string | Height)[]): boolean {
    if (newestSnapshot !== this.#snapshot) this.#parts.clear()
    this.#snapshot = newestSnapshot
    const size = this.#parts.size + parts.length
    if (parts.length === 0 || size > PARTS_MAX) return false
    for (const part of parts) this.#parts.add(part)
    return this.#parts.size === size
  }
}
