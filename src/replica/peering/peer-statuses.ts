import type { Status } from '../../protocol/codec/peer-status.ts'
import { type Height, LIMITS, type ReplicaId, type TimeMs } from '../../protocol/types/index.ts'
import { STATUS_MS_MAX } from './timing.ts'

/** The last status of a peer, and when it arrived on the monotonic clock. */
export interface HeardStatus {
  readonly status: Status
  readonly atMs: TimeMs
}

/**
 * Holds each peer's latest status and its highest accepted height, for the components that track the peers' progress.
 * These are unverified claims.
 */
export class PeerStatuses {
  readonly #heard = new Map<ReplicaId, HeardStatus>()
  readonly #accepted = new Map<ReplicaId, Height>()

  note(from: ReplicaId, status: Status, atMs: TimeMs): void {
    if (!this.#heard.has(from) && this.#heard.size >= LIMITS.replicasMax) {
      // Evict stale entries. Each candidate for membership has a new id, so entries would otherwise accumulate.
      for (const peer of this.#heard.keys()) if (!this.isHeard(peer, atMs)) this.#heard.delete(peer)
    }
    this.#heard.set(from, { status, atMs })
  }

  /** Records a peer's ACCEPT, even if it arrived too late to be part of the certificate. */
  noteAccept(from: ReplicaId, height: Height): void {
    this.#accepted.set(from, Math.max(this.acceptedBy(from), height))
  }

  /** Returns the highest height that a peer accepted, or 0 if no ACCEPT from it has been recorded. */
  acceptedBy(peer: ReplicaId): Height {
    return this.#accepted.get(peer) ?? 0
  }

  get all(): ReadonlyMap<ReplicaId, HeardStatus> {
    return this.#heard
  }

  /** Returns a peer's latest status, unless it has expired. */
  recent(peer: ReplicaId, nowMs: number): Status | undefined {
    const heard = this.#heard.get(peer)
    return heard !== undefined && nowMs - heard.atMs <= STATUS_MS_MAX ? heard.status : undefined
  }

  isHeard(peer: ReplicaId, nowMs: number): boolean {
    return this.recent(peer, nowMs) !== undefined
  }

  /** Highest final height in any peer's latest status. */
  highest(): Height {
    return Math.max(0, ...[...this.#heard.values()].map(({ status }) => status.final))
  }

  /**
   * Returns the peers that are abstaining after a crash or a disk loss. They need proof of the others' final heights,
   * so statuses sent to them include a certificate.
   */
  abstaining(): ReadonlySet<ReplicaId> {
    const peers = [...this.#heard].filter(
      ([, { status }]) => status.abstention === 'barred' || status.abstention === 'lost',
    )
    return new Set(peers.map(([id]) => id))
  }
}
