import { HOUR_MS, MIB } from '../../base/units.ts'
import { webSocketAddress } from '../../net/peer-address.ts'
import type { Logger } from '../../protocol/ports.ts'
import type { NodeConfig } from '../config/index.ts'
import { memoryLimitBytes, REPLICA_MEMORY_BYTES_MIN } from '../machine/index.ts'
import type { Finding } from './finding.ts'

/**
 * How far in the future `firstStartBefore` may be without a warning. The option does not protect against double voting
 * until that time has passed.
 */
const FIRST_START_AHEAD_MS_MAX = 7 * 24 * HOUR_MS

/** Returns warnings about settings that let a replica start, but can make it fail later. */
export function deploymentFindings(config: NodeConfig, memoryBytes = memoryLimitBytes()): readonly Finding[] {
  return [...mountedKey(config), ...listening(config), ...memory(memoryBytes)]
}

export function warnOfDeployment(config: NodeConfig, logger: Logger): void {
  for (const { text, remedy } of deploymentFindings(config)) logger.warn({ remedy }, text)
}

const warning = (what: string, text: string, remedy: string): readonly Finding[] => [
  { what, isGood: true, isWarning: true, text, remedy },
]

function mountedKey({ stateDir, firstStartBefore }: NodeConfig): readonly Finding[] {
  if (stateDir === undefined) return []
  if (firstStartBefore !== undefined && Date.parse(firstStartBefore) <= Date.now() + FIRST_START_AHEAD_MS_MAX) return []
  return warning(
    'keys',
    `if ${stateDir} is lost together with the data folder, the replica cannot tell that its key has voted`,
    'Set `firstStartBefore` in the config to a time soon after the first start.',
  )
}

/**
 * Warns if `listen` is empty, or lacks an IP version at which peers dial this replica. The replica can still dial out,
 * but two such replicas would never connect to each other.
 */
function listening({ genesisDocument, replica, listen, observer, peers }: NodeConfig): readonly Finding[] {
  const addresses = peers?.[replica] ?? genesisDocument.replicas.find(({ id }) => id === replica)?.addresses ?? []
  if (listen.length === 0 && observer === undefined && addresses.length > 0)
    return warning(
      'config',
      `peers dial ${addresses[0]}, but \`listen\` is empty`,
      'Add an address to `listen`, unless this replica can only dial out.',
    )
  const versionOf = (address: string): string | undefined => /^\/(?:ip|dns)([46])\//.exec(address)?.[1]
  const served = listen.map(versionOf)
  // `wss` addresses are served by a reverse proxy.
  const direct = addresses.filter((address) => webSocketAddress(address)?.scheme !== 'wss')
  const missed = direct.find((address) => versionOf(address) !== undefined && !served.includes(versionOf(address)))
  if (missed === undefined || listen.length === 0 || served.includes(undefined)) return []
  const wildcard = versionOf(missed) === '6' ? '/ip6/::' : '/ip4/0.0.0.0'
  return warning(
    'config',
    `peers dial ${missed}, but the replica does not listen on IPv${versionOf(missed)}`,
    `Add ${wildcard}/tcp/${missed.split('/tcp/')[1]} to \`listen\`, unless a router in front translates the address.`,
  )
}

function memory(bytes: number): readonly Finding[] {
  if (bytes >= REPLICA_MEMORY_BYTES_MIN) return []
  return warning(
    'memory',
    `the process may use ${Math.floor(bytes / MIB)} MiB, but a replica under load needs ${REPLICA_MEMORY_BYTES_MIN / MIB} MiB`,
    'Raise the memory limit of the container or service.',
  )
}
