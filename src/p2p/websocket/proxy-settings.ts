import { unescape as percentDecoded } from 'node:querystring'
import type { PeerAddress } from '../../net/peer-address.ts'
import { DialError } from './dial-error.ts'

/**
 * Reads the forward-proxy settings from the same environment variables as Node's `fetch`, so that peer links and the
 * CLI are configured in the same way.
 */

export interface ForwardProxy {
  readonly host: string
  readonly port: number
  readonly isSecure: boolean
  /** Value of the `Proxy-Authorization` header, if the proxy URL has credentials. */
  readonly authorization: string | undefined
}

const variable = (name: string): string => process.env[name.toLowerCase()] ?? process.env[name] ?? ''

export const isProxyEnabled = (): boolean =>
  process.env.NODE_USE_ENV_PROXY === '1' ||
  [...process.execArgv, ...variable('NODE_OPTIONS').split(' ')].includes('--use-env-proxy')

/** Returns the name of the variable with the proxy for an address, whether or not proxies are enabled. */
export function proxyVariable(address: PeerAddress): string | undefined {
  if (
    variable('NO_PROXY')
      .toLowerCase()
      .split(/[\s,]+/)
      .some((entry) => isExempt(entry, address))
  )
    return undefined
  return (address.scheme === 'wss' ? ['HTTPS_PROXY', 'HTTP_PROXY'] : ['HTTP_PROXY']).find(
    (name) => variable(name) !== '',
  )
}

export const isProxied = (address: PeerAddress | undefined): boolean =>
  address !== undefined && isProxyEnabled() && proxyVariable(address) !== undefined

/**
 * Returns whether a `NO_PROXY` entry covers an address. An entry is `*`, or a host with an optional port. A name also
 * covers its subdomains.
 */
function isExempt(entry: string, address: PeerAddress): boolean {
  const [, name = entry, port = address.port] =
    /^\[(.*)\](?::(\d+))?$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? []
  const domain = name.replace(/^\*?\./, '')
  return (
    entry === '*' ||
    (domain !== '' && Number(port) === address.port && `.${address.host.toLowerCase()}`.endsWith(`.${domain}`))
  )
}

/**
 * Returns the forward proxy for an address, if one applies.
 * @throws DialError if the proxy variable is malformed. It may hold a password, so the error does not quote it
 */
export function proxyFor(address: PeerAddress): ForwardProxy | undefined {
  const name = isProxyEnabled() ? proxyVariable(address) : undefined
  if (name === undefined) return undefined
  const url = URL.canParse(variable(name)) ? new URL(variable(name)) : undefined
  // Reject an `@` after the host. It means that the password has an unescaped slash, so the credentials were parsed as
  // host and port.
  if (url === undefined || !/^https?:$/.test(url.protocol) || `${url.pathname}${url.search}${url.hash}`.includes('@'))
    throw new DialError(
      'proxy',
      `${name} is not a URL like http://USER:PASSWORD@HOST:PORT, with special characters percent-encoded`,
    )
  const isSecure = url.protocol === 'https:'
  const credentials = Buffer.from(percentDecoded(`${url.username}:${url.password}`)).toString('base64')
  return {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || (isSecure ? 443 : 80)),
    isSecure,
    authorization: url.username === '' ? undefined : `Basic ${credentials}`,
  }
}
