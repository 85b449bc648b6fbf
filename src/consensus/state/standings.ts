import type { ReplicaId } from '../../protocol/types/index.ts'

/**
 * Number of strikes at which a lane loses its standing. A proposed batch adds a strike if more than f peers had to
 * fetch it, and removes one otherwise.
 */
const STRIKES_MAX = 3
/**
 * Duration of a loss of standing that counts only as a warning, in ms. A sudden load fills a correct author's
 * connections unevenly, and peers fetch too early until the agreed round-trip time has followed.
 */
const WARNING_MS = 1_000
/** A lane that offends again within this time after its warning is penalized, in ms. */
const RELAPSE_MS = 10_000
/** Duration of a lane's first penalty, in ms. */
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
    standing.strikes = 0
    if (standing.losses === 0 && nowMs - standing.lostUntilMs >= RELAPSE_MS) {
      standing.lostUntilMs = nowMs + WARNING_MS
      return
    }
    standing.lostUntilMs = nowMs + LOST_MS * 2 ** Math.min(standing.losses, LOST_DOUBLINGS_MAX)
    standing.losses += 1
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
