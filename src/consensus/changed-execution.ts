import type { Digest, Height } from '../protocol/types/index.ts'
import type { ChangedExecution, Effect } from './interface.ts'
import type { CoreState, Instance } from './state/index.ts'

/**
 * Handles execution results that change across a restart, for example after an upgrade (rule D3).
 *
 * Suppose a replica accepted header A, and now computes header B from the same value on the same chain. It cannot
 * simply accept B, because A may already be certified. It waits until enough other replicas accept B to show that A
 * cannot have a quorum.
 */

/**
 * Returns the header hash of the block before `height`. That header and the value fully determine the result of a
 * correct execution.
 */
export function headerBelow(state: CoreState, height: Height): Digest | undefined {
  return height === state.heights.durable + 1
    ? state.heights.durableCertificate?.header
    : state.instances.get(height - 1)?.executed?.header
}

const supporters = ({ regency: { number: regency } }: CoreState, { accepts, executed }: Instance): number =>
  executed === undefined ? 0 : accepts.count({ regency, digest: executed.digest, header: executed.header })

/** Returns how many other replicas must accept the new header to prove that the old one cannot have a quorum. */
const needed = ({ quorum }: CoreState): number => quorum.n - quorum.votes + 1

/**
 * Returns whether this replica must hold back its ACCEPT, because it accepted a different header for the same value
 * earlier.
 */
export function isHeldBack(state: CoreState, instance: Instance): boolean {
  const { ownAccept, executed } = instance
  if (ownAccept === undefined || executed?.digest !== ownAccept.digest || executed.header === ownAccept.header)
    return false
  // A replica never accepts two headers in one regency, whatever the reason.
  if (ownAccept.regency === state.regency.number) return true
  if (ownAccept.previous !== headerBelow(state, instance.height)) return false
  const isFinal = instance.height <= state.heights.executedFinal
  const isAbandoned = ownAccept.header === state.options.abandonedHeader
  return !isFinal && !isAbandoned && supporters(state, instance) < needed(state)
}

/**
 * Describes the mismatch if the next height now executes to a different header than this replica accepted earlier, and
 * the replica may not accept the new one yet. This blocks all higher heights.
 */
export function changedExecution(state: CoreState): ChangedExecution | undefined {
  const instance = state.instances.get(state.heights.executedFinal + 1)
  const { ownAccept, executed } = instance ?? {}
  if (instance === undefined || ownAccept === undefined || executed === undefined) return undefined
  if (!isHeldBack(state, instance)) return undefined
  const headers = { accepted: ownAccept.header, executed: executed.header }
  return { height: instance.height, ...headers, supporters: supporters(state, instance), needed: needed(state) }
}

/**
 * Reports a changed execution result. If this replica accepted the old header in the current regency, it is barred for
 * that regency, because it may not accept a height twice in one regency.
 */
export function noteChangedExecution(state: CoreState, out: Effect[]): void {
  const change = changedExecution(state)
  const ownAccept = change && state.instances.get(change.height)?.ownAccept
  state.abstaining.noteChangedIn(ownAccept?.regency === state.regency.number ? state.regency.number : undefined)
  if (change === undefined || state.abstaining.reportedChange === change.executed) return
  state.abstaining.noteReported(change.executed)
  out.push({ kind: 'execution-changed', change })
}
