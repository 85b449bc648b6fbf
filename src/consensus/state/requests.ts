import { assert } from '../../base/assert.js'
import type { Regency, ReplicaId, Signed, Stop } from '../../protocol/types/index.js'
import type { RequestCause } from '../interface.js'

export interface RegencyRequest {
  readonly regency: Regency
  readonly cause: RequestCause
}

/** A STOP of another replica, with its time of arrival. */
export interface HeardStop {
  readonly signed: Signed<Stop>
  readonly atMs: number
}

const isLater = (a: Stop, b: Stop): boolean => a.start > b.start || (a.start === b.start && a.number > b.number)

/**
 * Requests for another regency: the STOPs of this replica and of the others (rules R1 and R2).
 *
 * Invariants:
 * - `own` asks for a regency above the one in force, and `highest` covers it.
 * - Each STOP of this replica has a higher number than the one before.
 * - `heard` holds the latest STOP of each member, and none of anybody else.
 */
export class Requests {
  /** What this replica requests now. */
  own: RegencyRequest | undefined
  /** Highest regency that this replica ever requested. The log names it. */
  highest: Regency
  /** This leader resigned before an orderly stop (rule D4). */
  resigns = false
  /** Time of the last STOP of this replica. */
  sentMs = Number.NEGATIVE_INFINITY
  readonly heard = new Map<ReplicaId, HeardStop>()
  /** Last time that a replica was granted the regency that it needs to vote (rule T2). */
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
   * Notes a STOP of this replica, and returns its number. The clock provides the number, in µs, so that it also grows
   * from one view to the next.
   */
  nextStop(regency: Regency, nowMs: number): number {
    const number = Math.max(this.#number + 1, Math.floor(nowMs * 1_000))
    assert(number > this.#number, 'the numbers of STOPs grow')
    this.#number = number
    this.sentMs = nowMs
    this.highest = Math.max(this.highest, regency)
    return number
  }

  /** @returns false if a later STOP of the sender is known */
  hear(signed: Signed<Stop>, nowMs: number): boolean {
    const known = this.heard.get(signed.sender)
    if (known !== undefined && !isLater(signed.message, known.signed.message)) return false
    this.heard.set(signed.sender, { signed, atMs: nowMs })
    return true
  }

  grant(replica: ReplicaId, nowMs: number): void {
    this.grantedMs.set(replica, nowMs)
  }

  audit(inForce: Regency, members: ReadonlySet<ReplicaId>): void {
    const { own } = this
    assert(own === undefined || own.regency > inForce, 'a request ends with its regency')
    assert(own === undefined || own.regency <= this.highest, 'a request is sent at once')
    for (const sender of this.heard.keys()) assert(members.has(sender), 'only STOPs of members are kept')
  }
}
