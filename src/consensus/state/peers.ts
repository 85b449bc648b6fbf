import { assert } from '../../base/assert.ts'
import { sortNumbers } from '../../base/sort-numbers.ts'
import { LIMITS, type PeerStatus, type ReplicaId } from '../../protocol/types/index.ts'
import type { CoreOptions } from '../interface.ts'
import { quorumOf } from '../quorum.ts'

/**
 * Retry state for sending a proof to a member that lacks it. `subject` is the height or regency to be proven, and
 * `round` counts the retries.
 */
interface Need {
  readonly subject: number
  readonly round: number
}

/**
 * Holds each peer's latest status and this replica's own measurements, and derives from them the round-trip time that
 * scales the timeouts. Also records when statuses and proofs were sent, to rate-limit them.
 *
 * Invariants:
 * - The number of statuses kept for replicas outside the view is bounded.
 * - `roundTripMs` is recomputed whenever a status or a measurement changes.
 */
export class Peers {
  readonly statuses = new Map<ReplicaId, PeerStatus>()
  /** The peers in `statuses` that are voters only in a later view. */
  readonly laterVoters = new Set<ReplicaId>()
  /**
   * This replica's measured round-trip time to a quorum (`ownRoundTripMs`), and the time that it needs to process a
   * full proposal (`proposalMs`). See rule L4.
   */
  ownRoundTripMs = 0
  proposalMs = 0
  /** This replica's send window per peer (rule L9). */
  windowBytes = Number.POSITIVE_INFINITY
  /** R: the agreed round-trip time, derived from the measurements that the members publish. */
  roundTripMs = 0
  #lowestRoundTripMs = Number.POSITIVE_INFINITY
  statusSentMs = Number.NEGATIVE_INFINITY
  /** When a late vote from each peer was last handled. It rate-limits the certificates that are sent in response. */
  readonly answeredMs = new Map<ReplicaId, number>()
  /** The members whose latest status says that they are catching up, and when it arrived (rule L9). */
  readonly catchingUpMs = new Map<ReplicaId, number>()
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

  /**
   * Drops all non-members' statuses when the table is full. Each candidate for membership has a new id, so such
   * statuses would otherwise accumulate. Peers that still exist will soon send another status.
   */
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
   * Computes R as in Prime (Amir et al., TDSC 2011): the (f + 1)-th largest round-trip time that the members publish.
   * This way, f faulty members cannot raise it above a correct replica's measurement.
   */
  #agreeOnRoundTrip(): void {
    const { self, view } = this.#options
    const published = view.replicas.map(({ id }) =>
      id === self ? this.ownRoundTripMs : (this.statuses.get(id)?.roundTripMs ?? 0),
    )
    this.roundTripMs = sortNumbers(published).reverse()[quorumOf(published.length).f] ?? 0
    // R is too low until a quorum has published measurements, so do not use it as the baseline before then.
    const isSettled = published.filter((ms) => ms > 0).length >= quorumOf(published.length).votes
    if (isSettled) this.#lowestRoundTripMs = Math.min(this.#lowestRoundTripMs, this.roundTripMs)
  }

  /** The queueing delay in the round-trip time R, estimated as its excess over the lowest R seen. */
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

  noteCatchingUp(member: ReplicaId, isCatchingUp: boolean, nowMs: number): void {
    if (isCatchingUp) this.catchingUpMs.set(member, nowMs)
    else this.catchingUpMs.delete(member)
  }

  noteAnswered(peer: ReplicaId, nowMs: number): void {
    this.answeredMs.set(peer, nowMs)
  }

  /** Records that a member lacks a proof, and returns the zero-based retry round for sending it (rule L6). */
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
