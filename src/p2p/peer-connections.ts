import type { Connection } from '@libp2p/interface'
import type { ReplicaId } from '../protocol/types/index.ts'
import type { TransportCounters } from './counters.ts'
import { cutConnection } from './libp2p-host.ts'

/**
 * The open connections, with the replica that each was admitted as.
 *
 * Invariant: each peer has at most one inbound connection in use, plus one that it has not used yet.
 */
export class PeerConnections {
  readonly #counters: TransportCounters
  readonly #peers = new Map<Connection, ReplicaId>()
  /**
   * Inbound connections on which the peer has opened a traffic stream. Pings and requests for view links do not count.
   */
  readonly #used = new WeakSet<Connection>()

  constructor(counters: TransportCounters) {
    this.#counters = counters
  }

  add(connection: Connection, peer: ReplicaId): void {
    this.#peers.set(connection, peer)
    this.#counters.add('connectionsOpened')
    for (const other of this.#inboundBefore(connection, peer)) if (!this.#used.has(other)) this.#supersede(other)
  }

  closed(connection: Connection): void {
    const wasOpen = this.#peers.delete(connection)
    if (wasOpen) this.#counters.add('connectionsClosed')
  }

  peerOf(connection: Connection): ReplicaId | undefined {
    return this.#peers.get(connection)
  }

  /**
   * Marks an inbound connection as in use when its first stream opens, and closes the peer's older ones, since a peer
   * writes on only one. A new connection alone does not count as use: the peer may have dialled to find another replica
   * that once had this address, and may disconnect immediately.
   * @returns whether this was the first use of an inbound connection
   */
  use(connection: Connection, peer: ReplicaId): boolean {
    if (connection.direction !== 'inbound' || this.#used.has(connection)) return false
    this.#used.add(connection)
    for (const other of this.#inboundBefore(connection, peer)) this.#supersede(other)
    return true
  }

  /** Returns the outbound connections, and the inbound ones that are in use. */
  inUse(): readonly Connection[] {
    return [...this.#peers.keys()].filter((it) => it.direction === 'outbound' || this.#used.has(it))
  }

  /** Returns the inbound connection that a peer uses. An unused one may be a probe, which can close at any moment. */
  inbound(peer: ReplicaId): Connection | undefined {
    return this.#peers.keys().find((it) => this.peerOf(it) === peer && this.#used.has(it) && it.status === 'open')
  }

  cut(reason: string, matches: (peer: ReplicaId, connection: Connection) => boolean = () => true): void {
    for (const [connection, peer] of this.#peers) if (matches(peer, connection)) cutConnection(connection, reason)
  }

  /** Returns the peer's inbound connections that are older than this one. An outbound connection has none. */
  #inboundBefore(connection: Connection, peer: ReplicaId): readonly Connection[] {
    const inbound = [...this.#peers.keys()].filter((it) => this.peerOf(it) === peer && it.direction === 'inbound')
    return inbound.slice(0, Math.max(0, inbound.indexOf(connection)))
  }

  #supersede(connection: Connection): void {
    this.#counters.add('connectionsSuperseded')
    cutConnection(connection, 'superseded by a newer connection')
  }
}
