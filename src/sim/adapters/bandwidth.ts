import { assert } from '../../base/assert.ts'
import type { TrafficClass } from '../../protocol/ports.ts'
import type { Scheduler, SimMs } from '../scheduler.ts'
import { type BytesByClass, SendQueue } from './send-queue.ts'

/** The bandwidth of a machine's network link, in Mbit/s. A direction with no value is unlimited. */
export interface LineSpeed {
  readonly upMbit?: number | undefined
  readonly downMbit?: number | undefined
}

export const BYTES_PER_MS_PER_MBIT = 125

/** The capacity of one direction of a machine's network link. */
class Capacity {
  bytesPerMs = Infinity
  /**
   * Bytes that can still be sent in the current millisecond. It goes negative after an overdraft, which is repaid from
   * later milliseconds.
   */
  budgetBytes = 0
  /** Number of connections that compete for the budget in the current round. */
  users = 0
  #refilledMs: SimMs = -1

  limit(mbit = Infinity): void {
    assert(mbit > 0, 'a line has a positive speed')
    this.bytesPerMs = mbit * BYTES_PER_MS_PER_MBIT
    this.budgetBytes = Math.min(this.budgetBytes, this.bytesPerMs)
  }

  /** Refills the budget. It is capped at one millisecond's worth, so an idle link cannot bank capacity. */
  refill(nowMs: SimMs): void {
    if (nowMs === this.#refilledMs) return
    this.budgetBytes = Math.min(this.bytesPerMs, this.budgetBytes + (nowMs - this.#refilledMs) * this.bytesPerMs)
    this.#refilledMs = nowMs
  }

  /**
   * Each connection's share of the budget. It is rounded up to whole bytes, so that even the slowest link serves every
   * connection.
   */
  get shareBytes(): number {
    return Math.ceil(this.budgetBytes / this.users)
  }
}

interface Line {
  readonly up: Capacity
  readonly down: Capacity
  readonly sent: BytesByClass
  /** Outgoing connections, by the receiver's address. */
  readonly connections: Connection[]
}

interface Connection {
  readonly queue: SendQueue
  readonly up: Capacity
  readonly down: Capacity
  readonly sent: BytesByClass
  shareBytes: number
  /** Whether the connection is already in `#fresh` or `#backlogged`, waiting to be served. */
  isListed: boolean
}

const canSend = ({ queue, up, down }: Connection): boolean =>
  up.budgetBytes > 0 && down.budgetBytes > 0 && !queue.isEmpty

/**
 * The uplinks and downlinks of all machines. Connections share a link equally, as ideal TCP flows would, and capacity
 * that one connection cannot use goes to the others. A slow receiver holds back only the connections that lead to it.
 * Time advances in steps of 1 ms, and timer events are scheduled only while there is a backlog.
 */
export class Bandwidth {
  readonly #scheduler: Scheduler
  readonly #lines: Line[] = []
  /** Connections that have just become active. `#backlogged` holds those that are waiting for the next millisecond. */
  readonly #fresh: Connection[] = []
  readonly #backlogged: Connection[] = []

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Sets the speed of a machine's line. It also applies to frames that are already queued. */
  limit(address: number, { upMbit, downMbit }: LineSpeed): void {
    const { up, down } = this.#line(address)
    up.limit(upMbit)
    down.limit(downMbit)
  }

  /**
   * Whether any machine's link has been set up here, normally by `limit`. Until then, the network can deliver frames
   * without using this class.
   */
  get isInUse(): boolean {
    return this.#lines.length > 0
  }

  /** Returns the bytes that a machine's uplink has carried so far. */
  sentBy(address: number): Readonly<BytesByClass> {
    return { ...this.#line(address).sent }
  }

  /** Queues a frame, and calls `onSent` when its last byte has left. */
  send(from: number, to: number, traffic: TrafficClass, bytes: number, onSent: () => void): void {
    const connection = this.#connection(from, to)
    connection.queue.push(traffic, bytes, onSent)
    if (connection.isListed) return
    connection.isListed = true
    if (this.#fresh.length === 0) this.#scheduler.soon(() => this.#serve(this.#fresh.splice(0)))
    this.#fresh.push(connection)
  }

  partialTransferBytes(from: number, to: number): number {
    return this.#lines[from]?.connections[to]?.queue.partialTransferBytes ?? 0
  }

  /** Discards what a closed connection had not sent. */
  discard(from: number, to: number): void {
    this.#lines[from]?.connections[to]?.queue.clear()
  }

  #serve(connections: readonly Connection[]): void {
    for (const { up, down } of connections) {
      up.refill(this.#scheduler.nowMs)
      down.refill(this.#scheduler.nowMs)
    }
    for (let active = connections.filter(canSend); active.length > 0; active = active.filter(canSend)) share(active)
    for (const connection of connections) {
      connection.isListed = !connection.queue.isEmpty
      if (!connection.isListed) continue
      if (this.#backlogged.length === 0) this.#scheduler.after(1, () => this.#serve(this.#backlogged.splice(0)))
      this.#backlogged.push(connection)
    }
  }

  #line(address: number): Line {
    this.#lines[address] ??= {
      up: new Capacity(),
      down: new Capacity(),
      sent: { consensus: 0, batch: 0, transfer: 0 },
      connections: [],
    }
    return this.#lines[address]
  }

  #connection(from: number, to: number): Connection {
    const { up, sent, connections } = this.#line(from)
    connections[to] ??= { queue: new SendQueue(), up, down: this.#line(to).down, sent, shareBytes: 0, isListed: false }
    return connections[to]
  }
}

/**
 * Runs one round of dividing the budgets among the connections. Each gets the smaller of its shares of the sender's
 * uplink and the receiver's downlink. Every round empties a queue or exhausts a budget, so the caller's loop
 * terminates.
 */
function share(connections: readonly Connection[]): void {
  for (const { up, down } of connections) {
    up.users += 1
    down.users += 1
  }
  for (const it of connections) it.shareBytes = Math.min(it.up.shareBytes, it.down.shareBytes)
  for (const { queue, up, down, sent, shareBytes } of connections) {
    const bytes = queue.drain(shareBytes, sent)
    up.budgetBytes -= bytes
    down.budgetBytes -= bytes
    up.users = 0
    down.users = 0
  }
}
