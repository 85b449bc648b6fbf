import { createServer, IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { HEADERS_MS_MAX, REQUEST_MS_MAX } from './bounds.ts'
import type { TlsCertificate } from './tls-certificate.ts'

/** Returns the HTTP server's timeouts. Node enforces them by polling, so the polling interval is shortened to match. */
function timeoutsOf(requestMs: number) {
  const headersTimeout = Math.min(HEADERS_MS_MAX, requestMs)
  return {
    headersTimeout,
    requestTimeout: requestMs,
    connectionsCheckingInterval: headersTimeout / 2,
    keepAliveTimeout: 72_000,
  }
}
/** Minimum interval between checks for a renewed TLS certificate, in ms. New connections trigger the check. */
const RELOAD_CHECK_MS = 1_000

/**
 * A request that ignores `Upgrade` headers other than WebSocket. Java's HTTP client and `curl --http2` send `Upgrade:
 * h2c` with ordinary requests, which a server may ignore (RFC 9110, section 7.8). Node uses the `upgrade` property to
 * choose between its `request` and `upgrade` events.
 */
class Request extends IncomingMessage {
  // Use `declare`, because the base constructor already sets `upgrade`, and a real field would then reset the value.
  declare isOffered: boolean

  get upgrade(): boolean {
    return this.isOffered && (this.method === 'CONNECT' || this.headers.upgrade?.toLowerCase() === 'websocket')
  }

  set upgrade(isOffered: boolean) {
    this.isOffered = isOffered
  }
}

/** Creates the server of the API. With TLS, a renewed certificate is used for new connections without a restart. */
export function httpServer(
  handler: RequestListener,
  certificate: TlsCertificate | undefined,
  requestMs = REQUEST_MS_MAX,
): Server {
  const options = { ...timeoutsOf(requestMs), IncomingMessage: Request as typeof IncomingMessage }
  if (certificate === undefined) return createServer(options, handler)
  const server = createTlsServer({ ...options, ...certificate.options }, handler)
  let checkedMs = Number.NEGATIVE_INFINITY
  server.on('connection', () => {
    if (performance.now() - checkedMs < RELOAD_CHECK_MS) return
    checkedMs = performance.now()
    if (certificate.renew()) server.setSecureContext(certificate.options)
  })
  return server
}
