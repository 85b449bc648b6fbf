import type { Random } from '../base/random.ts'
import { DEFAULT_LIMITS, OUTBOX_FRAME_OVERHEAD_BYTES, type PerClass, TRAFFIC_CLASSES } from '../p2p/limits.ts'
import type { FrameHandler, TrafficClass, Transport } from '../protocol/ports.ts'
import type { ReplicaId, ReplicaInfo } from '../protocol/types/index.ts'
import { Bandwidth } from './adapters/bandwidth.ts'
import { describeFrame } from './describe.ts'
import type { SimProcess } from './process.ts'
import type { Scheduler } from './scheduler.ts'
import { digestOf, type Trace } from './trace.ts'

/** Address of a process in the simulation. Two processes with one replica's key have two addresses. */
export type Address = number

/** The behaviour of the link from one address to another. Each direction has its own. */
export interface LinkQuality {
  /** Share of lost frames. */
  lossRate: number
  /** Share of duplicated frames. */
  duplicateRate: number
  /**
   * Base delay of every frame, in ms. A random extra of up to `jitterMs` is added, so frames can overtake each other.
   */
  delayMs: number
  jitterMs: number
  /** Share of frames delayed by up to `tailMs` more. */
  tailRate: number
  tailMs: number
  /** While set, the link silently drops every frame. */
  cut: boolean
  /**
   * Maximum bytes in flight per traffic class. `send` refuses a frame that would exceed it, unless nothing of that
   * class is in flight.
   */
  outboxBytesMax: number
}

interface Link {
  readonly quality: LinkQuality
  /** Incremented whenever the connection closes. Frames that were sent in an earlier epoch are dropped on arrival. */
  epoch: number
  /** The connection is open. */
  open: boolean
  readonly bytes: { consensus: number; batch: number; transfer: number }
}

export const GOOD_LINK: LinkQuality = {
  lossRate: 0,
  duplicateRate: 0,
  delayMs: 2,
  jitterMs: 0,
  tailRate: 0,
  tailMs: 0,
  cut: false,
  outboxBytesMax: DEFAULT_LIMITS.outboxBytesMax.transfer,
}

/** Maximum time to establish a connection once both ends are up, in ms. */
const RECONNECT_MS_MAX = 300

/** The network between all addresses. The seed determines every delay, loss and reordering. */
export class SimNetwork {
  readonly bandwidth: Bandwidth
  readonly #scheduler: Scheduler
  readonly #random: Random
  readonly #trace: Trace | undefined
  readonly #endpoints = new Map<Address, SimEndpoint>()
  readonly #links = new Map<number, Link>()
  /** Quality of undisturbed links. */
  readonly #usual: LinkQuality
  /** Called for every frame of the class `consensus` that a machine sends, once per receiver. */
  onConsensus: (from: Address, frame: Uint8Array) => void = () => undefined
  /** A filter that lets faults drop frames based on their content. They are dropped silently. */
  withhold: ((from: Address, to: Address, frame: Uint8Array) => boolean) | undefined
  /** Number of addresses in use. They are numbered from 0. */
  machines = 0

  constructor(scheduler: Scheduler, random: Random, trace: Trace | undefined, usual: LinkQuality) {
    this.bandwidth = new Bandwidth(scheduler)
    this.#scheduler = scheduler
    this.#random = random
    this.#trace = trace
    this.#usual = usual
  }

  /** Returns a transport for one run of a process, from start to exit. */
  transport(address: Address, replica: ReplicaId, process: SimProcess, isObserver = false): Transport {
    return new SimEndpoint(this, address, replica, process, isObserver)
  }

  quality(from: Address, to: Address): LinkQuality {
    return this.link(from, to).quality
  }

  /** Restores every link to its usual quality, which removes all cuts. It does not reopen closed connections. */
  heal(): void {
    for (const { quality } of this.#links.values()) Object.assign(quality, this.#usual)
  }

  /** Cuts every link except those for which `hear(from, to)` returns true. */
  cutUnless(hear: (a: Address, b: Address) => boolean): void {
    for (const [a, b] of this.#pairs()) if (!hear(a, b)) this.quality(a, b).cut = true
  }

  /** Separates a group from all others, in both directions. */
  cutOff(group: readonly Address[]): void {
    this.cutUnless((a, b) => group.includes(a) === group.includes(b))
  }

  /** Cuts all links except those that lead to this address. */
  cutAllBut(address: Address): void {
    this.cutUnless((_, b) => b === address)
  }

  *#pairs(): Iterable<readonly [Address, Address]> {
    for (let a = 0; a < this.machines; a++) for (let b = 0; b < this.machines; b++) if (a !== b) yield [a, b]
  }

  /** Closes the connection between two addresses, and reopens it after `forMs`. */
  disconnect(a: Address, b: Address, forMs: number): void {
    this.#close(a, b)
    this.#scheduler.after(forMs, () => this.#open(a, b))
  }

  link(from: Address, to: Address): Link {
    const key = from * 1_000 + to
    const known = this.#links.get(key)
    if (known !== undefined) return known
    const bytes = { consensus: 0, batch: 0, transfer: 0 }
    const link = { quality: { ...this.#usual }, epoch: 0, open: false, bytes }
    this.#links.set(key, link)
    return link
  }

  join(endpoint: SimEndpoint): void {
    this.#endpoints.set(endpoint.address, endpoint)
    for (const other of this.#endpoints.keys()) {
      if (other === endpoint.address) continue
      this.#scheduler.after(1 + this.#random.below(RECONNECT_MS_MAX), () => this.#open(endpoint.address, other))
    }
  }

  /** Closes all connections of an address whose process has ended. */
  leaveAt(address: Address): void {
    if (!this.#endpoints.has(address)) return
    this.#endpoints.delete(address)
    for (const other of this.#endpoints.keys()) this.#close(address, other)
  }

  #open(a: Address, b: Address): void {
    if (!this.#endpoints.has(a) || !this.#endpoints.has(b)) return
    this.link(a, b).open = true
    this.link(b, a).open = true
  }

  #close(a: Address, b: Address): void {
    this.bandwidth.discard(a, b)
    this.bandwidth.discard(b, a)
    for (const link of [this.link(a, b), this.link(b, a)]) {
      link.open = false
      link.epoch += 1
      for (const traffic of TRAFFIC_CLASSES) link.bytes[traffic] = 0
    }
  }

  connectedTo(address: Address): readonly ReplicaId[] {
    const peers: ReplicaId[] = []
    const own = this.#endpoints.get(address)
    for (const [other, endpoint] of this.#endpoints) {
      if (other !== address && own?.accepts(endpoint) && this.link(address, other).open) peers.push(endpoint.replica)
    }
    return peers
  }

  arrivingBytes(from: ReplicaId, to: Address): number {
    const senders = [...this.#endpoints.values()].filter(({ replica }) => replica === from)
    return Math.max(0, ...senders.map(({ address }) => this.bandwidth.partialTransferBytes(address, to)))
  }

  /** Sends a frame to every process that runs the replica `to`. */
  send(from: SimEndpoint, to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean {
    if (traffic === 'consensus') this.onConsensus(from.address, frame)
    let taken = false
    for (const [address, endpoint] of this.#endpoints) {
      if (endpoint.replica !== to || address === from.address || !from.accepts(endpoint)) continue
      if (this.#offer(from, address, traffic, frame)) taken = true
    }
    return taken
  }

  #offer(from: SimEndpoint, to: Address, traffic: TrafficClass, frame: Uint8Array): boolean {
    const link = this.link(from.address, to)
    const cost = frame.length + OUTBOX_FRAME_OVERHEAD_BYTES
    const { quality, bytes } = link
    if (!link.open || frame.length > DEFAULT_LIMITS.frameBytesMax[traffic]) return false
    const bound = Math.min(quality.outboxBytesMax, DEFAULT_LIMITS.outboxBytesMax[traffic])
    if (bytes[traffic] > 0 && bytes[traffic] + cost > bound) return false
    if (this.bandwidth.isInUse) {
      bytes[traffic] += cost
      this.bandwidth.send(from.address, to, traffic, cost, () => {
        bytes[traffic] -= cost
        this.#propagate(link, from, to, traffic, frame)
      })
    } else this.#propagate(link, from, to, traffic, frame)
    return true
  }

  /** Delivers a frame that has left its sender, applying the link's loss, duplication and delay. */
  #propagate(link: Link, from: SimEndpoint, to: Address, traffic: TrafficClass, frame: Uint8Array): void {
    const cost = frame.length + OUTBOX_FRAME_OVERHEAD_BYTES
    const { quality, bytes } = link
    if (quality.cut || this.#random.chance(quality.lossRate)) return
    if (this.withhold?.(from.address, to, frame) === true) return
    const copies = quality.duplicateRate > 0 && this.#random.chance(quality.duplicateRate) ? 2 : 1
    for (let copy = 0; copy < copies; copy++) {
      bytes[traffic] += cost
      const { epoch } = link
      const free = (): void => {
        if (link.epoch === epoch) bytes[traffic] -= cost
      }
      this.#scheduler.after(this.#delayMs(quality), () => {
        if (link.epoch !== epoch) return
        // A cut also drops the frames in flight.
        if (quality.cut) free()
        else this.#arrive(from, to, traffic, frame, free)
      })
    }
  }

  #delayMs({ delayMs, jitterMs, tailRate, tailMs }: LinkQuality): number {
    let delay = delayMs
    if (jitterMs > 0) delay += this.#random.below(jitterMs + 1)
    if (tailRate > 0 && this.#random.chance(tailRate)) delay += this.#random.below(tailMs + 1)
    return delay
  }

  #arrive(from: SimEndpoint, to: Address, traffic: TrafficClass, frame: Uint8Array, free: () => void): void {
    const target = this.#endpoints.get(to)
    if (target === undefined) return
    const what = (): string => `from r${from.address} ${describeFrame(frame)}`
    this.#trace?.note(this.#scheduler.nowMs, to, 'receive', digestOf(frame), what)
    target.process.run(() => target.receive(from.replica, traffic, frame, free))
  }
}

interface Waiting {
  readonly frame: Uint8Array
  readonly free: () => void
}

/** The incoming stream from one peer in one traffic class. Frames are queued while the handler applies backpressure. */
interface Inbound {
  reading: boolean
  readonly waiting: Waiting[]
}

class SimEndpoint implements Transport {
  readonly address: Address
  readonly replica: ReplicaId
  readonly process: SimProcess
  readonly #network: SimNetwork
  readonly #inbound = new Map<ReplicaId, PerClass<Inbound>>()
  readonly #bannedUntilMs = new Map<ReplicaId, number>()
  readonly #isObserver: boolean
  #peers: ReadonlySet<ReplicaId> = new Set()
  #handler: FrameHandler | undefined

  constructor(network: SimNetwork, address: Address, replica: ReplicaId, process: SimProcess, isObserver: boolean) {
    this.#isObserver = isObserver
    this.#network = network
    this.address = address
    this.replica = replica
    this.process = process
  }

  async start(handler: FrameHandler): Promise<void> {
    this.#handler = handler
    this.#network.join(this)
  }

  setPeers(peers: readonly ReplicaInfo[]): void {
    this.#peers = new Set(peers.map(({ id }) => id))
  }

  /** A link to an observer requires that both ends list each other as peers. All other processes may always connect. */
  accepts(other: SimEndpoint): boolean {
    if (!this.#isObserver && !other.#isObserver) return true
    return this.#peers.has(other.replica) && other.#peers.has(this.replica)
  }

  send(to: ReplicaId, traffic: TrafficClass, frame: Uint8Array): boolean {
    return !this.process.dead && this.#network.send(this, to, traffic, frame)
  }

  ban(peer: ReplicaId, forMs: number): void {
    this.#bannedUntilMs.set(peer, this.process.clock.monotonicMs() + forMs)
  }

  arrivingBytes(peer: ReplicaId): number {
    return this.#network.arrivingBytes(peer, this.address)
  }

  connected(): readonly ReplicaId[] {
    return this.#network.connectedTo(this.address)
  }

  strangers(): readonly ReplicaId[] {
    return []
  }

  addresses(): readonly string[] {
    return []
  }

  counters(): Readonly<Record<string, number>> {
    return {}
  }

  async stop(): Promise<void> {
    if (!this.process.dead) this.#network.leaveAt(this.address)
  }

  receive(from: ReplicaId, traffic: TrafficClass, frame: Uint8Array, free: () => void): void {
    if (this.process.clock.monotonicMs() < (this.#bannedUntilMs.get(from) ?? 0)) {
      free()
      return
    }
    const streams = this.#inbound.get(from) ?? { consensus: inbound(), batch: inbound(), transfer: inbound() }
    this.#inbound.set(from, streams)
    const stream = streams[traffic]
    stream.waiting.push({ frame, free })
    if (!stream.reading) this.#read(from, traffic, stream)
  }

  #read(from: ReplicaId, traffic: TrafficClass, stream: Inbound): void {
    for (let next = stream.waiting.shift(); next !== undefined; next = stream.waiting.shift()) {
      next.free()
      const wait = this.#handler?.(from, traffic, next.frame)
      if (wait === undefined) continue
      stream.reading = true
      const goOn = (): void => {
        stream.reading = false
        this.process.soon(() => this.#read(from, traffic, stream))
      }
      wait.then(goOn, (error: unknown) => this.process.run(() => throwIt(error)))
      return
    }
  }
}

const inbound = (): Inbound => ({ reading: false, waiting: [] })

function throwIt(error: unknown): never {
  throw error
}
