import { once } from 'node:events'
import type { TLSSocket } from 'node:tls'
import type { AbortOptions, MessageStream } from '@libp2p/interface'
import { AbstractMessageStream, type SendResult } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'

/**
 * Adapts a native TLS socket to libp2p's stream interface, replacing the raw connection whose socket TLS took over.
 *
 * Invariant: this stream closes as soon as either the TLS socket or the raw connection does.
 */
export class TlsConnection extends AbstractMessageStream {
  readonly #raw: MessageStream
  readonly #socket: TLSSocket
  #reader: ((chunk: Uint8Array) => void) | undefined
  #corked = false

  constructor(raw: MessageStream, socket: TLSSocket) {
    super({
      log: raw.log,
      direction: raw.direction,
      inactivityTimeout: raw.inactivityTimeout,
      maxReadBufferLength: raw.maxReadBufferLength,
    })
    this.#raw = raw
    this.#socket = socket
    socket.on('data', (chunk: Uint8Array) => (this.#reader === undefined ? this.onData(chunk) : this.#reader(chunk)))
    socket.on('drain', () => this.safeDispatchEvent('drain'))
    socket.on('close', () => this.#onClosed())
    raw.addEventListener('close', () => this.#onClosed())
  }

  /** Passes all further data to `reader` alone, without an event for each chunk. */
  readWith(reader: (chunk: Uint8Array) => void): void {
    this.#reader = reader
  }

  /**
   * Writes buffers, which must not change afterwards. Writes are coalesced until the next `process.nextTick`. Returns
   * `false` if the socket is full; a `drain` event follows.
   */
  write(...pieces: readonly Uint8Array[]): boolean {
    if (!this.#corked) {
      this.#corked = true
      this.#socket.cork()
      process.nextTick(() => {
        this.#corked = false
        this.#socket.uncork()
      })
    }
    for (const piece of pieces) this.#socket.write(piece)
    return !this.#socket.writableNeedDrain
  }

  sendData(data: Uint8ArrayList): SendResult {
    return { sentBytes: data.byteLength, canSendMore: this.write(...data) }
  }

  sendPause(): void {
    this.#socket.pause()
  }

  sendResume(): void {
    this.#socket.resume()
  }

  sendReset(error: Error): void {
    this.#socket.destroy()
    this.#raw.abort(error)
  }

  async close(options?: AbortOptions): Promise<void> {
    if (!this.#socket.destroyed) {
      const closed = once(this.#socket, 'close', options)
      this.#socket.destroySoon()
      await closed
    }
    await this.#raw.close(options)
  }

  #onClosed(): void {
    if (this.status !== 'open') return
    this.#socket.destroy()
    this.onTransportClosed()
  }
}
