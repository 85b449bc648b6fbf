import type { Writable } from '../base/writable.ts'
import type { Abstention, Height, Regency, ReplicaId } from '../protocol/types/index.ts'
import { abstainsUntil, abstentionOf } from './abstention.ts'
import { changedExecution } from './changed-execution.ts'
import { type HeaderConflict, headerConflict } from './header-conflict.ts'
import type { ChangedExecution } from './interface.ts'
import { highestExecuted } from './on-timeout.ts'
import { withoutStanding } from './standing.ts'
import { type CoreState, leader } from './state/index.ts'
import type { Phase } from './state/regency.ts'

/** State of the core, for operators and tests. */
export interface CoreStatus {
  readonly regency: Regency
  readonly phase: Phase
  /** The leader of the current regency. */
  readonly leader: ReplicaId
  /** Highest height that was executed speculatively, or accepted before a restart. */
  readonly executed: Height
  /** Highest final height that this replica has executed. */
  readonly finalized: Height
  /** Why the replica abstains. Absent while it votes. */
  readonly silent?: Abstention
  /** The final height above which the replica votes again; 0 if that is unknown, or if it is not abstaining. */
  readonly silentUntil: Height
  /** Number of batches that wait to be ordered. */
  readonly pendingBatches: number
  /** Number of consensus instances in memory, including final ones whose blocks are not in the ledger yet. */
  readonly openInstances: number
  /** Whether replicas computed different headers for the next height, which can keep it from becoming final. */
  readonly headersDiffer: boolean
  /** The conflicting headers with the replicas that accepted them (rule N8). */
  readonly headerConflict?: HeaderConflict
  /** Set if this replica now computes a different header for the next height than the one it accepted (rule D3). */
  readonly changedExecution?: ChangedExecution
  /** R: the agreed round-trip time to a quorum, in ms. */
  readonly roundTripMs: number
  /**
   * Lanes whose batches this replica, as leader, forwards itself, because their authors send them to too few replicas
   * (rule L5).
   */
  readonly withoutStanding: readonly ReplicaId[]
}

export function statusOf(state: CoreState): CoreStatus {
  const abstention = abstentionOf(state)
  const conflict = headerConflict(state)
  const changed = changedExecution(state)
  let executed = highestExecuted(state)
  for (const { ownAccept, height } of state.instances.values())
    if (ownAccept !== undefined && height > executed) executed = height
  const status: Writable<CoreStatus> = {
    regency: state.regency.number,
    phase: state.regency.phase,
    leader: leader(state),
    executed,
    finalized: state.heights.executedFinal,
    silentUntil: abstention === undefined ? 0 : abstainsUntil(state),
    pendingBatches: state.pool.size - state.pool.behind(state.heights.heads).length,
    openInstances: state.instances.size,
    headersDiffer: conflict !== undefined,
    roundTripMs: state.peers.roundTripMs,
    withoutStanding: withoutStanding(state),
  }
  if (abstention !== undefined) status.silent = abstention
  if (conflict !== undefined) status.headerConflict = conflict
  if (changed !== undefined) status.changedExecution = changed
  return status
}
