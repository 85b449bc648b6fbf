import type { Height, TimeMs } from '../../protocol/types/index.js'

/** Unix time has no leap seconds, so each multiple of this is a midnight in UTC. */
const DAY_MS = 86_400_000

/** Returns the next midnight in UTC. */
export const endOfDay = (timeMs: TimeMs): TimeMs => (Math.floor(timeMs / DAY_MS) + 1) * DAY_MS

/** A day's count, as it is kept across a restart. */
interface SavedDay {
  readonly endMs: TimeMs
  /** Height of the last block that was counted. */
  readonly height: Height
  readonly bytes: Readonly<Record<string, number>>
}

const NOTHING: ReadonlyMap<string, number> = new Map()

/** Counts the bytes that each organization's own transactions have added on the day of the newest block. */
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
    // After a crash or a restore, a replica executes blocks again.
    if (endMs < this.#endMs || (endMs === this.#endMs && height <= this.#height)) return
    if (endMs > this.#endMs) this.#bytes.clear()
    this.#endMs = endMs
    this.#height = height
    for (const [organization, bytes] of own) this.add(organization, bytes)
  }

  add(organization: string, bytes: number): void {
    this.#bytes.set(organization, (this.#bytes.get(organization) ?? 0) + bytes)
  }

  /** Returns the bytes by organization. An idle network has no block that begins the new day. */
  on(nowMs: TimeMs): ReadonlyMap<string, number> {
    return endOfDay(nowMs) === this.#endMs ? this.#bytes : NOTHING
  }

  saved(): SavedDay {
    return { endMs: this.#endMs, height: this.#height, bytes: Object.fromEntries(this.#bytes) }
  }
}
