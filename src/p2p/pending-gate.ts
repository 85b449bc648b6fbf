import { TokenBucket } from '../base/token-bucket.ts'
import type { TransportCounters } from './counters.ts'
import { PEER_HOST_HANDSHAKES_MAX, PEER_HOST_HANDSHAKES_PER_SECOND, type TransportLimits } from './limits.ts'

const RATE_WINDOW_MS = 1_000

/** A socket that has not authenticated yet. */
export interface PendingSocket {
  /** The remote IP address or, if the socket presented a ticket, its owner's peer id (see websocket/tickets.ts). */
  readonly host: string
  abort(error: Error): void
}

/**
 * Limits the unauthenticated sockets, so that idle or flooding connections cannot lock peers out.
 *
 * When there are too many, the *oldest* is closed, because an honest handshake takes only a few round trips. libp2p's
 * own limits refuse the newest socket instead, and its allow list cannot change at runtime.
 *
 * Invariant: each known peer address has its own slots and rate limit (rule P4), so unknown hosts can only displace
 * each other.
 */
export class PendingGate {
  readonly #limits: TransportLimits
  readonly #counters: TransportCounters
  readonly #nowMs: () => number
  #peerHosts: ReadonlyMap<string, TokenBucket> = new Map()
  /** The sockets whose handshake is in progress, in order of arrival. */
  readonly #pending = new Set<PendingSocket>()
  #windowStartMs = Number.NEGATIVE_INFINITY
  #windowTotal = 0
  readonly #windowByHost = new Map<string, number>()

  /** @param nowMs a monotonic clock */
  constructor(limits: TransportLimits, counters: TransportCounters, nowMs: () => number) {
    this.#limits = limits
    this.#counters = counters
    this.#nowMs = nowMs
  }

  setPeerHosts(hosts: ReadonlySet<string>): void {
    const full = () => new TokenBucket(PEER_HOST_HANDSHAKES_PER_SECOND, PEER_HOST_HANDSHAKES_MAX, this.#nowMs())
    this.#peerHosts = new Map([...hosts].map((host) => [host, this.#peerHosts.get(host) ?? full()]))
  }

  /** Returns whether the handshake may start. May close an older socket to make room. */
  admit(socket: PendingSocket): boolean {
    const known = this.#peerHosts.has(socket.host)
    if (this.#exceedsRate(socket.host)) {
      this.#counters.add('refused.socketRate')
      return false
    }
    const rivals = [...this.#pending].filter(({ host }) => (known ? host === socket.host : !this.#peerHosts.has(host)))
    const [oldest] = rivals
    const max = known ? this.#limits.pendingPerPeerHostMax : this.#limits.pendingStrangersMax
    if (oldest !== undefined && rivals.length >= max) {
      this.#counters.add('refused.pendingSocket')
      this.#pending.delete(oldest)
      oldest.abort(new Error('closed to make room for a newer socket'))
    }
    this.#pending.add(socket)
    return true
  }

  /** Releases a socket's slot once it has authenticated, whether or not its key is admitted. */
  settled(socket: PendingSocket): void {
    this.#pending.delete(socket)
  }

  /**
   * Releases a closed socket's slot, and counts a failed handshake. Does nothing if the socket has already
   * authenticated, or was refused or evicted.
   */
  closed(socket: PendingSocket): void {
    const wasPending = this.#pending.delete(socket)
    if (wasPending) this.#counters.add('refused.handshake')
  }

  #exceedsRate(host: string): boolean {
    const nowMs = this.#nowMs()
    const own = this.#peerHosts.get(host)
    if (own !== undefined) {
      if (own.left(nowMs) < 1) return true
      const left = own.spend(1, nowMs)
      return left < 0
    }
    if (nowMs - this.#windowStartMs >= RATE_WINDOW_MS) {
      this.#windowStartMs = nowMs
      this.#windowTotal = 0
      this.#windowByHost.clear()
    }
    const ofHost = this.#windowByHost.get(host) ?? 0
    if (this.#windowTotal >= this.#limits.strangersPerSecondMax) return true
    if (ofHost >= this.#limits.strangerHostPerSecondMax) return true
    this.#windowTotal += 1
    this.#windowByHost.set(host, ofHost + 1)
    return false
  }
}
