import { quorumOf } from '../../../consensus/index.ts'
import type { Status } from '../../../protocol/codec/peer-status.ts'
import type { Height, ReplicaId, TimeMs } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import { SETTLE_MS, STALL_MS, STATUS_AGE_MS_MAX } from '../timing.ts'

/**
 * How many blocks a new or pruning replica may fall behind a peer's snapshot before it fetches the snapshot instead of
 * the blocks.
 */
const SNAPSHOT_BEHIND_BLOCKS_MAX = 5_000

export type SnapshotPeersModules = Pick<Dependencies, 'context' | 'ledger' | 'logs' | 'ordering' | 'peering'>

type Reason = 'no-blocks' | 'stalled' | 'far-behind'

/**
 * Decides from the peers' statuses whether a snapshot is needed, and which peers to fetch it from.
 *
 * Invariant: unless the ledger is empty, it takes the statuses of f + 1 members to start a transfer.
 */
export class SnapshotPeers {
  readonly #modules: SnapshotPeersModules
  readonly #prunes: boolean
  readonly #repliedMs = new Map<ReplicaId, TimeMs>()
  #neededSinceMs: TimeMs | undefined
  #advanced: { readonly height: Height; readonly atMs: TimeMs } | undefined

  /** @param prunes whether this replica prunes old blocks anyway */
  constructor(modules: SnapshotPeersModules, prunes: boolean) {
    this.#modules = modules
    this.#prunes = prunes
  }

  /** Refreshes a peer's last status when its reply arrives, because newer statuses were queued behind that reply. */
  replied(from: ReplicaId, nowMs: TimeMs): void {
    this.#repliedMs.set(from, nowMs)
  }

  /** Returns the recent statuses of the peers that may serve a snapshot. */
  recent(nowMs: TimeMs): readonly (readonly [ReplicaId, Status])[] {
    const { ordering, peering } = this.#modules
    return [...peering.peers.all]
      .filter(([id, { atMs }]) => nowMs - Math.max(atMs, this.#repliedMs.get(id) ?? atMs) <= STATUS_AGE_MS_MAX)
      .filter(([id]) => !ordering.roles.onlyReads(id))
      .map(([id, { status }]) => [id, status])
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
    const { height } = this.#modules.ledger.tip().header
    if (this.#advanced?.height !== height) this.#advanced = { height, atMs: nowMs }
    const ahead = this.recent(nowMs).filter(([, { final: finalized }]) => finalized > height)
    if (!ahead.some(([, { snapshot }]) => snapshot > height)) return undefined
    const without = ahead.filter(([, { oldest }]) => oldest > height + 1)
    // If this replica is below a recovery's base, the next block is known to be final, but only one member may still
    // have a ledger. So peers that are behind also count as lacking the block (rule T3).
    const isRecovering = this.#modules.ledger.recoveries().some(({ sealed }) => sealed.header.height > height)
    const behind = isRecovering ? this.recent(nowMs).filter(([, { final: finalized }]) => finalized <= height) : []
    const isPruned = this.#includesCorrect(without)
    const isMissing = without.length > 0 && this.#includesCorrect([...without, ...behind])
    // Adopting a snapshot skips execution and may leave a gap, so one peer's claim is enough only if the ledger is
    // empty.
    const isEmpty = height === 0
    if (without.length === ahead.length && (isPruned || isEmpty)) return 'no-blocks'
    if (isMissing && nowMs - this.#advanced.atMs >= STALL_MS) return 'stalled'
    const far = ahead.filter(([, { snapshot }]) => snapshot - height > SNAPSHOT_BEHIND_BLOCKS_MAX)
    const isFar = isEmpty ? far.length > 0 : this.#prunes && this.#includesCorrect(far)
    if (!isFar) return undefined
    // A snapshot would skip blocks that a service needs, and that peers still have.
    return this.#modules.logs?.holds().some(({ reason }) => reason === 'service') ? undefined : 'far-behind'
  }

  /**
   * Returns whether the peers include more than f members, so that at least one is correct. Candidate replicas do not
   * count, because any member can propose them.
   */
  #includesCorrect(peers: readonly (readonly [ReplicaId, Status])[]): boolean {
    // Use the newest proven view, because all members of the ledger's view may have left (rule V5).
    const { replicas } = this.#modules.context.views.newest
    return replicas.filter(({ id }) => peers.some(([peer]) => peer === id)).length > quorumOf(replicas.length).f
  }
}
