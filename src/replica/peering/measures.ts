import { upperMedian } from '../../base/median.ts'
import { sortNumbers } from '../../base/sort-numbers.ts'
import { ROUND_TRIP_MS_MAX } from '../../protocol/codec/peer-status.ts'
import type { Clock } from '../../protocol/ports.ts'
import type { ReplicaId, RoundTrip } from '../../protocol/types/index.ts'
import { PING_MS, PONG_VALID_MS, PROPOSAL_MS_MAX } from './timing.ts'

/** Number of recent round-trip samples kept per peer. */
const SAMPLES_MAX = 16
/** Weight of a new measurement in the moving averages of execution and sync time. */
const NEW_SHARE = 0.1
/** The event loop is saturated if it was idle for less than this share of a period of at least this many ms. */
const SATURATED = { idleShare: 0.5, periodMs: 200 } as const

interface Sample {
  readonly ms: number
  readonly atMs: number
}

/**
 * Measures the round-trip times to peers, and this replica's execution and sync times. The leader timeouts are derived
 * from them (rule L4).
 *
 * Invariant: samples and estimates are capped, so neither a lying peer nor an expensive block can inflate the timeouts
 * without bound.
 */
export class Measures {
  readonly #clock: Clock
  readonly #samples = new Map<ReplicaId, Sample[]>()
  /** Moving averages of the time to execute one transaction, and of the time to sync the ledger, in ms. */
  #transactionMs = 0
  #syncMs = 0
  #pingedMs = Number.NEGATIVE_INFINITY
  #loop = { atMs: 0, idleMs: 0, isSaturated: false }

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns a ping value for peers to echo, or `undefined` if this replica is idle and has pinged recently. */
  ping(isBusy = false): number | undefined {
    const nowMs = this.#clock.monotonicMs()
    if (!isBusy && nowMs - this.#pingedMs < PING_MS) return undefined
    this.#pingedMs = nowMs
    return Math.max(1, Math.round(nowMs))
  }

  pong(from: ReplicaId, ping: number): void {
    const nowMs = this.#clock.monotonicMs()
    const ms = nowMs - ping
    if (ms < 0 || ms > ROUND_TRIP_MS_MAX) return
    const samples = (this.#samples.get(from) ?? []).filter(({ atMs }) => nowMs - atMs <= PONG_VALID_MS)
    samples.push({ ms, atMs: nowMs })
    if (samples.length > SAMPLES_MAX) samples.shift()
    this.#samples.set(from, samples)
  }

  /**
   * Returns the round-trip time to a quorum, in ms: the median time of the (Q - 1)-th fastest peer, or 0 if too few
   * peers have been measured. A silent peer keeps its last samples, so that an outage does not shrink the timeouts.
   */
  roundTripMs(peers: readonly ReplicaId[], quorum: number): number {
    const medians = peers.map((id) => median(this.#samples.get(id))).filter((ms) => ms !== undefined)
    return sortNumbers(medians)[quorum - 2] ?? 0
  }

  /** Median of the latest round trips to a peer, in ms. Returns `undefined` if it has not answered lately. */
  roundTripTo(id: ReplicaId): number | undefined {
    const nowMs = this.#clock.monotonicMs()
    return median(this.#samples.get(id)?.filter(({ atMs }) => nowMs - atMs <= PONG_VALID_MS))
  }

  /**
   * Returns the shortest of the latest round trips to a peer, in ms, or 0 if none was measured. That sample includes
   * the least queueing delay.
   */
  shortestRoundTripTo(id: ReplicaId): number {
    return sortNumbers((this.#samples.get(id) ?? []).map(({ ms }) => ms))[0] ?? 0
  }

  /** Returns the per-peer round-trip times that this replica publishes in its status. */
  roundTrips(): readonly RoundTrip[] {
    const roundTrips: RoundTrip[] = []
    for (const replica of this.#samples.keys()) {
      const ms = this.roundTripTo(replica)
      if (ms !== undefined) roundTrips.push({ replica, ms: Math.ceil(ms) })
    }
    return roundTrips
  }

  /** Returns whether this process was recently so busy that frames may wait for it rather than for a line (rule L9). */
  isSaturated(): boolean {
    const atMs = this.#clock.monotonicMs()
    const passedMs = atMs - this.#loop.atMs
    const idleMs = passedMs < SATURATED.periodMs ? undefined : this.#clock.idleMs?.()
    if (idleMs !== undefined)
      this.#loop = { atMs, idleMs, isSaturated: idleMs - this.#loop.idleMs < SATURATED.idleShare * passedMs }
    return this.#loop.isSaturated
  }

  executed(transactions: number, ms: number): void {
    if (transactions > 0) this.#transactionMs = average(this.#transactionMs, ms / transactions)
  }

  synced(ms: number): void {
    this.#syncMs = average(this.#syncMs, ms)
  }

  /**
   * Estimates the time to execute and sync a proposal with this number of transactions, in ms, capped at
   * `PROPOSAL_MS_MAX`.
   */
  proposalMs(transactions: number): number {
    return Math.min(transactions * this.#transactionMs + this.#syncMs, PROPOSAL_MS_MAX)
  }
}

const median = (samples: readonly Sample[] = []): number | undefined => upperMedian(samples.map(({ ms }) => ms))

const average = (before: number, ms: number): number => (before === 0 ? ms : before + (ms - before) * NEW_SHARE)
