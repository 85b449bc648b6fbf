import { fromUtf8 } from '../../base/bytes.ts'
import {
  governanceKeys,
  type RegisterRecord,
  type ReplicaRecord,
  usedKeyKey,
  type ViewRecord,
} from '../../contracts/governance/model.ts'
import { canonicalBytes, type Json } from '../../contracts/index.ts'
import type { RecoveryLink } from '../../protocol/chain/index.ts'
import type { StateChange, StateReader } from '../../protocol/ports.ts'
import type { ProposalBounds } from '../../protocol/types/index.ts'

/** The state record of a view started by a recovery, including the content of the recovery statement. */
export type RecoveredViewRecord = ViewRecord & {
  readonly recovery: {
    readonly height: number
    readonly header: string
    readonly reason: string
    readonly timeMs: number
  }
}

/**
 * Returns the state changes that a recovered view's first block applies before its transactions (rule T3). They replace
 * all scheduled views, mark the new keys as used, and remove any announced keys. The result depends only on the
 * statement and the previous state, so it is the same on every replica.
 * @param bounds the old view's proposal bounds, which a recovery keeps (rule N1)
 */
export function recoveryChanges(
  state: StateReader,
  { view, sealed, recovery }: RecoveryLink,
  bounds: ProposalBounds,
): readonly StateChange[] {
  const { id } = view
  const old = read<ViewRecord>(state, governanceKeys.view(id - 1))
  const { height } = sealed.header
  const replicas = view.replicas.map((replica): ReplicaRecord => {
    const known = old?.replicas.find((other) => other.id === replica.id)
    return { ...replica, addresses: known?.addresses ?? [] }
  })
  const { reason, timeMs } = recovery
  const record: RecoveredViewRecord = {
    id,
    from: height + 1,
    replicas,
    bounds,
    recovery: { height, header: sealed.hash, reason, timeMs },
  }
  const register = read<RegisterRecord>(state, governanceKeys.register)
  const changes: StateChange[] = [change(governanceKeys.view(id), record)]
  if (register !== undefined) changes.push(change(governanceKeys.register, { ...register, view: id }))
  for (const { id: replica, consensusKey } of replicas)
    changes.push(change(`governance/${usedKeyKey(consensusKey)}`, { replica }))
  const gone = (old?.replicas ?? []).map((replica) => governanceKeys.nextKey(replica.id))
  for (let later = id + 1; state.get(governanceKeys.view(later)) !== undefined; later++)
    gone.push(governanceKeys.view(later))
  for (const key of gone) if (state.get(key) !== undefined) changes.push({ key, value: undefined })
  return changes
}

/** Returns a reader of the state with changes on top. */
export function withChanges(state: StateReader, changes: readonly StateChange[]): StateReader {
  if (changes.length === 0) return state
  const changed = new Map(changes.map((item) => [item.key, item]))
  return { get: (key) => (changed.has(key) ? changed.get(key)?.value : state.get(key)) }
}

/** Merges lists of changes, and indexes them by key. The last change of each key counts. */
export function mergeChanges(...lists: readonly (readonly StateChange[])[]): ReadonlyMap<string, StateChange> {
  const merged = new Map<string, StateChange>()
  for (const list of lists) for (const item of list) merged.set(item.key, item)
  return merged
}

const change = (key: string, value: object): StateChange => ({ key, value: canonicalBytes(value as Json) })

function read<T>(state: StateReader, key: string): T | undefined {
  const value = state.get(key)
  const text = value && fromUtf8(value)
  return text === undefined ? undefined : (JSON.parse(text) as T)
}
