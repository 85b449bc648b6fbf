import { isIPv6, SocketAddress } from 'node:net'
import { parsePeerAddress, webSocketAddress } from '../../../net/peer-address.ts'

const WILDCARD = { ip4: '0.0.0.0', ip6: '::' } as const
const LOOPBACK = { ip4: '127.0.0.1', ip6: '::1' } as const
/**
 * The listen address for a replica behind a reverse proxy. The proxy runs on the same machine, terminates TLS, and
 * connects to this address.
 */
const BEHIND_PROXY = '/ip4/127.0.0.1/tcp/4011/ws'

type Family = keyof typeof WILDCARD

/**
 * Returns the multiaddrs on which a replica must listen so that peers can reach it at the given ones. A loopback
 * address stays on loopback, and a `wss` address maps to `BEHIND_PROXY`. Any other address may belong to a router in
 * front of the machine, so the replica listens on all interfaces of that IP version.
 * @param addresses valid multiaddrs such as `/dns6/replica.example/tcp/4001`
 */
export function listenAddresses(addresses: readonly string[]): string[] {
  const sockets = addresses.flatMap((address) => {
    const {
      protocol = '',
      host = '',
      port,
      scheme,
    } = parsePeerAddress(webSocketAddress(address)?.scheme === 'wss' ? BEHIND_PROXY : address) ?? {}
    return familiesOf(protocol).map((family) => ({
      family,
      ip: localIp(family, host),
      port: scheme === 'ws' ? `${port}/ws` : `${port}`,
    }))
  })
  // The operating system refuses a second socket on a port that a wildcard address already covers, so the wildcard
  // replaces any such address.
  const wildcards = sockets.filter(({ family, ip }) => ip === WILDCARD[family])
  const texts = sockets.map((socket) => {
    const { family, ip, port } =
      wildcards.find((other) => other.family === socket.family && other.port === socket.port) ?? socket
    return `/${family}/${ip}/tcp/${port}`
  })
  return [...new Set(texts)]
}

function familiesOf(protocol: string): readonly Family[] {
  if (protocol === 'dns') return ['ip4', 'ip6']
  return protocol.endsWith('6') ? ['ip6'] : ['ip4']
}

function localIp(family: Family, host: string): string {
  if (host.toLowerCase() === 'localhost') return LOOPBACK[family]
  if (family === 'ip4' && /^127(\.[0-9]+){3}$/.test(host)) return host
  const isLoopback = isIPv6(host) && new SocketAddress({ address: host, family: 'ipv6' }).address === LOOPBACK.ip6
  return isLoopback ? LOOPBACK.ip6 : WILDCARD[family]
}
