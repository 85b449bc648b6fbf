const TCP_ADDRESS = '^/(ip4|ip6|dns|dns4|dns6)/[^/\\s]+/tcp/[0-9]{1,5}'
const WEB_SOCKET_ADDRESS = `${TCP_ADDRESS}/(ws|wss|tls/ws)`
/**
 * A multiaddr with a TCP port, as in genesis files. A suffix selects WebSocket, with or without TLS around it, and may
 * name an HTTP path. Only `parsePeerAddress` checks that path.
 */
export const PEER_ADDRESS = `${TCP_ADDRESS}$|${WEB_SOCKET_ADDRESS}$|${WEB_SOCKET_ADDRESS}/http-path/.*$`

/**
 * Maximum length of the `/http-path` in a peer address, once decoded.
 * @limit characters. Beyond the limit: The address is refused, or skipped if it comes from the ledger or a peer.
 */
const HTTP_PATH_LENGTH_MAX = 100

/** A non-empty path segment of RFC 3986. It cannot hold whitespace, a query or a fragment. */
const SEGMENT = /^(?:[\w.~!$&'()*+,;=:@-]|%[0-9A-Fa-f]{2})+$/

export interface PeerAddress {
  /** `ip4`, `ip6`, `dns`, `dns4` or `dns6`. */
  readonly protocol: string
  readonly host: string
  readonly port: number
  readonly scheme: 'tcp' | 'ws' | 'wss'
  /** Path of the WebSocket upgrade, with its leading slash. It is safe to put into a URL and a request line. */
  readonly path: string
}

export function parsePeerAddress(text: string): PeerAddress | undefined {
  if (!new RegExp(PEER_ADDRESS).test(text) || httpPathProblem(text) !== undefined) return undefined
  const [, protocol = '', host = '', , port, suffix] = text.split('/')
  const scheme = suffix === undefined ? 'tcp' : suffix === 'ws' ? 'ws' : 'wss'
  return { protocol, host, port: Number(port), scheme, path: `/${decodeURIComponent(encodedPath(text) ?? '')}` }
}

const encodedPath = (address: string): string | undefined =>
  new RegExp(`${WEB_SOCKET_ADDRESS}/http-path/(?<path>.*)$`, 's').exec(address)?.groups?.path

/**
 * Describes what is wrong with the `/http-path` of a WebSocket address, if anything. Multiaddr encodes the whole path as
 * one segment, without its leading slash.
 */
export function httpPathProblem(address: string): string | undefined {
  const encoded = encodedPath(address)
  if (encoded === undefined) return undefined
  if (encoded === '') return 'the path is empty; omit /http-path to use the root'
  if (/^(\/|%2f)/i.test(encoded)) return 'the path must be written without its leading slash'
  if (encoded.includes('/')) return 'each slash in the path must be written as %2F'
  // Rule out escapes above %7F first, because decoding them could throw.
  const isAscii = SEGMENT.test(encoded) && !/%[89a-f]/i.test(encoded)
  const path = isAscii ? decodeURIComponent(encoded) : undefined
  if (path === undefined || !path.split('/').every((segment) => segment === '' || SEGMENT.test(segment)))
    return 'the path has a character that a URL path cannot have'
  return path.length > HTTP_PATH_LENGTH_MAX ? `the path has more than ${HTTP_PATH_LENGTH_MAX} characters` : undefined
}

/** Parses a WebSocket address, which may end with a peer id. Returns `undefined` for any other address. */
export function webSocketAddress(address: { toString(): string }): PeerAddress | undefined {
  const parsed = parsePeerAddress(String(address).replace(/\/p2p\/\w+$/, ''))
  return parsed?.scheme === 'tcp' ? undefined : parsed
}
