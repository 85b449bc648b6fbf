import { LIMITS, type ProposalBounds } from '../../../protocol/types/index.ts'
import type { Change, ReplicaRecord, ViewRecord } from '../records.ts'

/** Applies changes to a view's replicas, or describes why the result is not a valid view. */
export function changedReplicas(
  replicas: readonly ReplicaRecord[],
  changes: readonly Change[],
): { readonly replicas: readonly ReplicaRecord[] } | { readonly problem: string } {
  let result = [...replicas]
  for (const change of changes) {
    const at = 'replica' in change && change.kind !== 'add' ? result.findIndex(({ id }) => id === change.replica) : 0
    if (at < 0) return { problem: `replica ${'replica' in change ? change.replica : ''} is not in the view` }
    switch (change.kind) {
      case 'add':
        result.push(change.replica)
        break
      case 'remove':
        result = result.filter((_, i) => i !== at)
        break
      case 'rotate':
        result = result.map((replica, i) => (i === at ? { ...replica, consensusKey: change.consensusKey } : replica))
        break
    }
  }
  const problem = viewProblem(result)
  return problem === undefined ? { replicas: result } : { problem }
}

/** Applies changes to the bounds on block proposals (rule N1). If a bound is changed twice, the last change wins. */
export function changedBounds(bounds: ProposalBounds, changes: readonly Change[]): ProposalBounds {
  let result = bounds
  for (const change of changes) {
    if (change.kind !== 'bounds') continue
    const { kind: _, ...changed } = change
    result = { ...result, ...changed }
  }
  return result
}

/** Describes why replicas do not form a valid view. Returns `undefined` if they do. */
export function viewProblem(replicas: readonly ReplicaRecord[]): string | undefined {
  if (replicas.length === 0) return 'a view needs at least one replica'
  if (replicas.length > LIMITS.replicasMax) return `a view has at most ${LIMITS.replicasMax} replicas`
  for (const field of ['organization', 'consensusKey', 'peerId'] as const) {
    const values = new Set(replicas.map((replica) => replica[field]))
    if (values.size < replicas.length) return `two replicas have the same ${NAMES[field]}`
  }
  return undefined
}

const NAMES = { organization: 'organization', consensusKey: 'consensus key', peerId: 'peer id' } as const

/** Returns the replicas with the keys that they announced for the next view. */
export function withNextKeys(
  replicas: readonly ReplicaRecord[],
  nextKey: (replica: number) => string | undefined,
): readonly ReplicaRecord[] {
  return replicas.map((replica) => ({ ...replica, consensusKey: nextKey(replica.id) ?? replica.consensusKey }))
}

/** Creates a view that starts at `from`. It replaces the newest view if that one starts at the same height. */
export function nextView(newest: ViewRecord, from: number, next: Pick<ViewRecord, 'replicas' | 'bounds'>): ViewRecord {
  return { id: newest.from === from ? newest.id : newest.id + 1, from, ...next }
}
