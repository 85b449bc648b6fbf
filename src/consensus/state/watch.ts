import { assert } from '../../base/assert.ts'
import type { Height, ReplicaId } from '../../protocol/types/index.ts'

/** Upper bound on each of the two backoff multipliers, `timeoutScale` and `paceScale`. */
const SCALE_MAX = 64
/** A leader must be on time for this many ms to make up for 1 ms of lateness, so it may be late a sixth of the time. */
const PUNCTUAL_PER_LATE = 5
/** Time without lateness after which `paceScale` is halved, in ms. */
const RELAXED_MS = 600_000

/** Since when a lane has been waiting for the leader to serve it, and how many proposals have skipped it (rule L3). */
export interface Duty {
  readonly sinceMs: number
  readonly proposals: number
}

/**
 * Measures the current leader's performance (rules L3 and L4). clocks.ts, pace.ts and duty.ts use these measurements to
 * decide when to replace it. All times are on the patience clock.
 *
 * Invariants:
 * - `paceScale` and `timeoutScale` are between 1 and `SCALE_MAX`, and `lateMs` is never negative.
 * - None of these timers runs while the regency waits for its SYNC, so a leader never inherits its predecessor's
 *   delays.
 */
export class LeaderWatch {
  /**
   * `turnSinceMs` is when this replica started waiting for the next proposal. `finish` holds the lowest proposed height
   * that is not final, and when it started waiting for that height.
   */
  turnSinceMs: number | undefined
  finish: { readonly height: Height; readonly sinceMs: number } | undefined
  readonly duties = new Map<ReplicaId, Duty>()
  /**
   * For each lane whose next batch this replica holds: when it began to wait for the leader's status to confirm that
   * batch.
   */
  readonly unconfirmed = new Map<ReplicaId, number>()
  /** Accumulated lateness of the leader, in ms. */
  lateMs = 0
  /**
   * Multiplier for the pace limits. It doubles when a leader is replaced for being slow, and halves after each
   * `RELAXED_MS` without lateness.
   */
  paceScale = 1
  /**
   * Multiplier for the timeouts and, on top of `paceScale`, for the pace limits. It doubles after each regency that
   * finalized nothing, unless the leader was offline, and halves with every final height.
   */
  timeoutScale = 1
  /** Whether a height became final in the current regency. This is assumed for the regency in which the core starts. */
  hasServed = true
  /** Members that have sent a status since the end of the last regency that finalized a block. */
  readonly heard = new Set<ReplicaId>()
  #judgedMs = 0
  #lastLateMs = 0

  /**
   * Resets the measurements for a new leader. The timeouts double if the previous regency finalized nothing, unless its
   * leader was offline. The pace limits double if the previous leader was too slow, because all machines may be slow.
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
    this.unconfirmed.clear()
  }

  hear(member: ReplicaId): void {
    this.heard.add(member)
  }

  /** Resets the timer for the next proposal. Called after a proposal or a new final height. */
  endTurn(): void {
    this.turnSinceMs = undefined
  }

  /**
   * Starts or stops the turn and finish timers.
   * @param open the lowest height that is proposed but not final
   */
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
   * Counts a past wait as lateness, except for any part that was already counted. Nothing is counted once `paceScale`
   * has reached its cap or doubled more than f times. That many slow leaders cannot all be faulty, so the network is to
   * blame.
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
    this.unconfirmed.delete(lane)
  }

  /** Counts a missed proposal for each lane that has been waiting for at least the grace period. */
  countProposal(patienceMs: number, graceMs: number): void {
    for (const [lane, { sinceMs, proposals }] of this.duties) {
      if (patienceMs - sinceMs >= graceMs) this.duties.set(lane, { sinceMs, proposals: proposals + 1 })
    }
  }

  /** @param lanes all lanes whose next batch this replica holds and the leader does not report */
  noteUnconfirmed(lanes: readonly ReplicaId[], patienceMs: number): void {
    for (const lane of this.unconfirmed.keys()) if (!lanes.includes(lane)) this.unconfirmed.delete(lane)
    for (const lane of lanes) if (!this.unconfirmed.has(lane)) this.unconfirmed.set(lane, patienceMs)
  }

  audit(isSyncing: boolean): void {
    for (const scale of [this.paceScale, this.timeoutScale])
      assert(scale >= 1 && scale <= SCALE_MAX, 'scales are bounded')
    assert(this.lateMs >= 0, 'lateness is not negative')
    const runs =
      this.turnSinceMs !== undefined || this.finish !== undefined || this.duties.size + this.unconfirmed.size > 0
    assert(!runs || !isSyncing, 'no timeout may run against a leader before its SYNC')
  }
}
