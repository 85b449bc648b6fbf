import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import { CODE_P2P, type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { assert } from '../base/assert.js'
import { memoize } from '../base/memoize.js'
import { TokenBucket } from '../base/token-bucket.js'
import { type Names, names } from '../net/names.js'
import { webSocketAddress } from '../net/peer-address.js'
import type { Clock, FrameHandler, Logger, TrafficClass, Transport } from '../protocol/ports.js'
import type { ReplicaId, ReplicaInfo, ViewId } from '../protocol/types/index.js'
import { TransportCounters } from './counters.js'
import { FrameReader } from './frame-reader.js'
import { peerIdOf, type TransportKey } from './keys.js'
import {
  createHost,
  cutConnection,
  dialledAddress,
  hostOf,
  listenError,
  resolvable,
  type Security,
} from './libp2p-host.js'
import { libp2pReceiveEnd } from './libp2p-stream-ends.js'
import {
  CHURN_MS_MAX,
  CHURN_MS_PER_SECOND,
  DEFAULT_LIMITS,
  PRICES_MS,
  TRAFFIC_CLASSES,
  type TransportLimits,
  VIEWS_RESERVE_MS,
} from './limits.js'
import { NegotiationFlood } from './muxer/negotiation-budget.js'
import { oneAtATime } from './one-at-a-time.js'
import { type ConnectorModules, PeerConnector } from './peer-connector.js'
import { PeerHosts } from './peer-hosts.js'
import type { HintedPeer, Route } from './peer-routes.js'
import { PeerSet } from './peer-set.js'
import { PendingGate } from './pending-gate.js'
import { type ProtocolIds, protocolIds } from './protocol-ids.js'
import { serveViews, sourceOn, type ViewSource } from './view-stream.js'
import type { Callers } from './websocket/transport.js'

export interface Libp2pTransportOptions extends Pick<Callers, 'clientOf'> {
  /** The transport key of this replica. */
  readonly privateKey: TransportKey
  /** This replica's id. An entry in `peers` with this id is ignored. */
  readonly self: ReplicaId
  /** Any text that identifies the network, such as the hash of its genesis. Replicas of other networks are refused. */
  readonly networkId: string
  /** Multiaddrs to listen on; `/ip4/127.0.0.1/tcp/0` picks a free port. */
  readonly listen: readonly string[]
  /** The initial set of admitted peers; `setPeers` replaces it. */
  readonly peers: readonly ReplicaInfo[]
  readonly security: Security
  readonly logger: Logger
  /** Real timers by default. */
  readonly clock?: Pick<Clock, 'after' | 'soon'>
  /** The DNS resolver. Defaults to the process-wide one. */
  readonly names?: Names
  /** Overrides of DEFAULT_LIMITS. */
  readonly limits?: Partial<TransportLimits>
  /** Answers a peer's request for the view links after a view, with one line of text (rule V5). */
  readonly views?: (after: ViewId) => string
  /** Called when a link has opened, or has moved to another route. */
  readonly onRoute?: () => void
}

/** The transport, with the extra methods that voter discovery needs. */
export interface Libp2pTransport extends Transport {
  setPeers(peers: readonly HintedPeer[]): void
  /** How this replica sends to a peer, if it is connected. */
  routeTo(peer: ReplicaId): Route | undefined
  /**
   * Returns the open connections, except inbound ones on which the peer has not opened a traffic stream. For an
   * outbound connection, `dialled` is the address that was dialled.
   */
  connections(): readonly { readonly source: ViewSource; readonly dialled: string | undefined }[]
  /** Returns the peers for which the last attempt to open a link reached a host that did not prove the peer's key. */
  mistaken(): readonly ReplicaId[]
}

/**
 * The transport of a replica: libp2p over TCP or WebSocket, encrypted with TLS 1.3 or Noise, and multiplexed (see
 * muxer/). Two replicas normally share two connections. Each replica dials one of them and writes one stream per
 * traffic class on it. A replica that cannot dial its peer writes on the peer's connection instead.
 *
 * `start` throws EtalonError `p2p/port-in-use` or `p2p/cannot-listen`. A transport cannot be restarted after `stop`.
 * `counters()` returns the names in TRANSPORT_COUNTERS.
 */
export function createLibp2pTransport(options: Libp2pTransportOptions): Libp2pTransport {
  return new HostTransport(options)
}

const realClock: Pick<Clock, 'after' | 'soon'> = {
  after(afterMs, callback) {
    const timer = setTimeout(callback, afterMs)
    return () => clearTimeout(timer)
  },
  soon: (callback) => void setImmediate(callback),
}

/**
 * Implements `Transport` on a libp2p host. It admits peers, reads their inbound streams, and sends through one
 * `PeerConnector` per peer.
 *
 * Invariants:
 * - Frames reach the handler only from admitted peers that are not banned.
 * - Each peer has at most one inbound connection in use, plus one that it has not used yet.
 * - The transport starts at most once, and cannot restart after `stop`.
 */
class HostTransport implements Libp2pTransport {
  readonly #options: Libp2pTransportOptions
  readonly #limits: TransportLimits
  readonly #clock: Pick<Clock, 'after' | 'soon'>
  readonly #protocols: ProtocolIds
  readonly #peers: PeerSet
  readonly #gate: PendingGate
  readonly #names: Names
  readonly #peerHosts: PeerHosts
  readonly #counters = new TransportCounters()
  readonly #connectors = new Map<ReplicaId, PeerConnector>()
  /** Open connections, with the replica that each was admitted as. */
  readonly #connections = new Map<Connection, ReplicaId>()
  readonly #transferReaders = new Map<ReplicaId, FrameReader>()
  /**
   * Inbound connections on which the peer has opened a traffic stream. Pings and requests for view links do not count.
   */
  readonly #used = new WeakSet<Connection>()
  /**
   * Time until which each peer is banned, on the clock of `performance.now()`. A peer is banned for a framing error, an
   * invalid message, or exceeding a transport budget.
   */
  readonly #bannedUntilMs = new Map<ReplicaId, number>()
  readonly #churnOf = memoize((_: ReplicaId) => new TokenBucket(CHURN_MS_PER_SECOND, CHURN_MS_MAX, performance.now()))
  #host: Libp2p | undefined
  #starting: Promise<void> | undefined
  #stopping: Promise<void> | undefined

  constructor(options: Libp2pTransportOptions) {
    this.#options = options
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits }
    this.#clock = options.clock ?? realClock
    this.#protocols = protocolIds(options.networkId)
    this.#peers = new PeerSet(options.self, peerIdOf(options.privateKey), options.peers)
    this.#gate = new PendingGate(this.#limits, this.#counters, () => performance.now())
    this.#names = options.names ?? names
    this.#peerHosts = new PeerHosts({
      onChange: (addresses) => this.#gate.setPeerHosts(new Set([...addresses, ...this.#peerIds()])),
      resolve: (name) => this.#names.current(name),
      counters: this.#counters,
      logger: options.logger,
      limits: this.#limits,
      clock: this.#clock,
    })
    this.#updatePeerHosts()
  }

  async start(handler: FrameHandler): Promise<void> {
    assert(this.#starting === undefined && this.#stopping === undefined, 'a transport can start only once')
    const onDrop = (from: ReplicaId, bytes: number): void =>
      this.#chargeChurn(from, PRICES_MS.message + bytes * PRICES_MS.lostByte)
    this.#starting = this.#open(oneAtATime(handler, onDrop))
    await this.#starting
  }

  setPeers(peers: readonly HintedPeer[]): void {
    this.#peers.replace(peers)
    this.#updatePeerHosts()
    if (this.#host === undefined || this.#stopping !== undefined) return
    this.#updateConnectors()
    for (const [connection, id] of this.#connections) {
      if (this.#peers.admitted(connection.remotePeer.toString())?.id !== id) {
        cutConnection(connection, 'no longer a peer')
      }
    }
  }

  send(to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean {
    const connector = this.#connectors.get(to)
    if (connector !== undefined) return connector.link.send(traffic, frame)
    this.#counters.add(`sendRefused.disconnected.${traffic}`)
    return false
  }

  /**
   * Bans a peer, and closes all its connections. This replica still redials the peer, but on the new connection it
   * accepts neither traffic streams nor view link requests from the peer.
   */
  ban(peer: ReplicaId, forMs: number): void {
    this.#bannedUntilMs.set(peer, performance.now() + forMs)
    for (const [connection, id] of this.#connections) if (id === peer) cutConnection(connection, 'barred')
  }

  #isBanned(peer: ReplicaId): boolean {
    return performance.now() < (this.#bannedUntilMs.get(peer) ?? 0)
  }

  arrivingBytes(peer: ReplicaId): number {
    return this.#transferReaders.get(peer)?.undeliveredBytes ?? 0
  }

  connected(): readonly ReplicaId[] {
    return [...this.#connectors.values()].filter(({ link }) => link.isOpen).map(({ peer }) => peer.id)
  }

  routeTo(peer: ReplicaId): Route | undefined {
    return this.#connectors.get(peer)?.route
  }

  strangers(): readonly ReplicaId[] {
    return [...this.#connectors.values()].filter(({ isStranger }) => isStranger).map(({ peer }) => peer.id)
  }

  mistaken(): readonly ReplicaId[] {
    return [...this.#connectors.values()].filter(({ isMistaken }) => isMistaken).map(({ peer }) => peer.id)
  }

  connections(): ReturnType<Libp2pTransport['connections']> {
    const used = [...this.#connections.keys()].filter((it) => it.direction === 'outbound' || this.#used.has(it))
    return used.map((connection) => ({
      source: sourceOn(connection, this.#protocols.views),
      dialled: connection.direction === 'outbound' ? dialledAddress(connection) : undefined,
    }))
  }

  addresses(): readonly string[] {
    return this.#host?.getMultiaddrs().map(String) ?? []
  }

  counters(): Readonly<Record<string, number>> {
    return this.#counters.snapshot()
  }

  stop(): Promise<void> {
    this.#stopping ??= this.#close()
    return this.#stopping
  }

  async #open(handler: FrameHandler): Promise<void> {
    const { privateKey, listen, security, logger } = this.#options
    const host = await createHost({
      privateKey,
      listen,
      security,
      logger,
      limits: this.#limits,
      refusal: (peerId) => this.#refusal(peerId),
      gate: this.#gate,
      clientOf: this.#options.clientOf,
      peerIds: () => this.#peerIds(),
      names: this.#names,
      counters: this.#counters,
    })
    host.addEventListener('connection:open', ({ detail }) => this.#onConnection(detail))
    host.addEventListener('connection:close', ({ detail }) => {
      const wasOpen = this.#connections.delete(detail)
      if (wasOpen) this.#counters.add('connectionsClosed')
    })
    for (const traffic of TRAFFIC_CLASSES) {
      const onStream = (stream: Stream, connection: Connection) => this.#onStream(stream, connection, traffic, handler)
      await host.handle(this.#protocols[traffic], onStream, { maxInboundStreams: 1, maxOutboundStreams: 1 })
    }
    const onPing = (stream: Stream) => void stream.close().catch(() => {})
    await host.handle(this.#protocols.ping, onPing, { maxInboundStreams: 2, maxOutboundStreams: 2 })
    const onViews = (stream: Stream, connection: Connection) => this.#onViews(stream, connection)
    await host.handle(this.#protocols.views, onViews, { maxInboundStreams: 2, maxOutboundStreams: 2 })
    try {
      await host.start()
    } catch (cause) {
      throw listenError(cause, listen)
    }
    this.#host = host
    this.#peerHosts.start()
    if (this.#stopping === undefined) this.#updateConnectors()
  }

  async #close(): Promise<void> {
    // Ignore a failed start. It has already reported its error, and left nothing to close.
    await this.#starting?.catch(() => {})
    this.#peerHosts.stop()
    for (const connector of this.#connectors.values()) connector.stop()
    this.#connectors.clear()
    // Abort the connections, because libp2p would otherwise wait for each to close gracefully.
    for (const connection of this.#connections.keys()) cutConnection(connection, 'transport stopped')
    await this.#host?.stop()
  }

  #onConnection(connection: Connection): void {
    const peer = this.#peers.admitted(connection.remotePeer.toString())
    if (peer === undefined || this.#stopping !== undefined) {
      cutConnection(connection, 'not a peer')
      return
    }
    this.#connections.set(connection, peer.id)
    this.#counters.add('connectionsOpened')
    connection.addEventListener('close', ({ error }) => {
      if (error instanceof NegotiationFlood) this.#onFlood(peer.id, error)
    })
    if (connection.direction !== 'inbound') return
    // Close the peer's older unused inbound connections. It then has at most one in use, plus this new one.
    for (const other of this.#inboundBefore(connection, peer.id)) if (!this.#used.has(other)) this.#supersede(other)
    this.#chargeChurn(peer.id, PRICES_MS.connection)
  }

  /**
   * Charges a peer for work that the other budgets miss, such as reconnecting or abandoning frames, and bans it if it
   * exceeds its budget (rule P4).
   */
  #chargeChurn(peer: ReplicaId, ms: number): void {
    const leftMs = this.#churnOf(peer).spend(ms, performance.now())
    if (leftMs >= 0 || this.#isBanned(peer) || this.#stopping !== undefined) return
    const forMs = Math.ceil(Math.max(this.#limits.banMs, (-leftMs / CHURN_MS_PER_SECOND) * 1_000))
    this.#counters.add('violations.churn')
    this.#options.logger.warn({ peer, forMs }, 'peer banned: too many connections or undelivered frames')
    this.ban(peer, forMs)
  }

  #onFlood(peer: ReplicaId, { message }: NegotiationFlood): void {
    this.#counters.add('violations.negotiation')
    this.#options.logger.warn({ peer }, `closed a connection: ${message}`)
    this.ban(peer, this.#limits.banMs)
  }

  /** Returns the older inbound connections of a peer. */
  #inboundBefore(connection: Connection, peer: ReplicaId): readonly Connection[] {
    const inbound = [...this.#connections].filter(([other, id]) => id === peer && other.direction === 'inbound')
    const connections = inbound.map(([other]) => other)
    return connections.slice(0, Math.max(0, connections.indexOf(connection)))
  }

  #supersede(connection: Connection): void {
    this.#counters.add('connectionsSuperseded')
    cutConnection(connection, 'superseded by a newer connection')
  }

  /**
   * Marks an inbound connection as in use when its first stream opens, and closes the peer's older ones, since a peer
   * writes on only one. A new connection alone does not count as use: the peer may have dialled to find another replica
   * that once had this address, and may disconnect immediately.
   */
  #use(connection: Connection, peer: ReplicaId): void {
    if (connection.direction !== 'inbound' || this.#used.has(connection)) return
    this.#used.add(connection)
    for (const other of this.#inboundBefore(connection, peer)) this.#supersede(other)
    this.#connectors.get(peer)?.reached()
  }

  async #onViews(stream: Stream, connection: Connection): Promise<void> {
    const { views } = this.#options
    const from = this.#connections.get(connection)
    if (views === undefined || from === undefined) return stream.abort(new Error('not a peer'))
    await serveViews(stream, (after) => {
      const startedMs = performance.now()
      this.#chargeChurn(from, PRICES_MS.viewsRequest)
      // Check the ban here too, because a banned peer can still open streams on the connection that this replica
      // dialled.
      if (this.#isBanned(from) || this.#churnOf(from).left(startedMs) < VIEWS_RESERVE_MS) {
        this.#counters.add('refused.viewsRequest')
        this.#options.logger.debug({ peer: from }, 'refused a request for view links: the peer is over its budget')
        throw new Error('over budget')
      }
      const answer = views(after)
      // Cap the measured time, so that a pause of this process cannot get a peer banned.
      const ms = Math.min(performance.now() - startedMs, CHURN_MS_MAX / 10)
      this.#chargeChurn(from, ms + answer.length * PRICES_MS.lostByte)
      return answer
    })
  }

  #onStream(stream: Stream, connection: Connection, traffic: TrafficClass, handler: FrameHandler): void {
    const from = this.#connections.get(connection)
    if (from === undefined || this.#isBanned(from)) {
      stream.abort(new Error('not a peer'))
      return
    }
    this.#use(connection, from)
    const options = {
      from,
      traffic,
      handler,
      soon: this.#clock.soon,
      frameBytesMax: this.#limits.frameBytesMax[traffic],
      onOversize: () => {
        this.#options.logger.warn({ peer: from, traffic }, 'closed a connection: the peer announced an oversized frame')
        this.ban(from, this.#limits.banMs)
      },
    }
    const reader = new FrameReader(libp2pReceiveEnd(stream), options, this.#counters)
    if (traffic === 'transfer') this.#transferReaders.set(from, reader)
    stream.addEventListener('close', () => {
      reader.stop()
      if (this.#transferReaders.get(from) === reader) this.#transferReaders.delete(from)
      this.#chargeChurn(from, (reader.undeliveredBytes + stream.readBufferLength) * PRICES_MS.lostByte)
    })
  }

  #refusal(peerId: string): 'unknownPeer' | 'barred' | undefined {
    const peer = this.#peers.admitted(peerId)
    if (peer === undefined) return 'unknownPeer'
    return this.#isBanned(peer.id) ? 'barred' : undefined
  }

  /** Keeps one connector per peer, replacing it if the peer's transport key has changed. */
  #updateConnectors(): void {
    for (const [id, connector] of this.#connectors) {
      const peer = this.#peers.get(id)
      if (peer !== undefined && peer.peerId === connector.peer.peerId) {
        connector.update(peer)
      } else {
        connector.stop()
        this.#connectors.delete(id)
      }
    }
    const modules: ConnectorModules = {
      dial: (peer, signal) => this.#dial(peer, signal),
      inbound: (peer) => this.#inbound(peer),
      onRoute: this.#options.onRoute,
      protocols: this.#protocols,
      limits: this.#limits,
      counters: this.#counters,
      logger: this.#options.logger,
      clock: this.#clock,
    }
    for (const peer of this.#peers) {
      if (this.#connectors.has(peer.id)) continue
      const connector = new PeerConnector(peer, modules)
      this.#connectors.set(peer.id, connector)
      connector.start()
    }
  }

  async #dial(peer: ReplicaInfo, signal: AbortSignal): Promise<Connection> {
    assert(this.#host !== undefined, 'the transport must be started before it dials')
    const addresses = parseAddresses(peer.addresses).slice(0, this.#limits.dialAddressesMax)
    if (addresses.length === 0) throw new Error('the view has no valid address for this peer')
    const targets = await resolvable(addresses, this.#names)
    signal.throwIfAborted()
    // Force a new connection, even if the peer already has an inbound one.
    return await this.#host.dial(
      targets.map((address) => address.encapsulate(`/p2p/${peer.peerId}`)),
      { signal, force: true },
    )
  }

  /**
   * Returns an inbound connection on which the peer has opened a stream. An unused one may only be a discovery probe,
   * which can close at any moment.
   */
  #inbound(peer: ReplicaInfo): Connection | undefined {
    for (const [connection, id] of this.#connections) {
      if (id === peer.id && this.#used.has(connection) && connection.status === 'open') return connection
    }
    return undefined
  }

  #peerIds(): readonly string[] {
    return Array.from(this.#peers, ({ peerId }) => peerId)
  }

  /**
   * Updates the hosts that get a peer's handshake quota. WebSocket addresses are excluded, because they usually belong
   * to a reverse proxy and may not resolve here. Those peers identify themselves with tickets instead.
   */
  #updatePeerHosts(): void {
    const hostsOf = ({ addresses, hints = [] }: HintedPeer): string[] =>
      parseAddresses([...addresses, ...hints].filter((it) => webSocketAddress(it) === undefined)).map(hostOf)
    this.#peerHosts.replace([...this.#peers].map(hostsOf))
  }
}

/** Returns the addresses without a trailing peer id. Skips malformed ones. */
function parseAddresses(addresses: readonly string[]): Multiaddr[] {
  return addresses.flatMap((text) => {
    try {
      return [multiaddr(text).decapsulateCode(CODE_P2P)]
    } catch {
      return []
    }
  })
}
