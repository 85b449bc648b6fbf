import { assert } from '../../base/assert.ts'
import type { Regency, ReplicaId, Signed, Stop } from '../../protocol/types/index.ts'
import type { RequestCause } from '../interface.ts'

export interface RegencyRequest {
  readonly regency: Regency
  readonly cause: RequestCause
}

/** A member's STOP, with its time of arrival. */
export interface HeardStop {
  readonly signed: Signed<Stop>
  readonly atMs: number
}

const isLater = (a: Stop, b: Stop): boolean => a.start > b.start || (a.start === b.start && a.number > b.number)

/**
 * Tracks the requests for a leader change: this replica's STOP and those of the other members (rules R1 and R2).
 *
 * Invariants:
 * - If `own` is set, its regency is above the current one and at most `highest`.
 * - This replica's STOPs have strictly increasing numbers.
 * - `heard` holds only members' STOPs, and only the latest from each.
 */
export class Requests {
  /** This replica's current request, if any. */
  own: RegencyRequest | undefined
  /** Highest regency that this replica has requested in this view. It is persisted in the log. */
  highest: Regency
  /** Whether this replica has resigned as leader ahead of a graceful shutdown (rule D4). */
  resigns = false
  /** When this replica last sent a STOP. */
  sentMs = Number.NEGATIVE_INFINITY
  readonly heard = new Map<ReplicaId, HeardStop>()
  /** When each replica was last granted a regency change so that it could vote again (rule T2). */
  readonly grantedMs = new Map<ReplicaId, number>()
  #number = 0

  constructor(highest: Regency) {
    this.highest = highest
  }

  request(own: RegencyRequest | undefined): void {
    this.own = own
  }

  resign(): void {
    this.resigns = true
  }

  /**
   * Records an outgoing STOP, and returns its sequence number. The number is derived from the clock, in µs, so that it
   * keeps increasing across views.
   */
  nextStop(regency: Regency, nowMs: number): number {
    const number = Math.max(this.#number + 1, Math.floor(nowMs * 1_000))
    assert(number > this.#number, 'the numbers of STOPs grow')
    this.#number = number
    this.sentMs = nowMs
    this.highest = Math.max(this.highest, regency)
    return number
  }

  /** Stores a member's STOP. @returns false if it is not newer than the one already stored */
  hear(signed: Signed<Stop>, nowMs: number): boolean {
    const known = this.heard.get(signed.sender)
    if (known !== undefined && !isLater(signed.message, known.signed.message)) return false
    this.heard.set(signed.sender, { signed, atMs: nowMs })
    return true
  }

  grant(replica: ReplicaId, nowMs: number): void {
    this.grantedMs.set(replica, nowMs)
  }

  audit(currentRegency: Regency, members: ReadonlySet<ReplicaId>): void {
    const { own } = this
    assert(
      own === undefined || own.regency > currentRegency,
      'a pending request must be for a regency above the current one',
    )
    assert(
      own === undefined || own.regency <= this.highest,
      'a pending request must not be above the highest requested regency',
    )
    for (const sender of this.heard.keys()) assert(members.has(sender), 'only STOPs of members are kept')
  }
}
