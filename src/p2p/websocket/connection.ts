import { once } from 'node:events'
import type { AbortOptions } from '@libp2p/interface'
import { AbstractMultiaddrConnection, type AbstractMultiaddrConnectionInit, type SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import type { WebSocketStream } from './stream.ts'

/**
 * Adapts a WebSocket to libp2p's raw connection interface, before peer encryption is added. It closes when its socket
 * does.
 */
export class WebSocketConnection extends AbstractMultiaddrConnection {
  /** The underlying stream, which the TLS encrypter takes over just like a TCP socket. */
  readonly socket: WebSocketStream
  /**
   * The peer whose ticket the caller presented. This selects that peer's handshake quota, but does not authenticate the
   * caller.
   */
  readonly ticketOf: string | undefined

  constructor(socket: WebSocketStream, init: AbstractMultiaddrConnectionInit, ticketOf?: string) {
    super(init)
    this.socket = socket
    this.ticketOf = ticketOf
    socket.on('data', (chunk: Buffer) => this.onData(chunk))
    socket.on('drain', () => this.safeDispatchEvent('drain'))
    socket.on('error', (error) => this.abort(error))
    socket.on('close', () => this.onTransportClosed())
  }

  sendData(data: Uint8ArrayList): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.socket.write(data.subarray()) }
  }

  async sendClose(options?: AbortOptions): Promise<void> {
    if (this.socket.destroyed) return
    await once(
      this.socket.end(() => this.socket.destroy()),
      'close',
      options,
    )
  }

  sendReset(): void {
    this.socket.destroy()
  }

  sendPause(): void {
    this.socket.pause()
  }

  sendResume(): void {
    this.socket.resume()
  }
}
