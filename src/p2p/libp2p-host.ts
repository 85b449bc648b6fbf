import { isIP } from 'node:net'
import type {
  ComponentLogger,
  Connection,
  ConnectionGater,
  Libp2p,
  Logger as Libp2pLogger,
  MultiaddrConnection,
  Startable,
  Transport,
} from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { type TCPComponents, tcp } from '@libp2p/tcp'
import { CODE_P2P, type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { EtalonError } from '../base/errors.ts'
import { type Names, ofFamily, names as processNames, unresolved } from '../net/names.ts'
import { webSocketAddress } from '../net/peer-address.ts'
import type { Logger } from '../protocol/ports.ts'
import type { TransportCounters } from './counters.ts'
import type { TransportKey } from './keys.ts'
import { INBOUND_STREAMS_MAX, type TransportLimits } from './limits.ts'
import { muxer } from './muxer/muxer.ts'
import { canonicalHost } from './peer-hosts.ts'
import type { PendingGate, PendingSocket } from './pending-gate.ts'
import { nativeTls } from './tls/encrypter.ts'
import { WebSocketConnection } from './websocket/connection.ts'
import { isProxied } from './websocket/proxy-settings.ts'
import { type Callers, WebSocketTransport } from './websocket/transport.ts'

/** Supported handshakes. With `both`, TLS is preferred. */
export type Security = 'tls' | 'noise' | 'both'

export interface HostOptions extends Callers {
  readonly privateKey: TransportKey
  readonly listen: readonly string[]
  readonly security: Security
  readonly limits: TransportLimits
  /** Returns the reason to refuse a connection with this peer id, or `undefined` to accept it. */
  readonly refusal: (peerId: string) => 'unknownPeer' | 'barred' | undefined
  readonly gate: PendingGate
  readonly counters: TransportCounters
  readonly logger: Logger
  readonly names?: Names
}

/**
 * Creates a libp2p node, not yet started, with TCP, WebSocket, TLS, Noise and etalon's own multiplexer (ADR 16). The
 * node has no discovery, routing, relay, identify or gossip. It dials only the addresses that it is given.
 */
export function createHost(options: HostOptions): Promise<Libp2p> {
  const { limits, security, names = processNames } = options
  const encrypters = { tls: [nativeTls()], noise: [noise()], both: [nativeTls(), noise()] }
  const onPause = (): void => options.counters.add('connectionsPaused')
  return createLibp2p({
    start: false,
    privateKey: options.privateKey,
    addresses: { listen: [...options.listen] },
    transports: [
      tcpWith(names),
      ({ logger }) =>
        new WebSocketTransport(logger, { ...options, names, ipVersionOf: (address) => ipVersionOf(address, names) }),
    ],
    connectionEncrypters: encrypters[security],
    streamMuxers: [
      muxer({ windowBytes: limits.streamWindowBytesMax, inboundStreamsMax: INBOUND_STREAMS_MAX, onPause }),
    ],
    connectionGater: createGater(options),
    connectionMonitor: { enabled: false }, // see liveness.ts
    connectionManager: {
      // Exempt all addresses from libp2p's own limits. `PendingGate` limits sockets before the handshake, and only
      // admitted peers remain after it.
      allow: ['/ip4/0.0.0.0/ipcidr/0', '/ip6/::/ipcidr/0'],
      maxConnections: Number.MAX_SAFE_INTEGER,
      inboundUpgradeTimeout: limits.handshakeMsMax,
      inboundStreamProtocolNegotiationTimeout: limits.handshakeMsMax,
      outboundStreamProtocolNegotiationTimeout: limits.handshakeMsMax,
      addressDialTimeout: limits.dialMsMax,
      dialTimeout: limits.dialMsMax * limits.dialAddressesMax,
      maxPeerAddrsToDial: limits.dialAddressesMax,
      // Each peer has at most one dial in progress. A global limit would only let hung dials delay the others.
      maxParallelDials: Number.MAX_SAFE_INTEGER,
      reconnectRetries: 0,
      resolvers: {},
    },
    logger: silentExceptErrors(options.logger),
    services: { addressTimer },
  })
}

/**
 * Wraps the TCP transport to use our DNS resolver and the requested IP version, through dial options that libp2p passes
 * to the socket. By default, libp2p treats `/dns4` and `/dns6` like `/dns`.
 */
function tcpWith(names: Names): (components: TCPComponents) => Transport {
  return (components) => {
    const transport = tcp()(components)
    const dial = transport.dial.bind(transport)
    transport.dial = (address, options) => {
      const socketOptions = { ...names.socketOptions(), family: ipVersionOf(address, names) }
      return dial(address, { ...options, ...socketOptions })
    }
    return transport
  }
}

/**
 * Filters out addresses whose DNS name does not resolve. libp2p tries addresses one at a time, so these would delay the
 * rest. Rejects if no address remains.
 */
export async function resolvable(addresses: readonly Multiaddr[], names = processNames): Promise<readonly Multiaddr[]> {
  const resolves = async (address: Multiaddr): Promise<boolean> => {
    const host = hostOf(address)
    return isIP(host) !== 0 || isProxied(webSocketAddress(address)) || (await names.find(host)).length > 0
  }
  const found = await Promise.all(addresses.map(resolves))
  if (!found.includes(true)) throw unresolved(addresses.map(hostOf).join(' or '))
  return addresses.filter((_, i) => found[i])
}

/**
 * Returns the IP version that a `/dns4` or `/dns6` multiaddr requires, or 0 for any. The requirement is dropped if the
 * name has no such address, because releases up to 0.4.0 ignored the requirement and a genesis file cannot be
 * corrected.
 */
function ipVersionOf(address: Multiaddr, names: Names): number {
  const version = { dns4: 4, dns6: 6 }[address.getComponents()[0]?.name ?? ''] ?? 0
  return ofFamily(names.known(hostOf(address)) ?? [], version).length > 0 ? version : 0
}

interface AddressComponents {
  readonly addressManager: { readonly _updatePeerStoreAddresses?: { stop(): void } }
}

/**
 * A service that cancels an internal libp2p timer on shutdown. libp2p updates its stored addresses one second after a
 * listener closes, which would keep the process alive, and there is no public way to cancel that.
 */
function addressTimer(components: object): Startable {
  const { addressManager } = components as AddressComponents
  return { start() {}, stop() {}, afterStop: () => addressManager._updatePeerStoreAddresses?.stop() }
}

function createGater({ refusal, gate, counters, logger }: HostOptions): ConnectionGater {
  const sockets = new WeakMap<MultiaddrConnection, PendingSocket>()
  return {
    denyDialPeer: (peerId) => refusal(peerId.toString()) === 'unknownPeer',
    denyInboundConnection(connection) {
      const ticketOf = connection instanceof WebSocketConnection ? connection.ticketOf : undefined
      const socket = {
        host: ticketOf ?? hostOf(connection.remoteAddr),
        abort: (error: Error) => connection.abort(error),
      }
      sockets.set(connection, socket)
      connection.addEventListener('close', () => gate.closed(socket))
      return !gate.admit(socket)
    },
    denyInboundEncryptedConnection(peerId, connection) {
      const socket = sockets.get(connection)
      if (socket !== undefined) gate.settled(socket)
      const reason = refusal(peerId.toString())
      if (reason === undefined) return false
      counters.add(`refused.${reason}`)
      logger.debug({ peerId: peerId.toString(), address: String(connection.remoteAddr), reason }, 'refused a peer')
      return true
    },
    denyOutboundEncryptedConnection: (peerId) => refusal(peerId.toString()) === 'unknownPeer',
  }
}

/** Returns the address of an outbound connection, without the peer id. */
export const dialledAddress = ({ remoteAddr }: Connection): string => String(remoteAddr.decapsulateCode(CODE_P2P))

/** Returns an address as `dialledAddress` spells it, which has `%2F` for `%2f`, for example. */
export function canonicalAddress(address: string): string {
  try {
    return String(multiaddr(address))
  } catch {
    // An address that libp2p cannot parse was never dialled.
    return address
  }
}

/** Returns the IP address or DNS name in a multiaddr. */
export function hostOf(address: Multiaddr): string {
  return canonicalHost(address.getComponents()[0]?.value ?? '')
}

/**
 * Closes a connection immediately. libp2p's `abort` throws partway through if a stream listener has already closed the
 * connection, so it is called a second time to finish the cleanup.
 */
export function cutConnection(connection: Connection, reason: string): void {
  try {
    connection.abort(new Error(reason))
  } catch {
    connection.abort(new Error(reason))
  }
}

/** Explains to an operator why listening failed. */
export function listenError(cause: unknown, listen: readonly string[]): EtalonError {
  const text = String(cause)
  const addresses = listen.join(' ')
  if (text.includes('EADDRINUSE')) {
    return new EtalonError('p2p/port-in-use', `Another process listens on one of ${addresses}.`, { cause })
  }
  return new EtalonError(
    'p2p/cannot-listen',
    `Cannot listen on ${addresses}: ${/E[A-Z]{4,}[^\n]*/.exec(text)?.[0] ?? text}`,
    { cause },
  )
}

/**
 * Creates a libp2p logger that passes on only errors, at debug level. Everything else is disabled, because libp2p logs
 * every frame, which costs time even if the output is discarded.
 */
function silentExceptErrors(logger: Logger): ComponentLogger {
  const silent = (): void => {}
  const forComponent = (component: string): Libp2pLogger =>
    Object.assign(silent.bind(undefined), {
      enabled: false,
      trace: Object.assign(silent.bind(undefined), { enabled: false }),
      error: Object.assign(
        (format: unknown, ...details: unknown[]) => {
          const error = details.findLast((detail) => detail instanceof Error)
          logger.debug({ component, error: error?.message }, `libp2p: ${String(format)}`)
        },
        { enabled: true },
      ),
      newScope: (scope: string) => forComponent(`${component}:${scope}`),
    })
  return { forComponent }
}
