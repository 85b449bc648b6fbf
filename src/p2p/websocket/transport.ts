import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import {
  type ComponentLogger,
  type Connection,
  type CreateListenerOptions,
  type DialTransportOptions,
  type Listener,
  type Logger,
  type Transport,
  transportSymbol,
  type Upgrader,
} from '@libp2p/interface'
import { ipPortToMultiaddr } from '@libp2p/utils'
import { CODE_P2P, type Multiaddr } from '@multiformats/multiaddr'
import { assert } from '../../base/assert.ts'
import type { Names } from '../../net/names.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import type { TransportKey } from '../keys.ts'
import { WebSocketConnection } from './connection.ts'
import { dialWebSocket } from './dial.ts'
import { type ListenerModules, WebSocketListener } from './listener.ts'
import type { WebSocketStream } from './stream.ts'
import { TICKET_HEADER, Tickets } from './tickets.ts'

/** Callbacks that let a listener identify incoming connections. */
export interface Callers {
  /** Returns the client's IP address, as reported by a trusted reverse proxy. */
  readonly clientOf?: ((request: IncomingMessage) => string) | undefined
  readonly peerIds?: () => readonly string[]
}

interface WebSocketOptions extends Callers, Omit<ListenerModules, 'onStream'> {
  readonly privateKey: TransportKey
  readonly names: Names
  readonly ipVersionOf: (address: Multiaddr) => number
}

/**
 * A WebSocket transport for libp2p, built on `ws`. It keeps no per-connection state.
 *
 * `@libp2p/websockets` is not used because it dials with the global `WebSocket`, which takes no proxy option, and
 * does not report why a dial failed.
 */
export class WebSocketTransport implements Transport {
  readonly [transportSymbol] = true
  readonly [Symbol.toStringTag] = 'etalon/websocket'
  readonly #options: WebSocketOptions
  readonly #log: Logger
  readonly #tickets: Tickets

  constructor(logger: ComponentLogger, options: WebSocketOptions) {
    this.#options = options
    this.#log = logger.forComponent('websocket')
    this.#tickets = new Tickets(options.privateKey)
  }

  dialFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => webSocketAddress(address) !== undefined)
  }

  listenFilter(addresses: Multiaddr[]): Multiaddr[] {
    return addresses.filter((address) => webSocketAddress(address)?.scheme === 'ws')
  }

  async dial(remoteAddr: Multiaddr, options: DialTransportOptions): Promise<Connection> {
    const { names, ipVersionOf } = this.#options
    const address = webSocketAddress(remoteAddr)
    assert(address !== undefined, 'only WebSocket addresses pass the filter')
    const peerId = remoteAddr.getComponents().find(({ code }) => code === CODE_P2P)?.value
    const ticket = peerId === undefined ? undefined : this.#tickets.forDialling(peerId)
    const headers = ticket === undefined ? {} : { [TICKET_HEADER]: ticket }
    const stream = await dialWebSocket(address, {
      names,
      family: ipVersionOf(remoteAddr),
      headers,
      signal: options.signal,
    })
    const raw = new WebSocketConnection(stream, { remoteAddr, direction: 'outbound', log: this.#log })
    return await upgraded(raw, options.upgrader.upgradeOutbound(raw, options))
  }

  createListener({ upgrader }: CreateListenerOptions): Listener {
    const onStream = (stream: WebSocketStream, request: IncomingMessage): void =>
      void this.#accept(upgrader, stream, request).catch(() => stream.destroy())
    return new WebSocketListener({ ...this.#options, onStream })
  }

  async #accept(upgrader: Upgrader, stream: WebSocketStream, request: IncomingMessage): Promise<void> {
    const { clientOf, limits, peerIds } = this.#options
    const { remoteAddress = '', remotePort = 0 } = request.socket
    const client = clientOf?.(request) ?? ''
    const remoteAddr = ipPortToMultiaddr(isIP(client) === 0 ? remoteAddress : client, remotePort).encapsulate('/ws')
    const ticketOf = this.#tickets.ownerOf(request.headers[TICKET_HEADER], peerIds?.() ?? [])
    const raw = new WebSocketConnection(stream, { remoteAddr, direction: 'inbound', log: this.#log }, ticketOf)
    await upgraded(raw, upgrader.upgradeInbound(raw, { signal: AbortSignal.timeout(limits.handshakeMsMax) }))
  }
}

async function upgraded<T>(raw: WebSocketConnection, upgrade: Promise<T>): Promise<T> {
  try {
    const result = await upgrade
    raw.socket.authenticated()
    return result
  } catch (error) {
    raw.abort(error as Error)
    throw error
  }
}
