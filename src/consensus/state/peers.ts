import { assert } from '../../base/assert.js'
import { sortNumbers } from '../../base/sort-numbers.js'
import { LIMITS, type PeerStatus, type ReplicaId } from '../../protocol/types/index.js'
import type { CoreOptions } from '../interface.js'
import { quorumOf } from '../quorum.js'

/** A height or regency whose proof a member lacks, and how often it has shown that before. */
interface Need {
  readonly subject: number
  readonly round: number
}

/**
 * What the peers report, what this replica measures, and when it last told them something.
 *
 * Invariants:
 * - Statuses of replicas outside the view are bounded in number.
 * - `roundTripMs` follows every change of a status or a measurement.
 */
export class Peers {
  readonly statuses = new Map<ReplicaId, PeerStatus>()
  /** Those of them that vote only in a later view. */
  readonly laterVoters = new Set<ReplicaId>()
  /** Measurements of this replica: its round trip to a quorum, and its time for a full proposal (rule L4). */
  ownRoundTripMs = 0
  proposalMs = 0
  /** This replica's send window per peer (rule L9). */
  windowBytes = Number.POSITIVE_INFINITY
  /** R, on which the members agree. */
  roundTripMs = 0
  #lowestRoundTripMs = Number.POSITIVE_INFINITY
  statusSentMs = Number.NEGATIVE_INFINITY
  /** Times at which votes were answered with a certificate, by peer. */
  readonly answeredMs = new Map<ReplicaId, number>()
  readonly #needs = { certificate: new Map<ReplicaId, Need>(), regency: new Map<ReplicaId, Need>() }
  readonly #options: CoreOptions

  constructor(options: CoreOptions) {
    this.#options = options
  }

  hear(from: ReplicaId, status: PeerStatus, votesLater = false): void {
    if (!this.statuses.has(from)) this.#forgetOutsiders()
    this.statuses.set(from, status)
    if (votesLater) this.laterVoters.add(from)
    else this.laterVoters.delete(from)
    this.#agreeOnRoundTrip()
  }

  measure(roundTripMs: number, proposalMs: number, windowBytes = Number.POSITIVE_INFINITY): void {
    this.windowBytes = windowBytes
    this.ownRoundTripMs = roundTripMs
    this.proposalMs = proposalMs
    this.#agreeOnRoundTrip()
  }

  /** Candidates come and go, each with a new id. Those that still exist send another status soon. */
  #forgetOutsiders(): void {
    if (this.statuses.size < this.#statusesMax()) return
    const { replicas } = this.#options.view
    for (const peer of this.statuses.keys()) if (!replicas.some(({ id }) => id === peer)) this.statuses.delete(peer)
    this.laterVoters.clear()
  }

  #statusesMax(): number {
    return this.#options.view.replicas.length + LIMITS.replicasMax
  }

  /**
   * Agrees on R, as in Prime (Amir et al., TDSC 2011): the (f + 1)-th largest of the round trips that the members
   * publish. So no f members can raise it above the measurement of a correct replica.
   */
  #agreeOnRoundTrip(): void {
    const { self, view } = this.#options
    const published = view.replicas.map(({ id }) =>
      id === self ? this.ownRoundTripMs : (this.statuses.get(id)?.roundTripMs ?? 0),
    )
    this.roundTripMs = sortNumbers(published).reverse()[quorumOf(published.length).f] ?? 0
    // R starts too low, while only some members have measured.
    const isSettled = published.filter((ms) => ms > 0).length >= quorumOf(published.length).votes
    if (isSettled) this.#lowestRoundTripMs = Math.min(this.#lowestRoundTripMs, this.roundTripMs)
  }

  /** The part of R that full links cause. */
  get queuedMs(): number {
    return Math.max(0, this.roundTripMs - this.#lowestRoundTripMs)
  }

  noteStatusSent(nowMs: number): void {
    this.statusSentMs = nowMs
  }

  /** Lets the next tick send a status. */
  hurryStatus(): void {
    this.statusSentMs = Number.NEGATIVE_INFINITY
  }

  noteAnswered(peer: ReplicaId, nowMs: number): void {
    this.answeredMs.set(peer, nowMs)
  }

  /** Notes that a member lacks a proof, and returns the round of its repair (rule L6). */
  noteNeed(member: ReplicaId, kind: 'certificate' | 'regency', subject: number): number {
    const last = this.#needs[kind].get(member)
    const need =
      last !== undefined && subject <= last.subject ? { ...last, round: last.round + 1 } : { subject, round: 0 }
    this.#needs[kind].set(member, need)
    return need.round
  }

  audit(): void {
    assert(this.statuses.size <= this.#statusesMax(), 'the statuses of peers are bounded')
  }
}
