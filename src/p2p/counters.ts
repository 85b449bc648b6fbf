import type { TrafficClass } from '../protocol/ports.ts'
import { TRAFFIC_CLASSES } from './limits.ts'

/** Counters kept per traffic class, as `<name>.<class>`. Bytes count frames without their length prefix. */
const CLASS_COUNTERS = [
  'framesIn', // passed to the handler
  'bytesIn',
  'framesOut', // written to the stream completely
  'bytesOut',
  'framesDiscarded', // accepted by `send`, then lost with the connection
  'pausesIn', // the handler asked for a pause
  'sendRefused.full', // `send` returned false: the outbox is full
  'sendRefused.disconnected', // `send` returned false: the peer is not connected, or is not a peer
  'sendRefused.oversize', // `send` returned false: the frame exceeds the limit of its class
] as const

const PLAIN_COUNTERS = [
  'connectionsOpened',
  'connectionsClosed',
  'connectionsSuperseded', // a peer reconnected and its older connection was closed
  'connectionsPaused', // a peer sent too many small chunks, or bytes that no stream reads
  'dials',
  'dialFailures',
  'routes.hint', // a link was opened over a hint, because the peer's own addresses failed
  'routes.improved', // a link moved to a better route
  'lookupFailures', // a periodic DNS lookup of a peer's name failed
  'refused.unknownPeer', // the remote end authenticated with a key that is not admitted
  'refused.barred', // a peer reconnected too early after a framing error or a ban
  'refused.otherNetwork', // a peer does not speak the protocol of this network
  'refused.handshake', // a socket closed, timed out or sent garbage before it proved a key
  'refused.pendingSocket', // a socket was closed during its handshake to make room for a newer one
  'refused.socketRate', // a socket was refused because too many arrived within one second
  'refused.viewsRequest', // a peer asked for view links while it was banned or over its budget
  'violations.churn', // a peer opened too many connections, or sent too many frames that were never delivered
  'violations.negotiation', // a peer opened streams or asked for protocols too fast
  'violations.oversize', // a peer announced a frame that exceeds the limit of its class
  'violations.unexpectedData', // a peer sent data on a stream that only this replica writes to
] as const

export type CounterName = `${(typeof CLASS_COUNTERS)[number]}.${TrafficClass}` | (typeof PLAIN_COUNTERS)[number]

/**
 * All counter names, in the order in which a transport's `counters()` returns them. Every one is present from startup.
 */
export const TRANSPORT_COUNTERS: readonly CounterName[] = [
  ...CLASS_COUNTERS.flatMap((name) => TRAFFIC_CLASSES.map((traffic) => `${name}.${traffic}` as const)),
  ...PLAIN_COUNTERS,
]

/**
 * Accumulates the transport's metrics.
 *
 * Invariant: every name in `TRANSPORT_COUNTERS` has a value, which starts at 0 and is never reset.
 */
export class TransportCounters {
  readonly #values = Object.fromEntries(TRANSPORT_COUNTERS.map((name) => [name, 0])) as Record<CounterName, number>

  add(name: CounterName, amount = 1): void {
    this.#values[name] += amount
  }

  snapshot(): Readonly<Record<CounterName, number>> {
    return { ...this.#values }
  }
}
