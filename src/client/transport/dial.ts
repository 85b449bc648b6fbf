import { USER_AGENT_HEADER } from '../../base/release.ts'
import { inForeground } from '../../net/names.ts'
import { type DispatchHandler, type DispatchOptions, dispatcherFor, nameOf } from './connections.ts'
import { NotSent, Redirected, wasNeverSent } from './dial-errors.ts'

/**
 * Every request to a replica or a gateway leaves through this file, over HTTP or as a WebSocket. In Node, both pass
 * `dispatch`, so they have the same proxy, trusted certificates and name lookups.
 */

type Fetch = (url: string, init: RequestInit) => Promise<Response>

const REDIRECTS: readonly number[] = [301, 302, 303, 307, 308]

/**
 * Hands a request to Node's HTTP client. It uses HTTP/1.1, where abandoning a request closes its connection. HTTP/2 would
 * cancel only one stream, and send all later requests down the same dead connection.
 */
function dispatch(options: DispatchOptions, handler: DispatchHandler): unknown {
  // A measuring program may run for ten minutes, and `fetch` waits only five for headers. The caller's signal limits it.
  const patience = options.path.includes('/v1/attestations/') ? { headersTimeout: 0 } : {}
  return dispatcherFor(options)?.dispatch({ ...options, ...patience, allowH2: false }, handler)
}

/**
 * Like `fetch`, but returns a redirect instead of following it.
 * @throws NotSent if no connection was made. After any other error, the server may have the request.
 */
export async function fetchOnce(url: string, init: RequestInit): Promise<Response> {
  if (!URL.canParse(url)) throw new NotSent(new TypeError('it is not a URL'))
  const request = { ...init, redirect: 'manual' } as const
  if (dispatcherFor({ origin: url }) === undefined) return fetch(url, request)
  // It stays false if a program has replaced `fetch` by one that ignores the dispatcher.
  let isConnecting = false
  const dispatcher = {
    dispatch(options: DispatchOptions, handler: DispatchHandler): unknown {
      const { onRequestStart } = handler
      isConnecting = onRequestStart !== undefined
      // Node calls this once it is connected, including TLS and a proxy's tunnel, and before it writes the first byte.
      handler.onRequestStart = (...args) => {
        isConnecting = false
        onRequestStart?.apply(handler, args)
      }
      return dispatch(options, handler)
    },
  }
  try {
    const response = fetch(url, { ...request, dispatcher } as RequestInit)
    return await (nameOf(url) === undefined ? response : inForeground(response))
  } catch (error) {
    throw isConnecting ? new NotSent(error) : error
  }
}

/**
 * Sends an HTTP request. `dialError` describes a failure.
 * @param send a replacement for `fetch`
 * @throws NotSent if no connection was made
 * @throws Redirected, because a redirect could take a token elsewhere, or hide that a call was executed
 */
export async function dial(url: string, init: RequestInit, send: Fetch = fetchOnce): Promise<Response> {
  let response: Response
  try {
    response = await send(url, { ...init, redirect: 'manual' })
  } catch (error) {
    throw wasNeverSent(error) ? new NotSent(error) : error
  }
  // Browsers hide a redirect's status and target.
  if (response.type !== 'opaqueredirect' && !REDIRECTS.includes(response.status)) return response
  response.body?.cancel().catch(() => undefined)
  throw new Redirected(url, response.headers?.get('location'))
}

/** The subset of WebSocket that the channel uses, provided by browsers and by `ws`. */
export interface WebSocketLike {
  binaryType: string
  readonly bufferedAmount: number
  /** Sends one binary message. */
  send(data: Uint8Array): void
  /** Closes the connection. */
  close(): void
  /** Closes the connection without waiting for the peer. Not available in browsers. */
  terminate?(): void
  /** Registers a listener for connection events. */
  addEventListener(type: 'open' | 'close' | 'error', listener: () => void): void
  /** Registers a listener for messages, whose `data` is an `ArrayBuffer`. */
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void
}

/** The part of Node's `ClientRequest` through which `ws` makes its handshake. */
interface Handshake {
  getHeaders(): Readonly<Record<string, string>>
  emit(event: 'upgrade' | 'error', ...args: readonly unknown[]): unknown
}

/**
 * Starts to open a WebSocket. Its `error` event has the cause of a failure.
 * @param url with the scheme `http` or `https`
 * @param messageBytesMax the largest message to accept, in Node
 */
export async function dialSocket(
  url: string,
  headers: Readonly<Record<string, string>>,
  messageBytesMax?: number,
): Promise<WebSocketLike> {
  // This import resolves to the `ws` package in Node. package.json maps it to a replacement in browsers.
  const { default: WebSocket } = await import('#web-socket')
  const settings: object = {
    headers: { ...USER_AGENT_HEADER, ...headers },
    perMessageDeflate: false,
    // Masking only exists to protect proxies from browser scripts. A zero mask saves both sides a pass over the bytes.
    generateMask: (mask: Uint8Array): unknown => mask.fill(0),
    ...(messageBytesMax !== undefined && { maxPayload: messageBytesMax }),
    // `ws` writes and checks the handshake, but does not connect, because it knows nothing of the settings of `fetch`.
    ...(dispatcherFor({ origin: url }) !== undefined && {
      createConnection: (): void => undefined,
      finishRequest: (handshake: Handshake, socket: WebSocketLike): void => upgrade(url, handshake, socket),
    }),
  }
  return new WebSocket(socketUrl(url), settings) as unknown as WebSocketLike
}

export const socketUrl = (url: string): string => url.replace(/^http/, 'ws')

/** Sends a WebSocket's handshake, and gives the connection or the failure back to `ws`. */
function upgrade(url: string, handshake: Handshake, webSocket: WebSocketLike): void {
  const { origin, pathname: path } = new URL(url)
  const { connection: _connection, upgrade: _upgrade, host: _host, ...headers } = handshake.getHeaders()
  let isClosed = false
  let cancel = (): void => undefined
  webSocket.addEventListener('close', () => {
    isClosed = true
    cancel()
  })
  dispatch(
    { origin, path, method: 'GET', headers, upgrade: 'websocket' },
    {
      onRequestStart(controller) {
        cancel = () => controller.abort(new Error('the handshake was cancelled'))
        if (isClosed) cancel()
      },
      onRequestUpgrade(_controller, statusCode, responseHeaders, socket) {
        cancel = () => socket.destroy()
        if (isClosed) cancel()
        else handshake.emit('upgrade', { statusCode, headers: responseHeaders }, socket, new Uint8Array())
      },
      onResponseStart(controller, status, { location }) {
        const refusal = new Error(`it answers with HTTP status ${status} instead of a WebSocket`)
        controller.abort(REDIRECTS.includes(status) ? new Redirected(url, location) : refusal)
      },
      onResponseError(_controller, cause) {
        // `ws` ignores this after its own timeout or close. The nesting is that of a failed `fetch`.
        const error = cause instanceof Redirected ? cause : new TypeError('the handshake failed', { cause })
        queueMicrotask(() => handshake.emit('error', error))
      },
    },
  )
}
