import { memoize } from '../base/memoize.ts'
import { TokenBucket } from '../base/token-bucket.ts'
import type { Logger } from '../protocol/ports.ts'
import type { ReplicaId } from '../protocol/types/index.ts'
import type { TransportCounters } from './counters.ts'
import { CHURN_MS_MAX, CHURN_MS_PER_SECOND, type TransportLimits } from './limits.ts'
import type { PeerConnections } from './peer-connections.ts'

export interface BanModules {
  readonly connections: PeerConnections
  readonly limits: TransportLimits
  readonly counters: TransportCounters
  readonly logger: Logger
  readonly isStopping: () => boolean
}

/** Bans peers for a framing error, an invalid message, or exceeding the transport's budget, which it keeps. */
export class PeerBans {
  readonly #modules: BanModules
  /** Time until which each peer is banned, on the clock of `performance.now()`. */
  readonly #untilMs = new Map<ReplicaId, number>()
  readonly #churnOf = memoize((_: ReplicaId) => new TokenBucket(CHURN_MS_PER_SECOND, CHURN_MS_MAX, performance.now()))

  constructor(modules: BanModules) {
    this.#modules = modules
  }

  /**
   * Bans a peer, and closes all its connections. This replica still redials the peer, but on the new connection it
   * accepts neither traffic streams nor view link requests from the peer.
   */
  ban(peer: ReplicaId, forMs: number): void {
    this.#untilMs.set(peer, performance.now() + forMs)
    this.#modules.connections.cut('barred', (id) => id === peer)
  }

  isBanned(peer: ReplicaId): boolean {
    return performance.now() < (this.#untilMs.get(peer) ?? 0)
  }

  /**
   * Charges a peer for work that the other budgets miss, such as reconnecting or abandoning frames, and bans it if it
   * exceeds its budget (rule P4).
   */
  charge(peer: ReplicaId, ms: number): void {
    const { limits, counters, logger, isStopping } = this.#modules
    const leftMs = this.#churnOf(peer).spend(ms, performance.now())
    if (leftMs >= 0 || this.isBanned(peer) || isStopping()) return
    const forMs = Math.ceil(Math.max(limits.banMs, (-leftMs / CHURN_MS_PER_SECOND) * 1_000))
    counters.add('violations.churn')
    logger.warn({ peer, forMs }, 'peer banned: too many connections or undelivered frames')
    this.ban(peer, forMs)
  }

  budgetLeftMs(peer: ReplicaId, nowMs: number): number {
    return this.#churnOf(peer).left(nowMs)
  }
}
