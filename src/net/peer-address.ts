const TCP_ADDRESS = '^/(ip4|ip6|dns|dns4|dns6)/[^/\\s]+/tcp/[0-9]{1,5}'
/** A multiaddr with a TCP port, as in genesis files. A suffix selects WebSocket, with or without TLS around it. */
export const PEER_ADDRESS = `${TCP_ADDRESS}$|${TCP_ADDRESS}/(ws|wss|tls/ws)$`

export interface PeerAddress {
  /** `ip4`, `ip6`, `dns`, `dns4` or `dns6`. */
  readonly protocol: string
  readonly host: string
  readonly port: number
  readonly scheme: 'tcp' | 'ws' | 'wss'
}

export function parsePeerAddress(text: string): PeerAddress | undefined {
  if (!new RegExp(PEER_ADDRESS).test(text)) return undefined
  const [, protocol = '', host = '', , port, suffix] = text.split('/')
  return { protocol, host, port: Number(port), scheme: suffix === undefined ? 'tcp' : suffix === 'ws' ? 'ws' : 'wss' }
}

/** Parses a WebSocket address, which may end with a peer id. Returns `undefined` for any other address. */
export function webSocketAddress(address: { toString(): string }): PeerAddress | undefined {
  const parsed = parsePeerAddress(String(address).replace(/\/p2p\/\w+$/, ''))
  return parsed?.scheme === 'tcp' ? undefined : parsed
}
