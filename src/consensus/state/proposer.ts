import { assert } from '../../base/assert.ts'
import type { Height, ReplicaId } from '../../protocol/types/index.ts'
import { Gathering } from './gathering.ts'

/**
 * The leader's state for deciding when to propose, at which height, and which lane to serve first.
 *
 * Invariants:
 * - Within a regency, `nextFree` only increases, so a leader proposes once per height (rule N1).
 * - `nextFree` is above every height that the SYNC binds, and above every executed final block.
 */
export class Proposer {
  /** Height of the next proposal. */
  nextFree: Height
  /** The next proposal begins with the lane after this one. */
  lanePointer: ReplicaId = -1
  /** Times of the last proposal, and of the last one that was large enough to indicate load. */
  lastMs = Number.NEGATIVE_INFINITY
  lastLargeMs = Number.NEGATIVE_INFINITY
  /** When the leader stops waiting for more batches to fill the next proposal. */
  dueMs: number | undefined
  /** Moving average of the time from the arrival of a batch to its finality, in ms. */
  latencyMs = 0
  /**
   * For each abstaining peer, the height that the chain must pass before the peer can vote again, and when that request
   * was granted. The leader proposes empty blocks to get past the height.
   */
  readonly emptyUntil = new Map<ReplicaId, { readonly height: Height; readonly grantedMs: number }>()
  /** Height at which a scheduled contract change takes effect. The leader proposes empty blocks up to it. */
  awaited: Height = 0
  readonly gathering = new Gathering()

  constructor(nextFree: Height) {
    this.nextFree = nextFree
  }

  beginRegency(final: Height): void {
    this.nextFree = final + 1
  }

  skipTo(height: Height): void {
    this.nextFree = Math.max(this.nextFree, height)
  }

  /**
   * Records a proposal at `nextFree`. `lastLane` is the lane of its last batch, after which the round-robin resumes.
   */
  notePropose(isLarge: boolean, lastLane: ReplicaId | undefined, nowMs: number): void {
    this.nextFree += 1
    this.lanePointer = lastLane ?? this.lanePointer
    this.lastMs = nowMs
    if (isLarge) this.lastLargeMs = nowMs
    this.dueMs = undefined
  }

  waitUntil(dueMs: number | undefined): void {
    this.dueMs = dueMs
  }

  noteLatency(ms: number): void {
    this.latencyMs = this.latencyMs === 0 ? ms : this.latencyMs * 0.9 + ms * 0.1
  }

  grantEmptyBlocks(peer: ReplicaId, height: Height, nowMs: number): void {
    this.emptyUntil.set(peer, { height, grantedMs: nowMs })
  }

  await(height: Height): void {
    this.awaited = height
  }

  audit(executedFinal: Height, boundTop: Height): void {
    assert(this.nextFree > executedFinal && this.nextFree > boundTop, 'a leader proposes only free heights')
  }
}
