import { DAY_MS } from '../../base/units.ts'
import type { Height, TimeMs } from '../../protocol/types/index.ts'

/** Returns the next midnight in UTC. */
export const endOfDay = (timeMs: TimeMs): TimeMs => (Math.floor(timeMs / DAY_MS) + 1) * DAY_MS

/** A day's count, as it is kept across a restart. */
interface SavedDay {
  readonly endMs: TimeMs
  /** Height of the last block that was counted. */
  readonly height: Height
  readonly bytes: Readonly<Record<string, number>>
}

const NO_USAGE: ReadonlyMap<string, number> = new Map()

/**
 * Counts the bytes that each organization has added during the UTC day of the newest block.
 *
 * Invariants: the day never moves backwards, and no block is counted twice.
 */
export class DayCount {
  #endMs: TimeMs
  #height: Height
  readonly #bytes: Map<string, number>

  constructor({ endMs, height, bytes }: SavedDay = { endMs: 0, height: 0, bytes: {} }) {
    this.#endMs = endMs
    this.#height = height
    this.#bytes = new Map(Object.entries(bytes))
  }

  addBlock(height: Height, timeMs: TimeMs, own: ReadonlyMap<string, number>): void {
    const endMs = endOfDay(timeMs)
    // Ignore a block that was already counted. A replica re-executes blocks after a crash or a restore.
    if (endMs < this.#endMs || (endMs === this.#endMs && height <= this.#height)) return
    if (endMs > this.#endMs) this.#bytes.clear()
    this.#endMs = endMs
    this.#height = height
    for (const [organization, bytes] of own) this.add(organization, bytes)
  }

  add(organization: string, bytes: number): void {
    this.#bytes.set(organization, (this.#bytes.get(organization) ?? 0) + bytes)
  }

  /**
   * Returns today's bytes by organization. It checks the date itself, because an idle network produces no block to
   * reset the counts at midnight.
   */
  on(nowMs: TimeMs): ReadonlyMap<string, number> {
    return endOfDay(nowMs) === this.#endMs ? this.#bytes : NO_USAGE
  }

  saved(): SavedDay {
    return { endMs: this.#endMs, height: this.#height, bytes: Object.fromEntries(this.#bytes) }
  }
}
