import type { Connection, Libp2p } from '@libp2p/interface'
import { CODE_P2P, type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { assert } from '../base/assert.ts'
import { type Names, names } from '../net/names.ts'
import { webSocketAddress } from '../net/peer-address.ts'
import type { Clock, FrameHandler, Logger, TrafficClass, Transport } from '../protocol/ports.ts'
import type { ReplicaId, ReplicaInfo, ViewId } from '../protocol/types/index.ts'
import { TransportCounters } from './counters.ts'
import { InboundStreams } from './inbound-streams.ts'
import { peerIdOf, type TransportKey } from './keys.ts'
import {
  createHost,
  cutConnection,
  dialledAddress,
  hostOf,
  listenError,
  resolvable,
  type Security,
} from './libp2p-host.ts'
import { DEFAULT_LIMITS, PRICES_MS, type TransportLimits } from './limits.ts'
import { NegotiationFlood } from './muxer/negotiation-budget.ts'
import { PeerBans } from './peer-bans.ts'
import { PeerConnections } from './peer-connections.ts'
import { type ConnectorModules, PeerConnector } from './peer-connector.ts'
import { PeerHosts } from './peer-hosts.ts'
import type { HintedPeer, Route } from './peer-routes.ts'
import { PeerSet } from './peer-set.ts'
import { PendingGate } from './pending-gate.ts'
import { protocolIds } from './protocol-ids.ts'
import { sourceOn, type ViewSource } from './view-stream.ts'
import type { Callers } from './websocket/transport.ts'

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
 * Implements `Transport` on a libp2p host. It runs the host, admits peers, and keeps one `PeerConnector` per peer.
 *
 * Invariant: the transport starts at most once, and cannot restart after `stop`.
 */
class HostTransport implements Libp2pTransport {
  readonly #options: Libp2pTransportOptions
  readonly #limits: TransportLimits
  readonly #connectorModules: ConnectorModules
  readonly #peers: PeerSet
  readonly #gate: PendingGate
  readonly #names: Names
  readonly #peerHosts: PeerHosts
  readonly #counters = new TransportCounters()
  readonly #connectors = new Map<ReplicaId, PeerConnector>()
  readonly #connections = new PeerConnections(this.#counters)
  readonly #bans: PeerBans
  readonly #streams: InboundStreams
  #host: Libp2p | undefined
  #starting: Promise<void> | undefined
  #stopping: Promise<void> | undefined

  constructor(options: Libp2pTransportOptions) {
    const { logger, views, onRoute, clock = realClock } = options
    const limits = { ...DEFAULT_LIMITS, ...options.limits }
    const shared = { limits, logger, clock, counters: this.#counters, protocols: protocolIds(options.networkId) }
    this.#options = options
    this.#limits = limits
    this.#peers = new PeerSet(options.self, peerIdOf(options.privateKey), options.peers)
    this.#gate = new PendingGate(limits, this.#counters, () => performance.now())
    this.#names = options.names ?? names
    const inbound = { ...shared, connections: this.#connections, isStopping: () => this.#stopping !== undefined }
    this.#bans = new PeerBans(inbound)
    const onReached = (peer: ReplicaId): void => this.#connectors.get(peer)?.reached()
    this.#streams = new InboundStreams({ ...inbound, bans: this.#bans, views, onReached })
    this.#connectorModules = {
      ...shared,
      dial: (peer, signal) => this.#dial(peer, signal),
      inbound: (peer) => this.#connections.inbound(peer.id),
      onRoute,
    }
    this.#peerHosts = new PeerHosts({
      ...shared,
      onChange: (addresses) => this.#gate.setPeerHosts(new Set([...addresses, ...this.#peerIds()])),
      resolve: (name) => this.#names.current(name),
    })
    this.#updatePeerHosts()
  }

  async start(handler: FrameHandler): Promise<void> {
    assert(this.#starting === undefined && this.#stopping === undefined, 'a transport can start only once')
    this.#starting = this.#open(handler)
    await this.#starting
  }

  setPeers(peers: readonly HintedPeer[]): void {
    this.#peers.replace(peers)
    this.#updatePeerHosts()
    if (this.#host === undefined || this.#stopping !== undefined) return
    this.#updateConnectors()
    this.#connections.cut(
      'no longer a peer',
      (id, { remotePeer }) => this.#peers.admitted(String(remotePeer))?.id !== id,
    )
  }

  send(to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean {
    const connector = this.#connectors.get(to)
    if (connector !== undefined) return connector.link.send(traffic, frame)
    this.#counters.add(`sendRefused.disconnected.${traffic}`)
    return false
  }

  ban(peer: ReplicaId, forMs: number): void {
    this.#bans.ban(peer, forMs)
  }

  arrivingBytes(peer: ReplicaId): number {
    return this.#streams.arrivingBytes(peer)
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
    return this.#connections.inUse().map((connection) => ({
      source: sourceOn(connection, this.#connectorModules.protocols.views),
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
    host.addEventListener('connection:close', ({ detail }) => this.#connections.closed(detail))
    await this.#streams.serve(host, handler)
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
    this.#connections.cut('transport stopped')
    await this.#host?.stop()
  }

  #onConnection(connection: Connection): void {
    const peer = this.#peers.admitted(connection.remotePeer.toString())
    if (peer === undefined || this.#stopping !== undefined) {
      cutConnection(connection, 'not a peer')
      return
    }
    connection.addEventListener('close', ({ error }) => {
      if (error instanceof NegotiationFlood) this.#onFlood(peer.id, error)
    })
    this.#connections.add(connection, peer.id)
    if (connection.direction === 'inbound') this.#bans.charge(peer.id, PRICES_MS.connection)
  }

  #onFlood(peer: ReplicaId, { message }: NegotiationFlood): void {
    this.#counters.add('violations.negotiation')
    this.#options.logger.warn({ peer }, `closed a connection: ${message}`)
    this.ban(peer, this.#limits.banMs)
  }

  #refusal(peerId: string): 'unknownPeer' | 'barred' | undefined {
    const peer = this.#peers.admitted(peerId)
    if (peer === undefined) return 'unknownPeer'
    return this.#bans.isBanned(peer.id) ? 'barred' : undefined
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
    for (const peer of this.#peers) {
      if (this.#connectors.has(peer.id)) continue
      const connector = new PeerConnector(peer, this.#connectorModules)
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
