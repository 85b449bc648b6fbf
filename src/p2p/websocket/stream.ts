import { Duplex } from 'node:stream'
import type WebSocket from 'ws'
import { TokenBucket } from '../../base/token-bucket.ts'
import { KIB, MIB } from '../../base/units.ts'

/**
 * Maximum size of an outgoing WebSocket message. The receiver sees no progress until a message is complete, so messages
 * must be small for slow links.
 */
const SENT_MESSAGE_BYTES = 64 * KIB
/**
 * Maximum size of one WebSocket message from a peer.
 * @bound bytes. Beyond the limit: The connection is closed.
 */
const WEB_SOCKET_MESSAGE_BYTES_MAX = 256 * KIB
/**
 * Maximum rate of WebSocket messages from a peer. A ping, a pong, or a message during the handshake counts as 100
 * messages.
 * @bound per second. Beyond the limit: The connection is closed.
 */
const WEB_SOCKET_MESSAGES_MAX = 20_000
const RARE_MESSAGE_COST = 100

/** Compression is off, because the payload is already encrypted. */
export const WEB_SOCKET_OPTIONS = {
  maxPayload: WEB_SOCKET_MESSAGE_BYTES_MAX,
  maxFragments: 64,
  perMessageDeflate: false,
  autoPong: false,
}

/**
 * Exposes a WebSocket as a byte stream that TLS can run over.
 *
 * Invariant: every incoming message, ping and pong is charged to a rate limit, because higher layers never see that
 * work. Exceeding it closes the socket (rule P4).
 */
export class WebSocketStream extends Duplex {
  readonly #webSocket: WebSocket
  readonly #budget = new TokenBucket(WEB_SOCKET_MESSAGES_MAX, WEB_SOCKET_MESSAGES_MAX, performance.now())
  #messageCost = RARE_MESSAGE_COST

  constructor(webSocket: WebSocket) {
    super({ writableHighWaterMark: MIB, allowHalfOpen: false })
    this.#webSocket = webSocket
    webSocket.on('message', (data: Buffer) => {
      if (this.#charge(this.#messageCost) && !this.push(data)) webSocket.pause()
    })
    webSocket.on('ping', (data) => {
      if (this.#charge(RARE_MESSAGE_COST) && webSocket.bufferedAmount < MIB) webSocket.pong(data)
    })
    webSocket.on('pong', () => this.#charge(RARE_MESSAGE_COST))
    webSocket.on('error', () => this.destroy()).on('close', () => this.destroy())
  }

  /** Relaxes the rate limit, once the other end has authenticated as a peer. */
  authenticated(): void {
    this.#messageCost = 1
  }

  override _read(): void {
    if (this.#webSocket.isPaused) this.#webSocket.resume()
  }

  override _writev(chunks: readonly { readonly chunk: Buffer }[], done: (error?: Error | null) => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk))
    let at = 0
    for (; bytes.length - at > SENT_MESSAGE_BYTES; at += SENT_MESSAGE_BYTES)
      this.#webSocket.send(bytes.subarray(at, at + SENT_MESSAGE_BYTES))
    this.#webSocket.send(bytes.subarray(at), done)
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#webSocket.terminate()
    done(error)
  }

  #charge(messages: number): boolean {
    if (this.#budget.spend(messages, performance.now()) < 0) this.destroy()
    return !this.destroyed
  }
}
