import { MIB } from '../../base/units.js'
import { quorumOf } from '../../consensus/index.js'
import type { Status } from '../../protocol/codec/peer-status.js'
import type { Ledger } from '../../protocol/ports.js'
import type { Height, ReplicaId, TimeMs } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'

/** Number of blocks behind which a replica without full history takes a snapshot. */
const SNAPSHOT_BEHIND_BLOCKS_MAX = 5_000
/** Time for which a reason must persist before a transfer begins, ms. By then all peers have sent a status. */
const SETTLE_MS = 1_000
/**
 * Time without a new final block after which this replica stops believing peers that claim to have the next one, ms.
 */
const STALL_MS = 30_000
/** Time for which the status of a peer counts, ms. */
const STATUS_AGE_MS_MAX = 10_000
/** Time for which a peer is skipped, ms. */
const SKIP_MS = 10_000
/**
 * Time added to the 10 s for which a snapshot transfer skips a peer, for each full MiB of its invalid reply.
 * @limit ms: The peer is asked again.
 */
const SKIP_MS_PER_MIB = 60_000

interface Peer {
  readonly status: Status
  readonly atMs: TimeMs
}

type Reason = 'no-blocks' | 'stalled' | 'far-behind'

/** Selects peers for a transfer, and decides by their statuses whether one is needed. */
export class SnapshotPeers {
  readonly #context: ReplicaContext
  readonly #ledger: Ledger
  readonly #prunes: boolean
  readonly #peers = new Map<ReplicaId, Peer>()
  readonly #skippedUntilMs = new Map<ReplicaId, TimeMs>()
  #neededSinceMs: TimeMs | undefined
  #advanced: { readonly height: Height; readonly atMs: TimeMs } | undefined

  /** @param prunes whether this replica prunes old blocks anyway */
  constructor(context: ReplicaContext, ledger: Ledger, prunes: boolean) {
    this.#context = context
    this.#ledger = ledger
    this.#prunes = prunes
  }

  heard(from: ReplicaId, status: Status, nowMs: TimeMs): void {
    this.#peers.set(from, { status, atMs: nowMs })
  }

  /** Keeps a peer's status valid after a reply, because newer ones were queued behind it. */
  replied(from: ReplicaId, nowMs: TimeMs): void {
    const status = this.#peers.get(from)?.status
    if (status !== undefined) this.heard(from, status, nowMs)
  }

  /** @param wastedBytes size of the invalid reply, if there was one */
  skip(peer: ReplicaId, nowMs: TimeMs, wastedBytes = 0): void {
    this.#skippedUntilMs.set(peer, nowMs + SKIP_MS + Math.floor(wastedBytes / MIB) * SKIP_MS_PER_MIB)
  }

  #recent(nowMs: TimeMs): readonly (readonly [ReplicaId, Status])[] {
    const recent: [ReplicaId, Status][] = []
    for (const [id, { status, atMs }] of this.#peers) if (nowMs - atMs <= STATUS_AGE_MS_MAX) recent.push([id, status])
    return recent
  }

  /** Returns peers with a recent status that are not skipped. */
  available(nowMs: TimeMs): readonly (readonly [ReplicaId, Status])[] {
    return this.#recent(nowMs).filter(([id]) => (this.#skippedUntilMs.get(id) ?? 0) <= nowMs)
  }

  /** Returns whether there has been a reason for long enough. */
  isNeeded(nowMs: TimeMs): boolean {
    if (this.#reason(nowMs) === undefined) this.#neededSinceMs = undefined
    else this.#neededSinceMs ??= nowMs
    return this.#neededSinceMs !== undefined && nowMs - this.#neededSinceMs >= SETTLE_MS
  }

  /** Called after a transfer. The next one needs a persistent reason again. */
  settleAgain(): void {
    this.#neededSinceMs = undefined
  }

  #reason(nowMs: TimeMs): Reason | undefined {
    const { height } = this.#ledger.tip().header
    if (this.#advanced?.height !== height) this.#advanced = { height, atMs: nowMs }
    const ahead = this.#recent(nowMs).filter(([, { final: finalized }]) => finalized > height)
    if (!ahead.some(([, { snapshot }]) => snapshot > height)) return undefined
    const without = ahead.filter(([, { oldest }]) => oldest > height + 1)
    // Below the base of a recovery, the next block is known to be final, and only one member may have a ledger (rule T3).
    const isRecovering = this.#ledger.recoveries().some(({ sealed }) => sealed.header.height > height)
    const behind = isRecovering ? this.#recent(nowMs).filter(([, { final: finalized }]) => finalized <= height) : []
    const isPruned = this.#includesCorrect(without)
    const isMissing = without.length > 0 && this.#includesCorrect([...without, ...behind])
    // An adoption skips the execution of blocks, and may leave a gap. So a single claim is enough only for a new ledger.
    const isEmpty = height === 0
    if (without.length === ahead.length && (isPruned || isEmpty)) return 'no-blocks'
    if (isMissing && nowMs - this.#advanced.atMs >= STALL_MS) return 'stalled'
    const far = ahead.filter(([, { snapshot }]) => snapshot - height > SNAPSHOT_BEHIND_BLOCKS_MAX)
    const isFar = isEmpty ? far.length > 0 : this.#prunes && this.#includesCorrect(far)
    return isFar ? 'far-behind' : undefined
  }

  /** Returns whether more than f members are among the peers. Candidates do not count: any member can propose them. */
  #includesCorrect(peers: readonly (readonly [ReplicaId, Status])[]): boolean {
    // The members of the ledger's view may all be gone (rule V5).
    const { replicas } = this.#context.views.newest
    return replicas.filter(({ id }) => peers.some(([peer]) => peer === id)).length > quorumOf(replicas.length).f
  }
}
