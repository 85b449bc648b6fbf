import type { ReplicaInfo } from '../../protocol/types/index.ts'
import type { NodeConfig } from '../config/index.ts'

/**
 * Returns a warning if the config lists addresses for unknown replicas. This is not an error, because replicas may be
 * listed before they join.
 */
export function unknownPeersText(
  { peers = {} }: Pick<NodeConfig, 'peers'>,
  known: readonly Pick<ReplicaInfo, 'id'>[],
): string | undefined {
  const ids = known.map(({ id }) => id).sort((a, b) => a - b)
  const unknown = Object.keys(peers).filter((id) => !ids.includes(Number(id)))
  if (unknown.length === 0) return undefined
  return `\`peers\` in the config has addresses of replica ${unknown.join(', ')}, but the known replicas are ${ids.join(', ')}`
}
