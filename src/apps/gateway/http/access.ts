import type { FastifyRequest } from 'fastify'
import { EtalonError } from '../../../base/errors.js'
import { isLoopback } from '../../../node/checkup/open-reads.js'
import type { TokenFile } from './token-file.js'

/**
 * A gateway's bearer tokens. Without an operator's token file, the protected routes serve only programs on the gateway's own
 * machine.
 */
export interface Tokens {
  /** Grants access to all routes. */
  readonly operator?: TokenFile | undefined
  /** Grants access only to the routes that deliver records. */
  readonly sender?: TokenFile | undefined
}

/** @throws EtalonError `gateway/unauthorized` unless the request may use its route */
export function demandAccess({ operator, sender }: Tokens, request: FastifyRequest): void {
  const { method, headers, hostname, routeOptions } = request
  if (routeOptions.url === '/v1/health' || routeOptions.url === '/openapi.json') return
  if (operator === undefined) {
    // Reject browser requests too. Any web page can make a browser on this machine send requests to the gateway, even
    // under the page's own host name (DNS rebinding).
    if (headers.origin === undefined && isLoopback(hostname.replace(/^\[|\]$/g, ''))) return
    throw new EtalonError(
      'gateway/unauthorized',
      'without a token, the gateway rejects requests from web pages and requests that use a host name',
    )
  }
  const given = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? ''
  const isDelivery = method === 'POST' && routeOptions.url?.endsWith('/records') === true
  if (operator.has(given) || (isDelivery && sender?.has(given) === true)) return
  throw new EtalonError('gateway/unauthorized', 'the bearer token is missing, or not valid for this route')
}
