import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { type Listener, type ListenerEvents, TypedEventEmitter } from '@libp2p/interface'
import { ipPortToMultiaddr } from '@libp2p/utils'
import type { Multiaddr } from '@multiformats/multiaddr'
import { WebSocketServer } from 'ws'
import { assert } from '../../base/assert.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import type { TransportCounters } from '../counters.ts'
import type { TransportLimits } from '../limits.ts'
import { WEB_SOCKET_OPTIONS, WebSocketStream } from './stream.ts'

/**
 * Maximum number of sockets at a replica's WebSocket listener that have not completed their HTTP upgrade.
 * @bound sockets. Beyond the limit: The oldest one is closed.
 */
const UNUPGRADED_SOCKETS_MAX = 128

export interface ListenerModules {
  readonly counters: TransportCounters
  readonly limits: Pick<TransportLimits, 'handshakeMsMax'>
  readonly onStream: (stream: WebSocketStream, request: IncomingMessage) => void
}

/**
 * Accepts plain WebSocket connections. Any outer TLS is terminated by a reverse proxy. The request's path is ignored, so
 * that proxy may strip an `/http-path` or pass it on.
 *
 * Invariant: at most `UNUPGRADED_SOCKETS_MAX` sockets wait for their upgrade, each for at most `handshakeMsMax`.
 */
export class WebSocketListener extends TypedEventEmitter<ListenerEvents> implements Listener {
  readonly #server = createServer((_, response) => {
    response
      .writeHead(426, { connection: 'close' })
      .end('This address takes only WebSocket connections from etalon peers.\n')
  })
  readonly #upgrades = new WebSocketServer({ ...WEB_SOCKET_OPTIONS, noServer: true })
  /** Sockets that have not been upgraded yet, oldest first, each with its timeout. */
  readonly #unupgraded = new Map<Duplex, NodeJS.Timeout>()
  readonly #modules: ListenerModules

  constructor(modules: ListenerModules) {
    super()
    this.#modules = modules
    // A failed accept, as with too many open files, must not end the process.
    this.#server.on('error', () => modules.counters.add('refused.handshake'))
    this.#server.on('connection', (socket) => this.#onSocket(socket))
    this.#server.on('upgrade', (request, socket, head) => {
      this.#upgrades.handleUpgrade(request, socket, head, (webSocket) => {
        this.#release(socket)
        modules.onStream(new WebSocketStream(webSocket), request)
      })
    })
  }

  async listen(multiaddr: Multiaddr): Promise<void> {
    const address = webSocketAddress(multiaddr)
    assert(address?.scheme === 'ws', 'a listener must have a /ws address')
    await once(
      this.#server.listen({ host: address.host, port: address.port, ipv6Only: address.protocol === 'ip6' }),
      'listening',
    )
    this.safeDispatchEvent('listening')
  }

  getAddrs(): Multiaddr[] {
    const bound = this.#server.address() as AddressInfo | null
    return bound === null ? [] : [ipPortToMultiaddr(bound.address, bound.port).encapsulate('/ws')]
  }

  /** Addresses come from the view and the config, so none are announced. */
  updateAnnounceAddrs(): void {}

  async close(): Promise<void> {
    const closed = new Promise((resolve) => this.#server.close(resolve))
    for (const socket of this.#unupgraded.keys()) socket.destroy()
    for (const webSocket of this.#upgrades.clients) webSocket.terminate()
    await closed
    this.safeDispatchEvent('close')
  }

  #onSocket(socket: Duplex): void {
    const [oldest] = this.#unupgraded.keys()
    if (oldest !== undefined && this.#unupgraded.size >= UNUPGRADED_SOCKETS_MAX)
      this.#refuse(oldest, 'refused.pendingSocket')
    this.#unupgraded.set(
      socket,
      setTimeout(() => this.#refuse(socket, 'refused.handshake'), this.#modules.limits.handshakeMsMax),
    )
    socket.once('close', () => this.#release(socket))
  }

  #refuse(socket: Duplex, counter: 'refused.pendingSocket' | 'refused.handshake'): void {
    this.#modules.counters.add(counter)
    this.#release(socket)
    socket.destroy()
  }

  #release(socket: Duplex): void {
    clearTimeout(this.#unupgraded.get(socket))
    this.#unupgraded.delete(socket)
  }
}
