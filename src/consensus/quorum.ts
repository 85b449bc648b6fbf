import type { Regency, ReplicaId, ReplicaInfo, View } from '../protocol/types/index.ts'

export { type Quorum, quorumOf } from '../protocol/types/quorum.ts'

/** Returns the leader of a regency: round robin over the view. */
export function leaderOf(view: View, regency: Regency): ReplicaId {
  return (view.replicas[regency % view.replicas.length] as ReplicaInfo).id
}
