import type { ReplicaId } from '../protocol/types/index.ts'
import type { HintedPeer } from './peer-routes.ts'

/**
 * Indexes the admitted peers by replica id and by transport key.
 *
 * Invariant: both indexes are always rebuilt together, and neither contains this replica.
 */
export class PeerSet {
  readonly #self: ReplicaId
  readonly #selfPeerId: string
  #byId: ReadonlyMap<ReplicaId, HintedPeer> = new Map()
  #byPeerId: ReadonlyMap<string, HintedPeer> = new Map()

  constructor(self: ReplicaId, selfPeerId: string, peers: readonly HintedPeer[]) {
    this.#self = self
    this.#selfPeerId = selfPeerId
    this.replace(peers)
  }

  /** Skips entries for this replica, so that callers can pass a whole view. */
  replace(peers: readonly HintedPeer[]): void {
    const others = peers.filter(({ id, peerId }) => id !== this.#self && peerId !== this.#selfPeerId)
    this.#byId = new Map(others.map((peer) => [peer.id, peer]))
    this.#byPeerId = new Map(others.map((peer) => [peer.peerId, peer]))
  }

  get(id: ReplicaId): HintedPeer | undefined {
    return this.#byId.get(id)
  }

  /** Returns the peer that a proven transport key belongs to. */
  admitted(peerId: string): HintedPeer | undefined {
    return this.#byPeerId.get(peerId)
  }

  [Symbol.iterator](): Iterator<HintedPeer> {
    return this.#byId.values()
  }
}
