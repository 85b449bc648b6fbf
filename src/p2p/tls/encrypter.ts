import { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { connect, type SecureContextOptions, TLSSocket } from 'node:tls'
import {
  type ConnectionEncrypter,
  type MessageStream,
  type PeerId,
  type PrivateKey,
  type SecureConnectionOptions,
  type SecuredConnection,
  type StreamMuxerFactory,
  serviceCapabilities,
  UnexpectedPeerError,
} from '@libp2p/interface'
import { assert } from '../../base/assert.ts'
import { certificateOwner, createCertificate } from './certificate.ts'
import { TlsConnection } from './tls-connection.ts'

/** Bytes that may wait in a socket before it counts as full. */
const SOCKET_BUFFER_BYTES = 1024 * 1024
/** The ALPN value with which a peer defers the choice of multiplexer until after the handshake. */
const NO_MUXER = 'libp2p'

export interface EncrypterComponents {
  readonly privateKey: PrivateKey
  readonly upgrader: { getStreamMuxers(): Map<string, StreamMuxerFactory> }
}

/**
 * The TLS 1.3 handshake of libp2p (https://github.com/libp2p/specs/blob/master/tls/tls.md). It also chooses the stream
 * multiplexer, by ALPN.
 *
 * `@libp2p/tls` runs TLS over the stream of the connection, in JavaScript. This encrypter takes over the TCP socket, so
 * that Node reads and writes encrypted data natively. Node runs the same TLS over the stream of a WebSocket.
 */
export const nativeTls = () => (components: EncrypterComponents) => new TlsEncrypter(components)

/**
 * Secures connections with Node's native TLS, using one lazily created certificate for all of them.
 *
 * Invariant: a connection is returned only after the peer's certificate has proven its transport key.
 */
class TlsEncrypter implements ConnectionEncrypter {
  readonly protocol = '/tls/1.0.0'
  readonly [serviceCapabilities] = ['@libp2p/connection-encryption']
  readonly #components: EncrypterComponents
  #certificate: Promise<SecureContextOptions> | undefined

  constructor(components: EncrypterComponents) {
    this.#components = components
  }

  async secureOutbound(raw: MessageStream, options?: SecureConnectionOptions): Promise<SecuredConnection> {
    const tcp = await takeSocket(raw)
    const socket = connect({
      socket: tcp,
      ALPNProtocols: [...this.#muxers.keys(), NO_MUXER],
      ...(await this.#options()),
    })
    return this.#secured(raw, socket, options)
  }

  async secureInbound(raw: MessageStream, options?: SecureConnectionOptions): Promise<SecuredConnection> {
    const tcp = await takeSocket(raw)
    const socket = new TLSSocket(tcp, {
      isServer: true,
      requestCert: true,
      ALPNCallback: ({ protocols }) => protocols.find((name) => name === NO_MUXER || this.#muxers.has(name)),
      ...(await this.#options()),
    })
    return this.#secured(raw, socket, options)
  }

  get #muxers(): Map<string, StreamMuxerFactory> {
    return this.#components.upgrader.getStreamMuxers()
  }

  async #options() {
    this.#certificate ??= createCertificate(this.#components.privateKey)
    return {
      ...(await this.#certificate),
      minVersion: 'TLSv1.3',
      maxVersion: 'TLSv1.3',
      highWaterMark: SOCKET_BUFFER_BYTES,
      // No authority signs these certificates. `certificateOwner` checks them.
      rejectUnauthorized: false,
    } as const
  }

  async #secured(
    raw: MessageStream,
    socket: TLSSocket,
    options: SecureConnectionOptions | undefined,
  ): Promise<SecuredConnection> {
    try {
      // Node signals handshake completion from inside OpenSSL, and refusing the peer at that point can crash the
      // process. So wait for the next event-loop turn before acting on the outcome.
      const remotePeer = await handshake(socket, options?.signal)
        .then(() => ownerOf(socket, options?.remotePeer))
        .finally(() => setImmediate())
      const streamMuxer = this.#muxers.get(socket.alpnProtocol || NO_MUXER)
      const connection = new TlsConnection(raw, socket)
      return { connection, remotePeer, ...(streamMuxer === undefined ? {} : { streamMuxer }) }
    } catch (error) {
      socket.destroy()
      raw.abort(error as Error)
      throw error
    }
  }
}

/** Detaches the underlying socket from a libp2p connection, which receives no further data. */
async function takeSocket(raw: MessageStream): Promise<Duplex> {
  const { socket } = raw as { socket?: unknown }
  assert(socket instanceof Duplex, 'expected a TCP or WebSocket connection, which has a socket')
  socket.pause()
  if (raw.readBufferLength > 0) {
    const data = await new Promise<Uint8Array>((resolve) => {
      raw.addEventListener('message', (event) => resolve(event.data.subarray()), { once: true })
    })
    socket.unshift(data)
  }
  socket.removeAllListeners('data')
  return socket
}

function handshake(socket: TLSSocket, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(new Error('the TLS handshake took too long'))
    if (signal?.aborted === true) onAbort()
    signal?.addEventListener('abort', onAbort)
    socket.once('secure', () => {
      signal?.removeEventListener('abort', onAbort)
      resolve()
    })
    socket.once('close', () => {
      signal?.removeEventListener('abort', onAbort)
      reject(new Error('the peer closed the connection during the TLS handshake'))
    })
    // Keep this listener after the handshake, so that later errors are not unhandled. They close the connection anyway.
    socket.on('error', reject)
  })
}

async function ownerOf(socket: TLSSocket, expected: PeerId | undefined): Promise<PeerId> {
  const { raw } = socket.getPeerCertificate()
  if (raw === undefined) throw new Error('the peer sent no certificate')
  const owner = await certificateOwner(raw)
  if (expected !== undefined && !expected.equals(owner)) {
    throw new UnexpectedPeerError(`expected the peer ${expected}, reached ${owner}`)
  }
  return owner
}
