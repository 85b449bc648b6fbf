import type { Digest, Height, ReplicaId } from '../protocol/types/index.ts'
import { changedExecution } from './changed-execution.ts'
import { instanceAt } from './instances.ts'
import type { CoreState } from './state/index.ts'

/** The replicas that accepted one particular header for a value. */
export interface AcceptedHeader {
  readonly header: Digest
  /** In ascending order of id. */
  readonly replicas: readonly ReplicaId[]
}

/**
 * The different headers that replicas computed from the same value. Such a conflict can prevent a quorum of matching
 * ACCEPTs (rule N8).
 */
export interface HeaderConflict {
  readonly height: Height
  /** The header that this replica computed. Absent if it has not executed the value. */
  readonly own?: Digest
  /** The accepted headers, sorted by the number of replicas, highest first. */
  readonly accepted: readonly AcceptedHeader[]
}

/** Returns the conflict at the lowest height that is not final, if there is one. */
export function headerConflict(state: CoreState): HeaderConflict | undefined {
  const height = state.heights.final + 1
  const instance = state.instances.get(height)
  if (instance === undefined || !headersDiffer(state, height)) return undefined
  const { accepts, executed, lock } = instance
  const replicas = new Map<Digest, ReplicaId[]>()
  for (const { sender, message } of accepts.of(state.regency.number)) {
    if (message.digest !== lock?.digest) continue
    replicas.set(message.header, [...(replicas.get(message.header) ?? []), sender])
  }
  const accepted = [...replicas]
    .map(([header, senders]) => ({ header, replicas: senders.sort((a, b) => a - b) }))
    .sort((a, b) => b.replicas.length - a.replicas.length || (a.header < b.header ? -1 : 1))
  const own = executed?.digest === lock?.digest ? executed?.header : undefined
  return { height, ...(own === undefined ? {} : { own }), accepted }
}

/**
 * Returns whether replicas computed different headers from the same value (rule N8). That is the case if no header can
 * reach a quorum of ACCEPTs any more, or if f + 1 replicas accepted a header other than this replica's. It is not the
 * leader's fault.
 */
export function headersDiffer(state: CoreState, height: Height): boolean {
  const { quorum } = state
  const regency = state.regency.number
  const { accepts, lock, executed } = instanceAt(state, height)
  if (lock?.regency !== regency) return false
  const choices = accepts.choices(regency).filter(({ digest }) => digest === lock.digest)
  const voted = choices.reduce((sum, { count }) => sum + count, 0)
  const most = Math.max(0, ...choices.map(({ count }) => count))
  if (most + (quorum.n - voted) < quorum.votes) return true
  return choices.some(
    ({ header, count }) => count >= quorum.join && executed !== undefined && header !== executed.header,
  )
}

/**
 * Returns whether a height's header is disputed: either replicas computed different headers, or this replica's result
 * differs from the one that it accepted earlier. Both can keep the height from becoming final, and neither is the
 * leader's fault.
 */
export function isDisputed(state: CoreState, height: Height): boolean {
  return headersDiffer(state, height) || changedExecution(state)?.height === height
}
