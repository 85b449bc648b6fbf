import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { connect, isIP, isIPv6, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectTls, type TLSSocket } from 'node:tls'
import WebSocket from 'ws'
import { withDeadline } from '../../base/deadline.ts'
import { USER_AGENT_HEADER } from '../../base/release.ts'
import { hostAndPort } from '../../net/host-and-port.ts'
import { type Names, names as processNames, unresolved } from '../../net/names.ts'
import type { PeerAddress } from '../../net/peer-address.ts'
import { DEFAULT_LIMITS } from '../limits.ts'
import { DialError, dialStep } from './dial-error.ts'
import { type ForwardProxy, proxyFor } from './proxy-settings.ts'
import { WEB_SOCKET_OPTIONS, WebSocketStream } from './stream.ts'

/**
 * Timeout for a DNS lookup, in ms. It is shorter than the dial timeout, so that an unresponsive resolver is reported as
 * the cause.
 */
const LOOKUP_WAIT_MS = 3_000

interface DialOptions {
  readonly names: Names
  /** The IP version to which the peer's name is restricted, or 0. */
  readonly family: number
  readonly headers: Readonly<Record<string, string>>
  readonly signal: AbortSignal
}

const authorityOf = ({ host, port }: Pick<PeerAddress, 'host' | 'port'>): string => hostAndPort(host, port)

/** Ignores a socket error that occurs between two dial steps. The next step then fails too, and reports the problem. */
const ignoreError = (): void => undefined

/** Opens a WebSocket, through the forward proxy if one applies. @throws DialError */
export function dialWebSocket(address: PeerAddress, options: DialOptions): Promise<WebSocketStream> {
  const { headers, signal } = options
  const target = authorityOf(address)
  return withSocket(address, options, async (plain) => {
    const isSecure = address.scheme === 'wss'
    const socket = isSecure ? await dialStep('certificate', target, secure(plain, address.host, signal)) : plain
    const webSocket = new WebSocket(`${address.scheme}://${target}${address.path}`, {
      ...WEB_SOCKET_OPTIONS,
      headers: { ...USER_AGENT_HEADER, ...headers },
      createConnection: () => socket,
    })
    const stream = new WebSocketStream(webSocket)
    await dialStep('upgrade', target, once(webSocket, 'open', { signal }))
    return stream
  })
}

/**
 * Returns when the certificate at a `wss` address expires, in ms since 1970, or `undefined` if there is no answer. The
 * certificate is not verified, so that an expired one can be read too. This is safe because nothing is sent.
 */
export async function certificateExpiryMs(address: PeerAddress, stopped?: AbortSignal): Promise<number | undefined> {
  const after = (abort: () => void): (() => void) => {
    const timer = setTimeout(abort, DEFAULT_LIMITS.dialMsMax)
    return () => clearTimeout(timer)
  }
  const expiryMs = await withDeadline(after, stopped, (signal) =>
    withSocket(address, { names: processNames, family: 0, signal }, async (plain) => {
      const socket = await secure(plain, address.host, signal, { rejectUnauthorized: false })
      const { valid_to: validTo } = socket.getPeerCertificate()
      socket.destroy()
      return Date.parse(validTo)
    }),
  ).catch(() => undefined)
  return Number.isFinite(expiryMs) ? expiryMs : undefined
}

/** Connects to an address, through the forward proxy if one applies, and closes the socket if `use` fails. */
async function withSocket<T>(
  address: PeerAddress,
  { names, family, signal }: Omit<DialOptions, 'headers'>,
  use: (socket: Socket) => Promise<T>,
): Promise<T> {
  // Validate the host, because it comes from other members and ends up in a URL and an HTTP request line.
  if (!isIPv6(address.host) && !/^[\w.-]+$/.test(address.host))
    throw new DialError('DNS', 'the host is not a valid name')
  const proxy = proxyFor(address)
  const target = authorityOf(address)
  const { host, port } = proxy ?? address
  if (isIP(host) === 0 && (await names.find(host, LOOKUP_WAIT_MS)).length === 0)
    throw new DialError('DNS', unresolved(host).message)
  const tcp = connect({
    host,
    port,
    noDelay: true,
    family: proxy === undefined ? family : 0,
    ...names.socketOptions(),
  }).on('error', ignoreError)
  let socket = tcp
  try {
    if (proxy === undefined) await dialStep('connection', target, once(tcp, 'connect', { signal }))
    else socket = await dialStep('proxy', authorityOf(proxy), tunnel(tcp, proxy, target, signal))
    return await use(socket)
  } catch (error) {
    // This also closes any TLS socket that `use` has put on top.
    socket.destroy()
    tcp.destroy()
    throw error
  }
}

/** Starts TLS on a socket. The server is verified against Node's trusted roots, which include `NODE_EXTRA_CA_CERTS`. */
async function secure(
  socket: Socket,
  host: string,
  signal: AbortSignal,
  options: Pick<ConnectionOptions, 'rejectUnauthorized'> = {},
): Promise<TLSSocket> {
  const secured = connectTls({ ...options, socket, host, ...(isIP(host) === 0 && { servername: host }) })
  await once(secured.on('error', ignoreError), 'secureConnect', { signal })
  return secured
}

/**
 * Opens a CONNECT tunnel. The proxy resolves the target's name, because networks behind a proxy often have no public
 * DNS.
 */
async function tunnel(tcp: Socket, proxy: ForwardProxy, target: string, signal: AbortSignal): Promise<Socket> {
  await once(tcp, 'connect', { signal })
  const socket = proxy.isSecure ? await secure(tcp, proxy.host, signal) : tcp
  const headers = {
    host: target,
    ...USER_AGENT_HEADER,
    ...(proxy.authorization !== undefined && { 'proxy-authorization': proxy.authorization }),
  }
  const sent = request({ method: 'CONNECT', path: target, headers, createConnection: () => socket }).on(
    'error',
    ignoreError,
  )
  const [{ statusCode = 0, headers: answer }] = (await once(sent.end(), 'connect', { signal })) as [IncomingMessage]
  if (statusCode >= 200 && statusCode < 300) return socket
  // Recognize a DNS failure at the proxy, from either Squid's own header or the standard one in RFC 9209.
  if (/dns/i.test(`${answer['x-squid-error']} ${answer['proxy-status']}`))
    throw new DialError('DNS', `the proxy cannot resolve ${target}`)
  throw new Error(
    statusCode === 407
      ? 'it needs other credentials (status 407)'
      : `it answered ${statusCode} when asked for ${target}`,
  )
}
