import { assert } from '../../../base/assert.ts'
import type { Height, ReplicaId, TimeMs } from '../../../protocol/types/index.ts'
import type { Dependencies } from '../dependencies.ts'
import { LEASE_IDLE_MS_MAX, RETAINED_MS_MAX } from '../timing.ts'

/**
 * Maximum number of superseded snapshots that a replica retains for peers that are still using them. One faulty peer
 * can occupy only one of these slots.
 * @bound snapshots. Beyond the limit: The newest superseded one is dropped, and its peer starts over with another.
 */
export const RETAINED_SNAPSHOTS_MAX = 2

export type SnapshotLeasesModules = Pick<Dependencies, 'clock' | 'counters' | 'host' | 'logger' | 'peering'>

interface Lease {
  /** Height of the snapshot that the peer is using. */
  readonly height: Height
  /** The final height that the peer had reported when the lease was last renewed. */
  readonly final: Height
  readonly renewedMs: TimeMs
}

/**
 * Decides which superseded snapshots to retain for the peers that are using them (rule T6). Otherwise, a transfer that
 * outlasts the snapshot interval would start over forever. A lease also covers the catch-up that follows the transfer,
 * because a retained snapshot keeps the blocks above it from being pruned.
 *
 * Invariants:
 * - Each peer has at most one lease.
 * - At most `RETAINED_SNAPSHOTS_MAX` snapshots are retained, each for at most `RETAINED_MS_MAX`, and none while disk
 *   space is low.
 */
export class SnapshotLeases {
  readonly #modules: SnapshotLeasesModules
  readonly #leases = new Map<ReplicaId, Lease>()
  /** When each retained snapshot was superseded, by height. */
  #retainedSinceMs = new Map<Height, TimeMs>()

  constructor(modules: SnapshotLeasesModules) {
    this.#modules = modules
  }

  /** Records that a peer is using the snapshot at `height`. This ends its lease on any other snapshot. */
  renew(peer: ReplicaId, height: Height): void {
    this.#leases.set(peer, { height, final: this.#finalOf(peer), renewedMs: this.#modules.clock.monotonicMs() })
  }

  /**
   * Returns the snapshots to retain. The caller must drop the others. Older ones have priority, so that a new transfer
   * cannot evict one that is further along.
   * @param superseded the heights of the superseded snapshots, in ascending order
   * @param current the height of the oldest snapshot that is not superseded
   */
  retain(superseded: readonly Height[], current: Height): ReadonlySet<Height> {
    const { clock, counters, logger } = this.#modules
    const nowMs = clock.monotonicMs()
    this.#expire(current, nowMs)
    const retained = new Map<Height, TimeMs>()
    for (const height of superseded) {
      assert(height < current, 'a superseded snapshot must be older than the current ones')
      const users = [...this.#leases].filter(([, lease]) => lease.height === height).map(([peer]) => peer)
      if (users.length === 0) continue
      const peers = users.join(', ')
      const sinceMs = this.#retainedSinceMs.get(height) ?? nowMs
      const reason = this.#reasonToDrop(retained.size, nowMs - sinceMs)
      if (reason !== undefined) {
        counters.add('snapshot.dropped-in-use')
        logger.warn({ height, peers, reason }, 'dropped a snapshot that a peer is still using')
        continue
      }
      retained.set(height, sinceMs)
      if (this.#retainedSinceMs.has(height)) continue
      counters.add('snapshot.retained')
      logger.info({ height, peers }, 'retained an older snapshot for a peer')
    }
    this.#retainedSinceMs = retained
    return new Set(retained.keys())
  }

  /** Renews the leases of peers that have advanced, and ends those of peers that have caught up or are idle. */
  #expire(current: Height, nowMs: TimeMs): void {
    for (const [peer, lease] of this.#leases) {
      const final = this.#finalOf(peer)
      // A peer that has reached the height `current` needs no lease, because the newer snapshots keep all later blocks.
      if (final >= current && final >= lease.height) this.#leases.delete(peer)
      else if (final > lease.final) this.renew(peer, lease.height)
      else if (nowMs - lease.renewedMs > LEASE_IDLE_MS_MAX) this.#leases.delete(peer)
    }
  }

  #reasonToDrop(retainedCount: number, retainedMs: number): string | undefined {
    if (!this.#modules.host.disk.hasRoomForHistory) return 'disk space is low'
    if (retainedMs > RETAINED_MS_MAX) return 'it has been retained for too long'
    return retainedCount >= RETAINED_SNAPSHOTS_MAX ? 'too many snapshots are retained' : undefined
  }

  #finalOf(peer: ReplicaId): Height {
    return this.#modules.peering.peers.all.get(peer)?.status.final ?? 0
  }
}
