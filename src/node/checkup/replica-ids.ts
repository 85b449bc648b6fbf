import { usage } from '../../base/errors.ts'
import { REPLICA_ID_MAX } from '../../contracts/governance/model.ts'
import type { ReplicaInfo } from '../../protocol/types/index.ts'
import { FIRST_OBSERVER_ID } from '../../protocol/types/observer.ts'
import type { Finding } from './finding.ts'

/**
 * Describes founders' replica ids that `governance` cannot handle. A genesis accepts any id, but proposals and ready
 * statements name only those up to `REPLICA_ID_MAX`. Replicas that join later are numbered from the highest founder on.
 */
function replicaIdProblems(founders: readonly Pick<ReplicaInfo, 'id'>[]): readonly string[] {
  const ids = founders.map(({ id }) => id)
  const unnameable = ids
    .filter((id) => id > REPLICA_ID_MAX)
    .map((id) => {
      const overlap = id >= FIRST_OBSERVER_ID ? ', and an observer could get the same id' : ''
      return `no vote can name the replica id ${id}, so that replica can never be removed or have its key rotated${overlap}`
    })
  const next = Math.max(...ids) + 1
  if (next <= REPLICA_ID_MAX) return unnameable
  return [...unnameable, `no replica can join later, because it would get the id ${next}, which no vote can name`]
}

const REPLICA_ID_ADVICE = `small replica ids, such as 0 to 3; votes can name ids up to ${REPLICA_ID_MAX}`

/** @throws EtalonError `cli/usage` if a new network would have an id that no vote can name */
export function refuseReplicaIds(founders: readonly Pick<ReplicaInfo, 'id'>[]): void {
  const [problem] = replicaIdProblems(founders)
  if (problem === undefined) return
  throw usage(problem, `A genesis cannot be corrected, so run \`etalon init organization\` with ${REPLICA_ID_ADVICE}.`)
}

/** Reports such ids in a network that an earlier release has founded. */
export const replicaIdFindings = (founders: readonly Pick<ReplicaInfo, 'id'>[]): readonly Finding[] =>
  replicaIdProblems(founders).map((text) => ({
    what: 'genesis',
    isGood: true,
    isWarning: true,
    text,
    remedy: `If the network is not in use yet, found it again with ${REPLICA_ID_ADVICE}.`,
  }))
