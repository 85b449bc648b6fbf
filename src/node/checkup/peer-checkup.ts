import { connect } from 'node:net'
import { EtalonError } from '../../base/errors.ts'
import { quorumOf } from '../../consensus/index.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import { findStrangers } from '../../p2p/find-strangers.ts'
import { decodeTransportKey } from '../../p2p/keys.ts'
import type { ReplicaId, ReplicaInfo } from '../../protocol/types/index.ts'
import type { ViewSchedule } from '../../replica/index.ts'
import type { NodeConfig } from '../config/index.ts'
import { DEFAULTS, networkOf } from '../config/index.ts'
import { currentKeyFile } from '../identity/index.ts'
import { readReplicaKeys } from '../keys/index.ts'
import type { Finding } from './finding.ts'
import { checkLinks, type LinkChecks, SILENT } from './link-checkup.ts'

/** How long `etalon doctor` waits for a TCP connection to a peer, in ms. */
const CONNECT_MS_MAX = 3_000

/**
 * Checks that enough voters are reachable, and that none of them belongs to another network. Only call it while the
 * replica is stopped.
 */
export async function checkPeers(config: NodeConfig, views: ViewSchedule): Promise<readonly Finding[]> {
  const links = await checkLinks(
    config,
    views.current.view.replicas.filter(({ id }) => id !== config.replica),
  )
  return [await countPeers(config, views, links), ...links.findings]
}

/** Checks that enough voters are reachable, and that they belong to this network. */
async function countPeers(config: NodeConfig, views: ViewSchedule, { moved, working }: LinkChecks): Promise<Finding> {
  const { replicas } = views.current.view
  const others = replicas
    .filter(({ id }) => id !== config.replica)
    .map(
      (info) =>
        moved.find(({ id }) => id === info.id) ?? { ...info, addresses: config.peers?.[info.id] ?? info.addresses },
    )
  const reached = await Promise.all(others.map((peer) => isReached(peer, working)))
  const strangers = await strangersAmong(
    config,
    others.filter((_, i) => reached[i]),
  )
  if (strangers.length > 0) {
    const names = others.filter(({ id }) => strangers.includes(id)).map(({ organization }) => organization)
    return {
      what: 'peers',
      isGood: false,
      text: `${strangers.length} of ${others.length} peers run another network or protocol version: ${names.join(', ')}`,
      remedy: 'Check that all replicas have the same network id (shown by `etalon genesis`) and run the same release.',
    }
  }
  const missing = others.filter((_, i) => !reached[i]).map(({ organization }) => organization)
  const needed =
    quorumOf(replicas.length).votes - (config.observer !== undefined && others.length === replicas.length ? 0 : 1)
  return peerFinding('answer', missing, { others: others.length, needed })
}

/**
 * Reports whether enough peers are available.
 * @param verb completes the message "n of m peers ..."
 */
export function peerFinding(
  verb: 'answer' | 'are connected',
  missing: readonly string[],
  { needed, others }: { readonly needed: number; readonly others: number },
): Finding {
  const count = others - missing.length
  const names = missing.length === 0 ? '' : `; no answer from ${missing.join(', ')}`
  return {
    what: 'peers',
    isGood: count >= needed,
    text: `${count} of ${others} peers ${verb} (${needed} needed)${names}`,
    remedy:
      'Check that these replicas are running, that their addresses in the view or under `peers` are correct, and that no firewall blocks them.',
  }
}

async function strangersAmong(config: NodeConfig, peers: readonly ReplicaInfo[]): Promise<readonly ReplicaId[]> {
  if (peers.length === 0) return []
  try {
    const privateKey = await decodeTransportKey(readReplicaKeys(currentKeyFile(config)).transportSeed)
    const networkId = networkOf(config.genesisDocument)
    return await findStrangers({
      privateKey,
      networkId,
      peers,
      security: config.security ?? DEFAULTS.security,
      logger: SILENT,
    })
  } catch (error) {
    // Ignore an unreadable key file, because the `keys` check already reports it.
    if (error instanceof EtalonError) return []
    throw error
  }
}

async function isReached({ addresses }: ReplicaInfo, working: readonly string[]): Promise<boolean> {
  const results = addresses.map((it) => working.includes(it) || (webSocketAddress(it) === undefined && isReachable(it)))
  return (await Promise.all(results)).includes(true)
}

/** @param address a multiaddr such as `/dns4/replica.example/tcp/4001` */
function isReachable(address: string): Promise<boolean> {
  const [, host, port] = /^\/(?:ip4|ip6|dns|dns4|dns6)\/([^/]+)\/tcp\/([0-9]+)/.exec(address) ?? []
  if (host === undefined) return Promise.resolve(false)
  return new Promise((resolve) => {
    const socket = connect({ host, port: Number(port), timeout: CONNECT_MS_MAX })
    const end = (isOpen: boolean) => () => {
      socket.destroy()
      resolve(isOpen)
    }
    socket.once('connect', end(true)).once('error', end(false)).once('timeout', end(false))
  })
}
