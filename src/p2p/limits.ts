import { KIB, MIB } from '../base/units.ts'
import type { TrafficClass } from '../protocol/ports.ts'

/** All traffic classes, most urgent first. */
export const TRAFFIC_CLASSES = ['consensus', 'batch', 'transfer'] as const satisfies readonly TrafficClass[]

export type PerClass<T> = Readonly<Record<TrafficClass, T>>

export function perClass<T>(make: (traffic: TrafficClass) => T): PerClass<T> {
  return { consensus: make('consensus'), batch: make('batch'), transfer: make('transfer') }
}

/** Limits of a transport. Sizes and durations have their unit in their name. */
export interface TransportLimits {
  /**
   * Maximum frame size in each traffic class. `send` refuses a larger frame. If a peer announces one, its connection is
   * closed.
   */
  readonly frameBytesMax: PerClass<number>
  /**
   * Maximum bytes queued for one peer in one traffic class. Each frame is charged an extra
   * `OUTBOX_FRAME_OVERHEAD_BYTES`.
   */
  readonly outboxBytesMax: PerClass<number>
  /** Maximum unread bytes that a peer may have in flight on one stream. */
  readonly streamWindowBytesMax: number
  /** Timeout from an accepted socket to an authenticated connection, and for negotiating a stream. */
  readonly handshakeMsMax: number
  /** Timeout for one address of a peer: connection and handshake together. */
  readonly dialMsMax: number
  /** Maximum number of addresses that are tried per peer. Further ones are ignored. */
  readonly dialAddressesMax: number
  /**
   * Upper bound on the randomized delay after the first failed attempt to connect. It doubles with every further
   * failure, up to `backoffMsMax`.
   */
  readonly backoffMsMin: number
  readonly backoffMsMax: number
  /**
   * How long a peer may be unreachable before a warning is logged. The delay allows for replicas that start at about
   * the same time.
   */
  readonly unreachableMsMax: number
  /** Interval between liveness pings on a connection. */
  readonly pingIntervalMs: number
  /** A connection that receives nothing for this long after a ping is closed, so that it can be re-established. */
  readonly pingMsMax: number
  /**
   * How long a peer is banned after a framing error or a flood of stream negotiations. It is also the shortest ban for
   * exceeding `CHURN_MS_PER_SECOND`.
   */
  readonly banMs: number
  /** Maximum interval between DNS lookups of peers' names. The resulting IP addresses get reserved handshake slots. */
  readonly resolveIntervalMs: number
  /** Maximum concurrent handshakes from all unknown hosts together. The oldest socket is closed to make room. */
  readonly pendingStrangersMax: number
  /** Maximum concurrent handshakes from each known peer address. The oldest socket is closed to make room. */
  readonly pendingPerPeerHostMax: number
  /** Maximum new sockets per second from all unknown hosts together. Further ones are refused. */
  readonly strangersPerSecondMax: number
  /** Maximum new sockets per second from a single unknown host. Further ones are refused. */
  readonly strangerHostPerSecondMax: number
}

export const DEFAULT_LIMITS: TransportLimits = {
  frameBytesMax: { consensus: 1 * MIB, batch: 8 * MIB, transfer: 16 * MIB },
  outboxBytesMax: { consensus: 4 * MIB, batch: 16 * MIB, transfer: 20 * MIB },
  streamWindowBytesMax: 1 * MIB,
  handshakeMsMax: 5_000,
  dialMsMax: 5_000,
  dialAddressesMax: 8,
  backoffMsMin: 100,
  backoffMsMax: 3_000,
  unreachableMsMax: 10_000,
  pingIntervalMs: 5_000,
  pingMsMax: 10_000,
  banMs: 5_000,
  resolveIntervalMs: 30_000,
  pendingStrangersMax: 64,
  pendingPerPeerHostMax: 128,
  strangersPerSecondMax: 128,
  strangerHostPerSecondMax: 32,
}

/**
 * Maximum total size of the frames queued for an observer in one traffic class. A single larger frame is still sent.
 * @bound bytes. Beyond the limit: Further frames are dropped, and the observer asks again.
 */
export const OBSERVER_OUTBOX_BYTES_MAX = 2 * MIB

/** Bytes charged per queued frame in addition to its length, so that the number of empty frames is limited too. */
export const OUTBOX_FRAME_OVERHEAD_BYTES = 64

/**
 * Small frames are packed into writes of at most this size, and long frames are split into them. Larger writes cost
 * less per byte (with 240 KiB the receiver used a third less CPU than with 64 KiB). This size still fits the window of
 * a new stream.
 */
export const WRITE_BYTES_MAX = 240 * KIB

/** Bytes that one traffic class may write per turn, before the other classes get their turn. */
export const TURN_BYTES_MAX = 2 * WRITE_BYTES_MAX

/** Number of frames from one stream that are handled before other streams get their turn. */
export const TURN_FRAMES_MAX = 1024

/**
 * Maximum number of streams that a peer may have open per connection. This allows for the three traffic classes, pings,
 * and streams that are still closing.
 */
export const INBOUND_STREAMS_MAX = 16

/** Estimated CPU cost of transport-level work, in ms, which is charged to the peer that causes it (rule P4). */
export const PRICES_MS = {
  connection: 10,
  viewsRequest: 2,
  smallChunk: 0.009,
  message: 0.001,
  lostByte: 4 / MIB,
} as const

/** Chunks below this size are charged a fixed cost. For larger ones, the per-byte budgets cover the overhead. */
export const SMALL_CHUNK_BYTES = 4 * KIB

/**
 * CPU time budget for a peer's new connections, its requests for view links, and frames that it abandons or sends while
 * paused.
 * @bound ms per second. Beyond the limit: The peer is banned until its budget recovers, for at least 5 s.
 */
export const CHURN_MS_PER_SECOND = 20
/** Burst capacity of a peer's `CHURN_MS_PER_SECOND` budget, in ms. */
export const CHURN_MS_MAX = 1_000
/**
 * Requests for view links are refused once a peer's remaining budget falls below this, in ms, so that reading many
 * pages does not get it banned.
 */
export const VIEWS_RESERVE_MS = CHURN_MS_MAX / 2

/**
 * Maximum rate of handshakes from a peer's host, after an initial burst of 256.
 * @bound per second. Beyond the limit: Further sockets are closed. The replica still dials the peer.
 */
export const PEER_HOST_HANDSHAKES_PER_SECOND = 8
/** Burst capacity for handshakes from a peer's host. */
export const PEER_HOST_HANDSHAKES_MAX = 256
