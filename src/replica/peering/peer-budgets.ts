import { memoize } from '../../base/memoize.js'
import { KIB, MIB } from '../../base/units.js'
import type { ReplicaId } from '../../protocol/types/index.js'
import { LOG_INTERVAL_MS } from '../common/timing.js'
import type { FrameClass, PeerBudgetOptions, Spending } from '../options.js'
import type { Dependencies } from './dependencies.js'
import { PEER_PAUSE_MS_MIN } from './timing.js'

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

/**
 * A peer's remaining signature checks and bytes for one frame class, as of `atMs`. The peer is paused while either is
 * negative.
 */
interface Bucket {
  checks: number
  bytes: number
  atMs: number
  loggedMs: number
}

export type PeerBudgetModules = Pick<Dependencies, 'clock' | 'counters' | 'logger' | 'transport'>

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
  readonly #bucketsOf = memoize((_: FrameClass) => new Map<ReplicaId, Bucket>())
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
    const { checks, bytes } = this.#bucket(peer, of)
    if (checks >= 0 && bytes >= 0) return undefined
    const { perSecond } = this.#options
    const recoveryMs = Math.max(-checks / perSecond[of].checks, -bytes / perSecond[of].bytes) * 1_000
    this.#logPause(peer, of, recoveryMs)
    return this.#pause(Math.max(PEER_PAUSE_MS_MIN, Math.ceil(recoveryMs)))
  }

  /** Charges a peer for a frame, or for the reply to one. */
  charge(peer: ReplicaId, of: FrameClass, { checks = 0, bytes = 0 }: Partial<Spending>): void {
    const bucket = this.#bucket(peer, of)
    bucket.checks -= checks
    bucket.bytes -= bytes
    if (checks > 0) this.#modules.counters.add(checksCounter(of), checks)
    if (bytes > 0) this.#modules.counters.add(bytesCounter(of), bytes)
  }

  /** Charges a peer for a frame that was handled. */
  chargeFrame(peer: ReplicaId, of: FrameClass, bytes: number, checks: number, forgeries: number): void {
    const { forgeryChecks } = this.#options
    this.charge(peer, of, { bytes: bytes + FRAME_OVERHEAD_BYTES, checks })
    if (forgeries > 0) this.#bucket(peer, of).checks -= forgeries * forgeryChecks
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
    transport.bar(peer, banMs)
  }

  isBanned(peer: ReplicaId): boolean {
    return (this.#bannedUntilMs.get(peer) ?? 0) > this.#modules.clock.monotonicMs()
  }

  /** Ends all pauses. */
  stop(): void {
    for (const end of [...this.#waits]) end()
  }

  #bucket(peer: ReplicaId, of: FrameClass): Bucket {
    const { burstSeconds, perSecond } = this.#options
    const nowMs = this.#modules.clock.monotonicMs()
    const rate = perSecond[of]
    const [checksMax, bytesMax] = [rate.checks * burstSeconds, rate.bytes * burstSeconds]
    const buckets = this.#bucketsOf(of)
    const known = buckets.get(peer)
    if (known === undefined) {
      const full = { checks: checksMax, bytes: bytesMax, atMs: nowMs, loggedMs: Number.NEGATIVE_INFINITY }
      buckets.set(peer, full)
      return full
    }
    const seconds = Math.max(0, nowMs - known.atMs) / 1_000
    known.checks = Math.min(checksMax, known.checks + seconds * rate.checks)
    known.bytes = Math.min(bytesMax, known.bytes + seconds * rate.bytes)
    known.atMs = nowMs
    return known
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

  #logPause(peer: ReplicaId, of: FrameClass, recoveryMs: number): void {
    const { clock, counters, logger } = this.#modules
    counters.add(`peers.paused.${of}`)
    const bucket = this.#bucket(peer, of)
    if (clock.monotonicMs() - bucket.loggedMs < LOG_INTERVAL_MS) return
    bucket.loggedMs = clock.monotonicMs()
    const waitMs = Math.ceil(recoveryMs)
    logger.warn({ peer, class: of, waitMs }, 'peer paused: over its budget')
  }
}
