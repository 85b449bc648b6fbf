import { assert } from '../../src/base/assert.ts'
import { TransportCounters } from '../../src/p2p/counters.ts'
import { FrameReader } from '../../src/p2p/frame-reader.ts'
import { DEFAULT_LIMITS, type PerClass, perClass, TRAFFIC_CLASSES, type TransportLimits } from '../../src/p2p/limits.ts'
import { OutgoingLink } from '../../src/p2p/outgoing-link.ts'
import { PeerSet } from '../../src/p2p/peer-set.ts'
import type { FrameHandler, TrafficClass, Transport } from '../../src/protocol/ports.ts'
import type { ReplicaId, ReplicaInfo } from '../../src/protocol/types/index.ts'
import { MemoryPipe } from './memory-pipe.ts'

export interface MemoryTransportOptions {
  readonly self: ReplicaId
  /** Any text. It replaces the transport key that peers would verify. */
  readonly peerId: string
  readonly networkId: string
  readonly peers: readonly ReplicaInfo[]
  /** Overrides of DEFAULT_LIMITS. */
  readonly limits?: Partial<TransportLimits>
}

/**
 * Transports within one process, without sockets, for tests. Outboxes, framing, back-pressure,
 * admission and counters are those of the libp2p transport. Connecting takes one turn of the event loop and never fails
 * by itself.
 */
export interface MemoryNetwork {
  /** Creates a transport that finds the others of this network by the peer ids in its peers. It can be started once. */
  transport(options: MemoryTransportOptions): Transport
  /** Disconnects two replicas in both directions until `reconnect`. */
  disconnect(a: ReplicaId, b: ReplicaId): void
  reconnect(a: ReplicaId, b: ReplicaId): void
}

/** @param soon runs a callback after all pending events; `setImmediate` by default */
export function createMemoryNetwork(soon: (callback: () => void) => void = setImmediate): MemoryNetwork {
  return new Network(soon)
}

type Refusal = 'unreachable' | 'unknownPeer' | 'barred' | 'otherNetwork'

class Network implements MemoryNetwork {
  readonly soon: (callback: () => void) => void
  readonly #started = new Map<string, MemoryTransport>()
  readonly #cuts = new Set<string>()
  #scheduled = false

  constructor(soon: (callback: () => void) => void) {
    this.soon = soon
  }

  transport(options: MemoryTransportOptions): Transport {
    return new MemoryTransport(this, options)
  }

  disconnect(a: ReplicaId, b: ReplicaId): void {
    this.#cuts.add(`${a}-${b}`).add(`${b}-${a}`)
    this.changed()
  }

  reconnect(a: ReplicaId, b: ReplicaId): void {
    this.#cuts.delete(`${a}-${b}`)
    this.#cuts.delete(`${b}-${a}`)
    this.changed()
  }

  join(transport: MemoryTransport): void {
    assert(!this.#started.has(transport.peerId), `two transports have the peer id ${transport.peerId}`)
    this.#started.set(transport.peerId, transport)
    this.changed()
  }

  leave(transport: MemoryTransport): void {
    if (this.#started.get(transport.peerId) === transport) this.#started.delete(transport.peerId)
    this.changed()
  }

  /** Closes connections that are no longer allowed at once, and opens allowed ones in a later turn. */
  changed(): void {
    for (const transport of this.#started.values()) transport.closeConnections((peer) => this.refusal(transport, peer))
    if (this.#scheduled) return
    this.#scheduled = true
    this.soon(() => {
      this.#scheduled = false
      for (const transport of this.#started.values()) this.#connectAll(transport)
    })
  }

  #connectAll(transport: MemoryTransport): void {
    for (const peer of transport.peers) {
      if (transport.isConnectedTo(peer.id)) continue
      const target = this.#started.get(peer.peerId)
      const refusal = this.refusal(transport, peer)
      if (refusal === undefined && target !== undefined) transport.connect(peer, target)
      else if (refusal === 'unknownPeer') target?.counter.add('refused.unknownPeer')
      else if (refusal === 'barred') target?.counter.add('refused.barred')
      else if (refusal === 'otherNetwork') transport.counter.add('refused.otherNetwork')
    }
  }

  refusal(from: MemoryTransport, peer: ReplicaInfo): Refusal | undefined {
    const target = this.#started.get(peer.peerId)
    if (target === undefined || this.#cuts.has(`${from.self}-${target.self}`)) return 'unreachable'
    if (target.peers.admitted(from.peerId) === undefined) return 'unknownPeer'
    if (target.bans(from.peerId)) return 'barred'
    return target.networkId === from.networkId ? undefined : 'otherNetwork'
  }
}

/** The connection from one transport to another. */
interface MemoryConnection {
  readonly peer: ReplicaInfo
  readonly link: OutgoingLink
  /** Whether the far end now knows this transport under another id. */
  isRenamed(): boolean
  close(): void
}

/** Delay before reconnecting after a ban has ended, ms. */
const UNBAR_MS = 10

class MemoryTransport implements Transport {
  readonly self: ReplicaId
  readonly peerId: string
  readonly networkId: string
  readonly peers: PeerSet
  readonly counter = new TransportCounters()
  readonly #network: Network
  readonly #limits: TransportLimits
  readonly #outgoing = new Map<ReplicaId, MemoryConnection>()
  readonly #bannedUntilMs = new Map<ReplicaId, number>()
  #handler: FrameHandler | undefined
  #stopped = false

  constructor(network: Network, options: MemoryTransportOptions) {
    this.#network = network
    this.self = options.self
    this.peerId = options.peerId
    this.networkId = options.networkId
    this.peers = new PeerSet(options.self, options.peerId, options.peers)
    this.#limits = { ...DEFAULT_LIMITS, ...options.limits }
  }

  async start(handler: FrameHandler): Promise<void> {
    assert(this.#handler === undefined && !this.#stopped, 'a transport can start only once')
    this.#handler = handler
    this.#network.join(this)
  }

  setPeers(peers: readonly ReplicaInfo[]): void {
    this.peers.replace(peers)
    this.#network.changed()
  }

  send(to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean {
    const connection = this.#outgoing.get(to)
    if (connection !== undefined) return connection.link.send(traffic, frame)
    this.counter.add(`sendRefused.disconnected.${traffic}`)
    return false
  }

  ban(peer: ReplicaId, forMs: number): void {
    this.#bannedUntilMs.set(peer, performance.now() + forMs)
    this.#network.changed()
    // Timers and the clock round differently, so the peer is admitted a moment later.
    setTimeout(() => this.#network.changed(), forMs + UNBAR_MS).unref()
  }

  /** Returns whether the owner of a peer id is banned. */
  bans(peerId: string): boolean {
    const peer = this.peers.admitted(peerId)
    return peer !== undefined && performance.now() < (this.#bannedUntilMs.get(peer.id) ?? 0)
  }

  connected(): readonly ReplicaId[] {
    return [...this.#outgoing.keys()]
  }

  strangers(): readonly ReplicaId[] {
    const peers = [...this.peers].filter((peer) => this.#network.refusal(this, peer) === 'otherNetwork')
    return peers.map(({ id }) => id)
  }

  addresses(): readonly string[] {
    return this.#handler === undefined ? [] : [`/memory/${this.peerId}`]
  }

  counters(): Readonly<Record<string, number>> {
    return this.counter.snapshot()
  }

  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    this.closeConnections(() => 'unreachable')
    if (this.#handler !== undefined) this.#network.leave(this)
  }

  isConnectedTo(id: ReplicaId): boolean {
    return this.#outgoing.has(id)
  }

  /** Closes the connections for which the given function returns a reason. */
  closeConnections(reason: (peer: ReplicaInfo) => string | undefined): void {
    for (const [id, connection] of this.#outgoing) {
      const current = this.peers.get(id)
      const isPeer = current !== undefined && current.peerId === connection.peer.peerId
      if (!isPeer || connection.isRenamed() || reason(connection.peer) !== undefined) connection.close()
    }
  }

  connect(peer: ReplicaInfo, target: MemoryTransport): void {
    const link = new OutgoingLink(this.#limits, this.counter, this.#network.soon)
    const pipes = perClass(() => new MemoryPipe(this.#network.soon))
    const closeFarEnd = target.accept(this.peerId, pipes, () => {
      close()
      this.#network.changed()
    })
    const close = (): void => {
      if (this.#outgoing.get(peer.id)?.link !== link) return
      this.#outgoing.delete(peer.id)
      for (const traffic of TRAFFIC_CLASSES) pipes[traffic].close()
      link.close()
      closeFarEnd()
      this.counter.add('connectionsClosed')
    }
    const knownAs = (): ReplicaId | undefined => target.peers.admitted(this.peerId)?.id
    const first = knownAs()
    this.#outgoing.set(peer.id, { peer, link, close, isRenamed: () => knownAs() !== first })
    this.counter.add('connectionsOpened')
    link.open(pipes)
  }

  /** Reads from the pipes as the peer with this id; returns a function that stops reading. */
  accept(peerId: string, pipes: PerClass<MemoryPipe>, abort: () => void): () => void {
    const from = this.peers.admitted(peerId)?.id
    const handler = this.#handler
    assert(
      from !== undefined && handler !== undefined,
      'the network may connect only started transports that admit each other',
    )
    const readers = TRAFFIC_CLASSES.map((traffic) => {
      const frameBytesMax = this.#limits.frameBytesMax[traffic]
      const options = { from, traffic, handler, frameBytesMax, soon: this.#network.soon, onOversize: abort }
      return new FrameReader(pipes[traffic], options, this.counter)
    })
    this.counter.add('connectionsOpened')
    return () => {
      for (const reader of readers) reader.stop()
      this.counter.add('connectionsClosed')
    }
  }
}
