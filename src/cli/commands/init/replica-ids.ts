import { REPLICA_ID_ADVICE, replicaIdWarnings } from '../../../node/checkup/replica-ids.js'
import type { ReplicaInfo } from '../../../protocol/types/index.js'
import { say } from '../../output.js'

/** Warns of ids that no vote can name. They are not refused, because earlier releases founded networks with them. */
export function warnOfReplicaIds(founders: readonly Pick<ReplicaInfo, 'id'>[]): void {
  const warnings = replicaIdWarnings(founders)
  for (const warning of warnings) say(`warning: ${warning}`)
  if (warnings.length > 0) say(`a genesis cannot be corrected later, so found the network with ${REPLICA_ID_ADVICE}`)
}
