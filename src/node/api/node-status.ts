import { defined } from '../../base/defined.ts'
import { BUILD } from '../../platform/build-identity.ts'
import { blocksBehind } from './health.ts'
import type { RouteModules } from './modules.ts'
import type { NodeStatus } from './responses.ts'

export type StatusModules = Pick<
  RouteModules,
  'added' | 'attester' | 'configProblem' | 'context' | 'logsStatus' | 'reads' | 'replica' | 'runtime'
>

/**
 * Returns the full status for HTTP clients and embedding programs. It reads the ledger state, so hot paths should call
 * the cheaper `Replica.status` instead.
 */
export function nodeStatus({
  added,
  attester,
  configProblem,
  context,
  logsStatus,
  reads,
  replica,
  runtime,
}: StatusModules): NodeStatus {
  const { needed: votesNeeded, silent: silentMembers, ...quorum } = replica.network()
  return {
    ...replica.status(),
    ...replica.releases(),
    ...quorum,
    ...logsStatus?.(),
    peers: replica.peers(),
    network: context.genesis.network,
    contracts: runtime.contractSetHash,
    votesNeeded,
    silentMembers,
    reads: reads?.() ?? 'members',
    attestation: attester?.status() ?? { enabled: false, waiting: 0 },
    awaitingVote: replica.awaitingVote(),
    behind: blocksBehind(replica),
    ...defined({ added: added?.(), budget: replica.budget(), build: BUILD, configProblem: configProblem?.() }),
  }
}
