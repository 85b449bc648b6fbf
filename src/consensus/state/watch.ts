import { assert } from '../../base/assert.js'
import type { Height, ReplicaId } from '../../protocol/types/index.js'

/** Largest factor by which timeouts and pace are relaxed. */
const SCALE_MAX = 64
/** Punctual time that compensates one unit of lateness. A leader may be late for a sixth of the time. */
const PUNCTUAL_PER_LATE = 5
/** Time without lateness after which a relaxed pace is halved, ms. */
const RELAXED_MS = 600_000

/** Service of the leader to a lane since it owes the lane a batch (rule L3). */
export interface Duty {
  readonly sinceMs: number
  readonly proposals: number
}

/**
 * How the current leader serves this replica (rules L3 and L4). All times are on the patience clock. clocks.ts, pace.ts
 * and duty.ts judge the leader by them.
 *
 * Invariants:
 * - Both scales lie between 1 and `SCALE_MAX`, and lateness is never negative.
 * - No clock runs while the regency waits for its SYNC, so a leader never inherits the delays of another.
 */
export class LeaderWatch {
  /** Start of the wait for a proposal, and for the lowest open height to become final. */
  turnSinceMs: number | undefined
  finish: { readonly height: Height; readonly sinceMs: number } | undefined
  readonly duties = new Map<ReplicaId, Duty>()
  /** By lane: time since which the leader has not reported a batch that this replica holds. */
  readonly unshown = new Map<ReplicaId, number>()
  /** Accumulated lateness of the leader, ms. */
  lateMs = 0
  /** Doubles with each leader that is replaced for its pace, and halves with each long period without lateness. */
  paceScale = 1
  /** Doubles with each failed regency, and halves with every final height. */
  timeoutScale = 1
  /** Whether a height became final in the current regency. */
  hasServed = true
  /** Members whose status has arrived since the last regency with a final height ended. */
  readonly heard = new Set<ReplicaId>()
  #judgedMs = 0
  #lastLateMs = 0

  /**
   * Begins to watch the next leader. A regency without a final height has failed, unless its leader was offline. After
   * a leader that was too slow, the next one has twice the time, because the machines may be slow.
   */
  beginRegency(wasTooSlow: boolean, wasOffline = false): void {
    if (this.hasServed) this.heard.clear()
    else if (!wasOffline) this.timeoutScale = Math.min(this.timeoutScale * 2, SCALE_MAX)
    if (wasTooSlow) this.paceScale = Math.min(this.paceScale * 2, SCALE_MAX)
    this.hasServed = false
    this.lateMs = 0
    this.turnSinceMs = undefined
    this.finish = undefined
    this.duties.clear()
    this.unshown.clear()
  }

  hear(member: ReplicaId): void {
    this.heard.add(member)
  }

  /** Restarts the turn clock after a proposal or a new final height. */
  endTurn(): void {
    this.turnSinceMs = undefined
  }

  /** @param open the lowest height that is proposed and not final */
  wind(isLeadersTurn: boolean, open: Height | undefined, patienceMs: number): void {
    if (!isLeadersTurn) this.turnSinceMs = undefined
    else this.turnSinceMs ??= patienceMs
    if (open === undefined) this.finish = undefined
    else if (this.finish?.height !== open) this.finish = { height: open, sinceMs: patienceMs }
  }

  /** Counts the time since the last call as late or punctual. */
  judge(isLate: boolean, patienceMs: number): void {
    const passedMs = patienceMs - this.#judgedMs
    this.#judgedMs = patienceMs
    if (isLate) {
      this.lateMs += passedMs
      this.#lastLateMs = patienceMs
      return
    }
    this.lateMs = Math.max(0, this.lateMs - passedMs / PUNCTUAL_PER_LATE)
    if (this.paceScale === 1 || patienceMs - this.#lastLateMs < RELAXED_MS) return
    this.paceScale /= 2
    this.#lastLateMs = patienceMs
  }

  /**
   * Counts a past wait as lateness, except the part that is already counted. At most f consecutive leaders are faulty, so
   * once more than f have been replaced for their pace, the network is to blame and nothing is counted.
   */
  countWait(sinceMs: number, patienceMs: number, f: number): void {
    assert(sinceMs <= patienceMs, 'a wait must begin before it ends')
    if (this.paceScale > 2 ** f || this.paceScale === SCALE_MAX) return
    this.lateMs += patienceMs - Math.max(sinceMs, this.#lastLateMs)
    this.#lastLateMs = patienceMs
    this.#judgedMs = patienceMs
  }

  noteFinal(blocks: number): void {
    this.timeoutScale = Math.max(1, this.timeoutScale / 2 ** blocks)
    this.hasServed = true
  }

  beginDuty(lane: ReplicaId, patienceMs: number): void {
    if (!this.duties.has(lane)) this.duties.set(lane, { sinceMs: patienceMs, proposals: 0 })
  }

  endDuty(lane: ReplicaId): void {
    this.duties.delete(lane)
    this.unshown.delete(lane)
  }

  /** Counts a proposal against each duty that is older than the grace period. */
  countProposal(patienceMs: number, graceMs: number): void {
    for (const [lane, { sinceMs, proposals }] of this.duties) {
      if (patienceMs - sinceMs >= graceMs) this.duties.set(lane, { sinceMs, proposals: proposals + 1 })
    }
  }

  /** @param lanes all lanes whose next batch this replica holds and the leader does not report */
  noteUnshown(lanes: readonly ReplicaId[], patienceMs: number): void {
    for (const lane of this.unshown.keys()) if (!lanes.includes(lane)) this.unshown.delete(lane)
    for (const lane of lanes) if (!this.unshown.has(lane)) this.unshown.set(lane, patienceMs)
  }

  audit(isSyncing: boolean): void {
    for (const scale of [this.paceScale, this.timeoutScale])
      assert(scale >= 1 && scale <= SCALE_MAX, 'scales are bounded')
    assert(this.lateMs >= 0, 'lateness is not negative')
    const runs = this.turnSinceMs !== undefined || this.finish !== undefined || this.duties.size + this.unshown.size > 0
    assert(!runs || !isSyncing, 'no clock runs against a leader before its SYNC')
  }
}
