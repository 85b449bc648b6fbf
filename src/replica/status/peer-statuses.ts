import type { Status } from '../../protocol/codec/peer-status.js'
import { type Height, LIMITS, type ReplicaId, type TimeMs } from '../../protocol/types/index.js'

/** Time for which a status counts, ms. Without a newer one, the peer counts as away. */
export const STATUS_MS_MAX = 5_000

/** The last status of a peer, and when it arrived on the monotonic clock. */
export interface HeardStatus {
  readonly status: Status
  readonly atMs: TimeMs
}

/** The last status of each peer, and the highest height for which its vote arrived. */
export class PeerStatuses {
  /** Peers that run a release up to 0.7.0, which sends no acknowledgements (rule L9). */
  readonly withoutFlowControl = new Set<ReplicaId>()
  readonly #heard = new Map<ReplicaId, HeardStatus>()
  readonly #accepted = new Map<ReplicaId, Height>()

  note(from: ReplicaId, status: Status, atMs: TimeMs): void {
    if (!this.#heard.has(from) && this.#heard.size >= LIMITS.replicasMax) {
      // Candidates come and go, each with a new id.
      for (const peer of this.#heard.keys()) if (!this.isHeard(peer, atMs)) this.#heard.delete(peer)
      for (const peer of this.withoutFlowControl) if (!this.#heard.has(peer)) this.withoutFlowControl.delete(peer)
    }
    this.#heard.set(from, { status, atMs })
    if (status.links === undefined) this.withoutFlowControl.add(from)
    else this.withoutFlowControl.delete(from)
  }

  /** Notes an ACCEPT that a peer sent about a height, also if it was too late for the certificate. */
  noteAccept(from: ReplicaId, height: Height): void {
    this.#accepted.set(from, Math.max(this.acceptedBy(from), height))
  }

  /** Returns the highest height that a peer accepted; 0 if none of its votes has arrived. */
  acceptedBy(peer: ReplicaId): Height {
    return this.#accepted.get(peer) ?? 0
  }

  get all(): ReadonlyMap<ReplicaId, HeardStatus> {
    return this.#heard
  }

  /** Returns whether a recent status of a peer exists. */
  isHeard(peer: ReplicaId, nowMs: number): boolean {
    const heard = this.#heard.get(peer)
    return heard !== undefined && nowMs - heard.atMs <= STATUS_MS_MAX
  }

  /** Highest final height that a peer reported. */
  highest(): Height {
    return Math.max(0, ...[...this.#heard.values()].map(({ status }) => status.final))
  }

  /** Peers that abstain until they know how far the others are. They get the proof of the newest final height. */
  abstaining(): ReadonlySet<ReplicaId> {
    const peers = [...this.#heard].filter(
      ([, { status }]) => status.abstention === 'barred' || status.abstention === 'lost',
    )
    return new Set(peers.map(([id]) => id))
  }
}
