import { inForeground } from '../../net/names.js'
import { webSocketAddress } from '../../net/peer-address.js'
import { provenKeyAt } from '../../p2p/key-owner.js'
import { DialError, type DialStep } from '../../p2p/websocket/dial-error.js'
import { isProxyEnabled, proxyVariable } from '../../p2p/websocket/proxy-settings.js'
import type { Logger } from '../../protocol/ports.js'
import type { ReplicaInfo } from '../../protocol/types/index.js'
import type { NodeConfig } from '../config/config.js'
import { DEFAULTS } from '../config/config-defaults.js'
import type { Finding } from './finding.js'

export const SILENT: Logger = { debug() {}, info() {}, warn() {}, error() {} }

const REMEDIES: Readonly<Record<DialStep, string>> = {
  DNS: 'Check the name in the view or under `peers`. If this network has no public DNS, use its proxy.',
  connection:
    'Check that the other side is running. If a firewall blocks direct connections, set HTTPS_PROXY and NODE_USE_ENV_PROXY=1.',
  proxy:
    "Check the proxy's address and credentials, and that it permits CONNECT to this name and port, and can reach it.",
  certificate:
    'If a private CA or a proxy that inspects TLS issued it, name that CA in NODE_EXTRA_CA_CERTS. Otherwise tell its operator.',
  upgrade:
    "The reverse proxy must pass WebSocket upgrades at / or at the address's /http-path to the replica's /ws address. Status 502 usually means that the replica is stopped.",
  'peer key':
    'Check that the address and the reverse proxy lead to this replica, and that both sides share a `security` setting.',
}

export interface LinkChecks {
  /** The addresses at which the right peer answered. */
  readonly working: readonly string[]
  readonly findings: readonly Finding[]
}

/**
 * Dials the replicas' WebSocket addresses, and reports the step at which each attempt fails. It does not use this
 * replica's key, so running processes are not disturbed.
 */
export async function checkLinks(
  config: Pick<NodeConfig, 'peers' | 'security'>,
  replicas: readonly ReplicaInfo[],
): Promise<LinkChecks> {
  const links = replicas.flatMap((peer) =>
    (config.peers?.[peer.id] ?? peer.addresses).filter(webSocketAddress).map((address) => ({ peer, address })),
  )
  const checked = await inForeground(
    Promise.all(links.map(async (link) => ({ ...link, error: await failureOf(config, link.peer, link.address) }))),
  )
  const working = checked.filter(({ error }) => error === undefined).map(({ address }) => address)
  const warnings = checked.flatMap(({ peer, address, error }) =>
    error === undefined ? [] : warning(peer, address, error),
  )
  const text = `${working.length} of ${links.length} WebSocket addresses prove the right key`
  return { working, findings: [...(working.length === 0 ? [] : [{ what: 'links', isGood: true, text }]), ...warnings] }
}

async function failureOf(
  { security = DEFAULTS.security }: Pick<NodeConfig, 'security'>,
  { peerId }: ReplicaInfo,
  address: string,
): Promise<DialError | undefined> {
  try {
    const proven = await provenKeyAt(address, { security, logger: SILENT })
    return proven === peerId ? undefined : new DialError('peer key', `${proven} answered instead of ${peerId}`)
  } catch (error) {
    return error instanceof DialError
      ? error
      : new DialError('peer key', 'the other end did not complete the handshake')
  }
}

function warning({ organization }: ReplicaInfo, address: string, { message, step }: DialError): Finding {
  const parsed = webSocketAddress(address)
  const ignored = parsed === undefined || isProxyEnabled() ? undefined : proxyVariable(parsed)
  const remedy =
    REMEDIES[step] +
    (ignored === undefined ? '' : ` ${ignored} is set, but has no effect without NODE_USE_ENV_PROXY=1.`)
  return {
    what: 'links',
    isGood: true,
    isWarning: true,
    text: `${organization} at ${address} fails at the step ${message}`,
    remedy,
  }
}
