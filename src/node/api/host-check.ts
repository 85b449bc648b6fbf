import type { IncomingMessage } from 'node:http'
import { isLoopback } from '../../platform/loopback.ts'
import type { ApiOptions, Readers } from './modules.ts'
import { ProblemError } from './problems.ts'
import type { TlsCertificate } from './tls-certificate.ts'

/** Returns the refusal of a request that is addressed to another host, or `undefined`. */
export type HostCheck = (request: IncomingMessage) => ProblemError | undefined

/**
 * Protects an open API on loopback from web pages. Only its address keeps such an API private, and a page can read from
 * it by pointing its own host name at 127.0.0.1 (DNS rebinding). A configured proxy decides the names itself.
 * @param boundAddress returns the address on which the server listens, because `host` may be a name
 */
export function hostCheck(
  { host: ownName, trustedProxies = [] }: ApiOptions,
  reads: () => Readers,
  boundAddress: () => string,
  certificate: TlsCertificate | undefined,
): HostCheck {
  if (trustedProxies.length > 0) return () => undefined
  const isOwn = (name: string): boolean =>
    isLoopback(name) || name === ownName.toLowerCase() || certificate?.isFor(name) === true
  // Browsers always name a host, but the probes of some load balancers do not.
  return ({ headers: { host = 'localhost' } }) => {
    if (reads() !== 'open') return undefined
    const name = host.replace(/:\d*$/, '').toLowerCase()
    if (isOwn(name) || !isLoopback(boundAddress())) return undefined
    return new ProblemError(
      'api/foreign-host',
      `an open API on loopback does not answer as ${JSON.stringify(name)}; use localhost, or list the proxy in api.trustedProxies`,
    )
  }
}
