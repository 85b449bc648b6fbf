import { memoize } from '../../base/memoize.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { KIB, MIB } from '../../base/units.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import { logThrottle } from '../common/scheduling.ts'
import type { HostedEnvironment } from '../host/index.ts'
import type { FrameClass, PeerBudgetOptions, Spending } from '../options.ts'
import { PEER_PAUSE_MS_MIN } from './timing.ts'

/**
 * Returns the default budgets. They are sized so that a correct peer stays within them under these loads:
 * - With n = 4, a peer at full speed sends 3 votes of 250 bytes to 2 KiB for each of about 150 blocks per second.
 * - A single author may send about 10,000 transactions of 300 bytes per second.
 * - A SYNC, the largest message, holds n statements and W + 1 certificates of at most n signatures each.
 */
export function defaultBudgets(n: number, window: number): PeerBudgetOptions {
  const syncChecks = n + (window + 1) * n
  return {
    perSecond: {
      votes: { checks: 2_000 + 20 * n, bytes: 2 * MIB },
      proofs: { checks: 500 + syncChecks, bytes: 4 * MIB },
      batches: { checks: 32_768, bytes: 32 * MIB },
      pulls: { checks: 4_000 + 64 * n, bytes: 32 * MIB },
      status: { checks: 200 + 8 * n, bytes: 256 * KIB },
    },
    burstSeconds: 2,
    forgeryChecks: 100,
    banMs: 60_000,
  }
}

/** Fixed cost of a frame in bytes, so that empty frames are limited too. */
const FRAME_OVERHEAD_BYTES = 64

const checksCounter = memoize((of: FrameClass) => `peers.checks.${of}`)
const bytesCounter = memoize((of: FrameClass) => `peers.bytes.${of}`)

/** A peer's remaining signature checks and bytes for one frame class. The peer is paused while either is negative. */
interface Account {
  readonly checks: TokenBucket
  readonly bytes: TokenBucket
  readonly mayLog: (nowMs: number) => boolean
}

export type PeerBudgetModules = Pick<HostedEnvironment, 'clock' | 'counters' | 'logger' | 'transport'>

/**
 * Rate-limits each peer's signature checks and bytes, per frame class, and tracks bans (rule P1).
 *
 * Invariants:
 * - A frame is handled in full as long as the budget is not negative, so it may overdraw the budget.
 * - An overdraft pauses only that peer, until its budget has recovered.
 */
export class PeerBudgets {
  readonly #modules: PeerBudgetModules
  readonly #options: PeerBudgetOptions
  readonly #accountsOf = memoize((of: FrameClass) => memoize((_: ReplicaId) => this.#newAccount(of)))
  readonly #bannedUntilMs = new Map<ReplicaId, number>()
  readonly #waits = new Set<() => void>()

  constructor(modules: PeerBudgetModules, options: PeerBudgetOptions) {
    this.#modules = modules
    this.#options = options
  }

  /**
   * @returns a promise if the peer has overdrawn its budget. Its next frame of this class must wait until that settles.
   */
  hold(peer: ReplicaId, of: FrameClass): Promise<void> | undefined {
    const { clock, counters, logger } = this.#modules
    const account = this.#accountsOf(of)(peer)
    const nowMs = clock.monotonicMs()
    const waitMs = Math.ceil(Math.max(account.checks.recoveryMs(nowMs), account.bytes.recoveryMs(nowMs)))
    if (waitMs === 0) return undefined
    counters.add(`peers.paused.${of}`)
    if (account.mayLog(nowMs)) logger.warn({ peer, class: of, waitMs }, 'peer paused: over its budget')
    return this.#pause(Math.max(PEER_PAUSE_MS_MIN, waitMs))
  }

  /** Charges a peer for a frame, or for the reply to one. */
  charge(peer: ReplicaId, of: FrameClass, { checks = 0, bytes = 0 }: Partial<Spending>): void {
    const account = this.#accountsOf(of)(peer)
    const nowMs = this.#modules.clock.monotonicMs()
    account.checks.spend(checks, nowMs)
    account.bytes.spend(bytes, nowMs)
    if (checks > 0) this.#modules.counters.add(checksCounter(of), checks)
    if (bytes > 0) this.#modules.counters.add(bytesCounter(of), bytes)
  }

  /** Charges a peer for a frame that was handled. */
  chargeFrame(peer: ReplicaId, of: FrameClass, bytes: number, checks: number, forgeries: number): void {
    const penalty = forgeries * this.#options.forgeryChecks
    this.charge(peer, of, { bytes: bytes + FRAME_OVERHEAD_BYTES, checks })
    if (penalty > 0) this.#accountsOf(of)(peer).checks.spend(penalty, this.#modules.clock.monotonicMs())
  }

  /**
   * Disconnects a peer, and ignores it for `banMs`. Used for a peer that sent an invalid signature under its own name,
   * or signed a batch that contains one.
   */
  ban(peer: ReplicaId): void {
    const { banMs } = this.#options
    const { clock, counters, logger, transport } = this.#modules
    if (banMs === 0 || this.isBanned(peer)) return
    this.#bannedUntilMs.set(peer, clock.monotonicMs() + banMs)
    counters.add('peers.banned')
    logger.warn({ peer, forMs: banMs }, 'peer banned: invalid signature under its own name')
    transport.ban(peer, banMs)
  }

  isBanned(peer: ReplicaId): boolean {
    return (this.#bannedUntilMs.get(peer) ?? 0) > this.#modules.clock.monotonicMs()
  }

  /** Ends all pauses. */
  stop(): void {
    for (const end of [...this.#waits]) end()
  }

  #newAccount(of: FrameClass): Account {
    const { burstSeconds, perSecond } = this.#options
    const bucket = (rate: number): TokenBucket =>
      new TokenBucket(rate, rate * burstSeconds, this.#modules.clock.monotonicMs())
    return { checks: bucket(perSecond[of].checks), bytes: bucket(perSecond[of].bytes), mayLog: logThrottle() }
  }

  #pause(forMs: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        cancel()
        this.#waits.delete(end)
        resolve()
      }
      const cancel = this.#modules.clock.after(forMs, end)
      this.#waits.add(end)
    })
  }
}
