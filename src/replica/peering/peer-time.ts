import { evictOldest } from '../../base/evict-oldest.ts'
import { memoize } from '../../base/memoize.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { MIB } from '../../base/units.ts'
import type { Batch, Digest, ReplicaId } from '../../protocol/types/index.ts'
import { logThrottle } from '../common/scheduling.ts'
import type { HostedEnvironment } from '../host/index.ts'
import type { FrameClass } from '../options.ts'
import { NonVoterTime } from './non-voter-time.ts'
import { MEASURED_MS_MAX, PAUSED_PEER_POLL_MS } from './timing.ts'

type Work = FrameClass | 'pieces' | 'tasks' | 'views'

export const WASTE_MS_PER_SECOND = {
  /**
   * CPU time budget for a peer's votes, except its first vote of each kind at each height.
   * @bound ms per second. Beyond the limit: The replica pauses reading from the peer.
   */
  votes: 25,
  /**
   * CPU time budget for a peer's certificates, STOPDATA, SYNCs and evidence.
   * @bound ms per second. Beyond the limit: The replica pauses reading from the peer.
   */
  proofs: 15,
  /**
   * CPU time budget for a peer's batches that are never finalized.
   * @bound ms per second. Beyond the limit: The replica pauses reading from the peer.
   */
  batches: 70,
  /**
   * CPU time budget for a peer's repeated fetches and useless replies.
   * @bound ms per second. Beyond the limit: The replica pauses reading from the peer.
   */
  pulls: 50,
  /**
   * CPU time budget for a peer's status messages.
   * @bound ms per second. Beyond the limit: The replica pauses reading from the peer.
   */
  status: 20,
  /**
   * CPU time budget for forwarding an author's pieces whose batch is never restored.
   * @bound ms per second. Beyond the limit: Its pieces are not forwarded.
   */
  pieces: 5,
  /**
   * Worker thread CPU time budget for the tasks in a peer's batches that are never finalized.
   * @bound ms per second. Beyond the limit: The tasks run only when their block is executed.
   */
  tasks: 10,
  /**
   * CPU time budget for processing the responses from one peer or configured address during voter discovery.
   * @bound ms per second. Beyond the limit: The replica sends it no requests until its budget recovers.
   */
  views: 5,
} as const

/**
 * Burst capacity of each CPU budget, in ms. It covers a regency change, and the batches that a busy author has in
 * flight.
 */
export const SAVED_MS_MAX: Readonly<Record<Work, number>> = {
  votes: 500,
  proofs: 1_000,
  batches: 2_500,
  pulls: 1_000,
  status: 500,
  pieces: 500,
  tasks: 5_000,
  views: 250,
}

/**
 * Estimated costs, in ms, of work that cannot be measured here because it is done by other threads, the transport or
 * the garbage collector.
 */
const PRICES_MS = {
  ed25519: 0.1,
  p256: 0.3,
  costUnit: 0.1,
  mebibyte: 4,
  frame: 0.005,
  path: 0.01,
  hashedMebibyte: 1,
} as const
/** Maximum number of refundable charges tracked per account. Beyond that, the oldest is forfeited. */
const DEPOSITS_MAX = 256
/**
 * Number of recently finalized batches to remember, in each of two generations. The author of a remembered batch may
 * send one late copy of it without being charged.
 */
const FINAL_MAX = 4_096

/** Returns the estimated CPU time for receiving or sending a frame, in ms. */
export const transportMs = (bytes: number): number => PRICES_MS.frame + (bytes / MIB) * PRICES_MS.mebibyte

/** Returns the estimated CPU time for checking a piece against its root, in ms. */
export const hashingMs = (bytes: number): number => PRICES_MS.path + (bytes / MIB) * PRICES_MS.hashedMebibyte

/** Returns the estimated CPU time for verifying a batch's client signatures, in ms. */
export const signaturesMs = ({ transactions }: Batch): number =>
  transactions.reduce((sum, { authentication: by }) => sum + (by.mode === 'signed' ? PRICES_MS[by.keyType] : 0), 0)

interface Account {
  readonly budget: TokenBucket
  readonly deposits: Map<Digest, number>
  readonly mayLog: (nowMs: number) => boolean
}

export type PeerTimeModules = Pick<HostedEnvironment, 'clock' | 'counters' | 'logger'>

/**
 * Limits the CPU time that each peer may waste (rule P3). Work whose usefulness is not known yet is charged as a
 * deposit, and refunded when its batch or block becomes final. The limit therefore does not restrict a peer's
 * legitimate load.
 *
 * Invariants: each peer has a separate budget for each kind of work, and a deposit is refunded at most once.
 */
export class PeerTime {
  readonly sharesBudget: (peer: ReplicaId) => boolean
  readonly #modules: PeerTimeModules
  readonly #nonVoters = new NonVoterTime()
  readonly #accountsOf = memoize((of: Work) =>
    memoize(
      (_: ReplicaId): Account => ({
        budget: new TokenBucket(WASTE_MS_PER_SECOND[of], SAVED_MS_MAX[of], this.#modules.clock.monotonicMs()),
        deposits: new Map(),
        mayLog: logThrottle(),
      }),
    ),
  )
  readonly #withDeposits = new Set<Account>()
  #final = new Set<Digest>()
  #finalBefore = new Set<Digest>()
  #stopped = false

  /** @param sharesBudget whether a peer's time is also charged to the budget that all non-voters share (rule O3) */
  constructor(modules: PeerTimeModules, sharesBudget: (peer: ReplicaId) => boolean = () => false) {
    this.#modules = modules
    this.sharesBudget = sharesBudget
  }

  /**
   * Starts a measurement. The returned function gives the elapsed time in ms, capped according to the number of bytes
   * handled.
   */
  stopwatch(): (bytes: number) => number {
    const { clock } = this.#modules
    const startMs = clock.busyMs?.() ?? 0
    return (bytes) => Math.min((clock.busyMs?.() ?? 0) - startMs, MEASURED_MS_MAX * (1 + bytes / MIB))
  }

  /**
   * @returns a promise if the peer is over its CPU budget. It resolves to true once the budget has recovered, or to
   * false on shutdown
   */
  hold(peer: ReplicaId, of: FrameClass): Promise<boolean> | undefined {
    const { clock } = this.#modules
    const { budget } = this.#accountsOf(of)(peer)
    const isOverdrawn = (nowMs: number): boolean =>
      budget.left(nowMs) < 0 || (this.sharesBudget(peer) && this.#nonVoters.isOverdrawn(peer, nowMs))
    if (!isOverdrawn(clock.monotonicMs())) return undefined
    this.#report(peer, of)
    return new Promise((resolve) => {
      const check = (): void => {
        if (this.#stopped || !isOverdrawn(clock.monotonicMs())) resolve(!this.#stopped)
        else clock.after(PAUSED_PEER_POLL_MS, check)
      }
      check()
    })
  }

  /**
   * Returns whether a peer has CPU budget left for optional work. If not, the peer is counted and logged as throttled.
   */
  mayWork(peer: ReplicaId, of: Work): boolean {
    const isOverdrawn = this.#accountsOf(of)(peer).budget.left(this.#modules.clock.monotonicMs()) < 0
    if (isOverdrawn) this.#report(peer, of)
    return !isOverdrawn
  }

  charge(peer: ReplicaId, of: Work, ms: number): void {
    this.#accountsOf(of)(peer).budget.spend(ms, this.#modules.clock.monotonicMs())
    this.chargeUseful(peer, ms)
  }

  /** Charges a peer for useful work. It is free for voters, but counts against the budget that all non-voters share. */
  chargeUseful(peer: ReplicaId, ms: number): void {
    if (!this.sharesBudget(peer)) return
    this.#nonVoters.charge(peer, ms, this.#modules.clock.monotonicMs())
    this.#modules.counters.add('non-voter-seconds', ms / 1_000)
  }

  /**
   * Marks time that was already charged as refundable once this batch or block is final. Replaces any earlier deposit
   * for it.
   */
  deposit(peer: ReplicaId, of: Work, digest: Digest, ms: number): void {
    const account = this.#accountsOf(of)(peer)
    const { deposits } = account
    deposits.set(digest, ms)
    this.#withDeposits.add(account)
    evictOldest(deposits, DEPOSITS_MAX)
  }

  /**
   * Charges an author for sending a batch that this replica already has. One copy of a recently finalized batch is
   * free. Otherwise a lagging replica would keep pausing a busy author, and could never work through that author's
   * backlog.
   */
  chargeCopy({ lane, digest }: Batch, of: Work, ms: number): void {
    const freeCopies = this.#final.has(digest) ? this.#final : this.#finalBefore
    const isFree = freeCopies.delete(digest)
    if (isFree) return
    this.charge(lane, of, ms)
    if (!this.#accountsOf(of)(lane).deposits.has(digest)) this.deposit(lane, of, digest, ms)
  }

  /** Refunds the deposits for batches or blocks that have become final. */
  refund(digests: readonly Digest[]): void {
    const nowMs = this.#modules.clock.monotonicMs()
    if (this.#final.size >= FINAL_MAX) [this.#finalBefore, this.#final] = [this.#final, new Set()]
    for (const digest of digests) this.#final.add(digest)
    for (const account of this.#withDeposits) {
      const { budget, deposits } = account
      for (const digest of digests) {
        budget.spend(-(deposits.get(digest) ?? 0), nowMs)
        deposits.delete(digest)
      }
      if (deposits.size === 0) this.#withDeposits.delete(account)
    }
  }

  /**
   * Charges the author a deposit for running a batch's tasks ahead of execution. Returns false if its budget is too
   * low.
   * @param cost in cost units
   */
  payTasks({ lane, digest }: Batch, cost: number): boolean {
    const ms = cost * PRICES_MS.costUnit
    if (this.#accountsOf('tasks')(lane).budget.left(this.#modules.clock.monotonicMs()) < ms) {
      this.#modules.counters.add('peers.throttled.tasks')
      return false
    }
    this.charge(lane, 'tasks', ms)
    this.deposit(lane, 'tasks', digest, ms)
    return true
  }

  /** Ends all pauses. */
  stop(): void {
    this.#stopped = true
  }

  #report(peer: ReplicaId, of: Work): void {
    const { clock, counters, logger } = this.#modules
    counters.add(`peers.throttled.${of}`)
    if (!this.#accountsOf(of)(peer).mayLog(clock.monotonicMs())) return
    logger.warn({ peer, class: of }, 'peer paused: over its processor time')
  }
}
