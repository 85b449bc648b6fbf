import type { ReplicaId } from '../../protocol/types/index.js'

/** Excess of fetched batches over others at which a lane loses its standing. */
const STRIKES_MAX = 3
/** Duration of the first loss, ms. */
const LOST_MS = 60_000
/** Number of further losses that each double it. */
const LOST_DOUBLINGS_MAX = 3
/** Time with standing after which losses are forgotten, ms. */
const CLEAN_MS = 600_000

interface Standing {
  strikes: number
  lostUntilMs: number
  losses: number
}

/**
 * How often each lane made others fetch its batches, as the leader sees it (rule L5).
 *
 * Invariant: a lane without standing collects no strikes, so every loss ends.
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
