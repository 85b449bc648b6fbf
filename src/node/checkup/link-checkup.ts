import { timeText } from '../../base/time-text.ts'
import { inForeground } from '../../net/names.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import { provenKeyAt } from '../../p2p/key-owner.ts'
import { DEFAULT_LIMITS } from '../../p2p/limits.ts'
import { certificateExpiryMs } from '../../p2p/websocket/dial.ts'
import { DialError, type DialStep } from '../../p2p/websocket/dial-error.ts'
import { isProxyEnabled, proxyVariable } from '../../p2p/websocket/proxy-settings.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { ReplicaInfo } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { DEFAULTS } from '../config/index.ts'
import { isAnnounced, storedHints } from '../joining/index.ts'
import type { Finding } from './finding.ts'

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

/** How long before a certificate expires `etalon doctor` warns, in ms. The alert rules use the same period. */
const EXPIRY_NOTICE_MS = 14 * 86_400_000

export interface LinkChecks {
  /** The addresses at which the right peer answered. */
  readonly working: readonly string[]
  /** The replicas that answered at a discovered address, each with that address. */
  readonly moved: readonly ReplicaInfo[]
  readonly findings: readonly Finding[]
}

interface Link {
  readonly peer: ReplicaInfo
  readonly address: string
  /** Whether the replica discovered the address. Otherwise it comes from `peers` or the view. */
  readonly isHint: boolean
}

interface CheckedLink extends Link {
  readonly error: DialError | undefined
  /** When the certificate expires, for a `wss` address that works. */
  readonly expiryMs: number | undefined
}

type LinkConfig = Pick<NodeConfig, 'peers' | 'security'> & Partial<Pick<NodeConfig, 'data'>>

/**
 * Dials the replicas' WebSocket addresses and discovered addresses, and reports the step at which each WebSocket
 * attempt fails, and certificates that expire soon. It does not use this replica's key, so running processes are not
 * disturbed.
 */
export async function checkLinks(config: LinkConfig, replicas: readonly ReplicaInfo[]): Promise<LinkChecks> {
  const checked = await inForeground(Promise.all(linksOf(config, replicas).map((link) => checkLink(config, link))))
  const working = checked.filter(({ error }) => error === undefined)
  // A peer that has moved leaves dead addresses behind, which nobody has to fix.
  const isReplaced = ({ peer, isHint, error }: CheckedLink): boolean =>
    error !== undefined && working.some((it) => it.peer === peer && (it.isHint || isHint))
  const shown = checked.filter((link) => webSocketAddress(link.address) !== undefined && !isReplaced(link))
  const good = shown.filter(({ error }) => error === undefined).length
  const text = `${good} of ${shown.length} WebSocket addresses prove the right key`
  const warnings = shown.flatMap((link) =>
    link.error === undefined ? expiryWarning(link) : warning(link.peer, link.address, link.error),
  )
  return {
    working: working.map(({ address }) => address),
    moved: working.filter(({ isHint }) => isHint).map(({ peer, address }) => ({ ...peer, addresses: [address] })),
    findings: [...(good === 0 ? [] : [{ what: 'links', isGood: true, text }]), ...warnings],
  }
}

function linksOf({ data, peers }: LinkConfig, replicas: readonly ReplicaInfo[]): readonly Link[] {
  const found = data === undefined ? [] : storedHints(data, Date.now())
  return replicas.flatMap((peer) => {
    const regular = peers?.[peer.id] ?? peer.addresses
    const ofPeer = found.filter(({ peerId, address }) => peerId === peer.peerId && !regular.includes(address))
    const hints = new Set([...ofPeer.filter(isAnnounced), ...ofPeer].map(({ address }) => address))
    return [
      ...regular.filter(webSocketAddress).map((address) => ({ peer, address, isHint: false })),
      ...[...hints].slice(0, DEFAULT_LIMITS.dialAddressesMax).map((address) => ({ peer, address, isHint: true })),
    ]
  })
}

async function checkLink(config: LinkConfig, link: Link): Promise<CheckedLink> {
  const error = await failureOf(config, link.peer, link.address)
  const parsed = webSocketAddress(link.address)
  const expiryMs = error === undefined && parsed?.scheme === 'wss' ? await certificateExpiryMs(parsed) : undefined
  return { ...link, error, expiryMs }
}

function expiryWarning({ peer, address, expiryMs }: CheckedLink): readonly Finding[] {
  if (expiryMs === undefined || expiryMs - Date.now() >= EXPIRY_NOTICE_MS) return []
  const text = `the certificate of ${peer.organization} at ${address} expires at ${timeText(expiryMs)}`
  const remedy = 'Its operator must renew it and reload the reverse proxy, or peers can no longer connect there.'
  return [{ what: 'links', isGood: true, isWarning: true, text, remedy }]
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
