import { MIB } from '../../base/units.js'
import { quorumOf } from '../../consensus/index.js'
import type { Status } from '../../protocol/codec/peer-status.js'
import type { Ledger } from '../../protocol/ports.js'
import type { Height, ReplicaId, TimeMs } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'

/**
 * How many blocks a new or pruning replica may fall behind a peer's snapshot before it fetches the snapshot instead of
 * the blocks.
 */
const SNAPSHOT_BEHIND_BLOCKS_MAX = 5_000
/**
 * How long the need for a snapshot must persist before a transfer starts, in ms. This gives all peers time to send a
 * status.
 */
const SETTLE_MS = 1_000
/**
 * Time without a new final block after which this replica stops believing peers that claim to have the next block, in
 * ms.
 */
const STALL_MS = 30_000
/** How long a peer's status remains valid, in ms. */
const STATUS_AGE_MS_MAX = 10_000
/** How long a peer is skipped after a failed request, in ms. */
const SKIP_MS = 10_000
/**
 * Extra time for which a snapshot transfer skips a peer, per full MiB of the peer's invalid reply. It is added to the
 * base time of 10 s.
 * @limit ms. Beyond the limit: The peer is asked again.
 */
const SKIP_MS_PER_MIB = 60_000

interface Peer {
  readonly status: Status
  readonly atMs: TimeMs
}

type Reason = 'no-blocks' | 'stalled' | 'far-behind'

/**
 * Decides from the peers' statuses whether a snapshot is needed, and which peers to fetch it from.
 *
 * Invariant: unless the ledger is empty, it takes the statuses of f + 1 members to start a transfer.
 */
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

  /** Refreshes a peer's last status when its reply arrives, because newer statuses were queued behind that reply. */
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

  /** Returns whether a snapshot has been needed continuously for `SETTLE_MS`. */
  isNeeded(nowMs: TimeMs): boolean {
    if (this.#reason(nowMs) === undefined) this.#neededSinceMs = undefined
    else this.#neededSinceMs ??= nowMs
    return this.#neededSinceMs !== undefined && nowMs - this.#neededSinceMs >= SETTLE_MS
  }

  /** Restarts the `SETTLE_MS` delay. Called when a transfer ends. */
  settleAgain(): void {
    this.#neededSinceMs = undefined
  }

  #reason(nowMs: TimeMs): Reason | undefined {
    const { height } = this.#ledger.tip().header
    if (this.#advanced?.height !== height) this.#advanced = { height, atMs: nowMs }
    const ahead = this.#recent(nowMs).filter(([, { final: finalized }]) => finalized > height)
    if (!ahead.some(([, { snapshot }]) => snapshot > height)) return undefined
    const without = ahead.filter(([, { oldest }]) => oldest > height + 1)
    // If this replica is below a recovery's base, the next block is known to be final, but only one member may still
    // have a ledger. So peers that are behind also count as lacking the block (rule T3).
    const isRecovering = this.#ledger.recoveries().some(({ sealed }) => sealed.header.height > height)
    const behind = isRecovering ? this.#recent(nowMs).filter(([, { final: finalized }]) => finalized <= height) : []
    const isPruned = this.#includesCorrect(without)
    const isMissing = without.length > 0 && this.#includesCorrect([...without, ...behind])
    // Adopting a snapshot skips execution and may leave a gap, so one peer's claim is enough only if the ledger is
    // empty.
    const isEmpty = height === 0
    if (without.length === ahead.length && (isPruned || isEmpty)) return 'no-blocks'
    if (isMissing && nowMs - this.#advanced.atMs >= STALL_MS) return 'stalled'
    const far = ahead.filter(([, { snapshot }]) => snapshot - height > SNAPSHOT_BEHIND_BLOCKS_MAX)
    const isFar = isEmpty ? far.length > 0 : this.#prunes && this.#includesCorrect(far)
    return isFar ? 'far-behind' : undefined
  }

  /**
   * Returns whether the peers include more than f members, so that at least one is correct. Candidate replicas do not
   * count, because any member can propose them.
   */
  #includesCorrect(peers: readonly (readonly [ReplicaId, Status])[]): boolean {
    // Use the newest proven view, because all members of the ledger's view may have left (rule V5).
    const { replicas } = this.#context.views.newest
    return replicas.filter(({ id }) => peers.some(([peer]) => peer === id)).length > quorumOf(replicas.length).f
  }
}
