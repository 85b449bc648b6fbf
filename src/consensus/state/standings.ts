import type { ReplicaId } from '../../protocol/types/index.js'

/**
 * Number of strikes at which a lane loses its standing. A proposed batch adds a strike if more than f peers had to
 * fetch it, and removes one otherwise.
 */
const STRIKES_MAX = 3
/** Duration of a lane's first loss of standing, in ms. */
const LOST_MS = 60_000
/** Maximum number of times that `LOST_MS` doubles for a repeat offender. */
const LOST_DOUBLINGS_MAX = 3
/** Time in good standing after which a lane's earlier penalties are forgotten, in ms. */
const CLEAN_MS = 600_000

interface Standing {
  strikes: number
  lostUntilMs: number
  losses: number
}

/**
 * The leader's record of how often peers had to fetch each lane's batches, and of which lanes have lost their standing
 * as a result (rule L5).
 *
 * Invariant: a lane collects no strikes while it is without standing, so every penalty expires.
 */
export class Standings {
  readonly #byLane = new Map<ReplicaId, Standing>()

  strike(lane: ReplicaId, nowMs: number): void {
    const standing = this.#byLane.get(lane) ?? { strikes: 0, lostUntilMs: Number.NEGATIVE_INFINITY, losses: 0 }
    this.#byLane.set(lane, standing)
    if (standing.lostUntilMs > nowMs) return
    standing.strikes += 1
    if (standing.strikes < STRIKES_MAX) return
    if (nowMs - standing.lostUntilMs >= CLEAN_MS) standing.losses = 0
    standing.lostUntilMs = nowMs + LOST_MS * 2 ** Math.min(standing.losses, LOST_DOUBLINGS_MAX)
    standing.losses += 1
    standing.strikes = 0
  }

  credit(lane: ReplicaId): void {
    const standing = this.#byLane.get(lane)
    if (standing !== undefined) standing.strikes = Math.max(0, standing.strikes - 1)
  }

  /** Returns the lanes that have lost their standing. */
  lost(nowMs: number): readonly ReplicaId[] {
    if (this.#byLane.size === 0) return []
    return [...this.#byLane].filter(([, { lostUntilMs }]) => lostUntilMs > nowMs).map(([lane]) => lane)
  }
}
