import type { Height, HeightRanges, OperatedReplica, TimeMs } from '../../../protocol/types/index.ts'

/**
 * The state of backfill. `running`: it is fetching missing blocks. `no-source`: no connected voter supplies the blocks.
 * `disk-low`: paused to leave the remaining disk space for new blocks. `fork`: a peer sent a certified block that
 * contradicts the ledger.
 */
export type BackfillState = 'running' | 'no-source' | 'disk-low' | 'fork'

/** A replica and its operator. */
export type HistoryHolder = OperatedReplica

/** A full replica that still lacks blocks which this replica is due to prune. */
export interface AwaitedReplica extends HistoryHolder {
  /** The lowest height that it still needs. */
  readonly needs: Height
}

/** Why a replica keeps more blocks than `retainBlocks` asks for. */
export interface PruneWaitStatus {
  readonly sinceMs: TimeMs
  /** After this time, blocks older than `pruneWaitMs` are pruned anyway. Low disk space ends the wait earlier. */
  readonly untilMs: TimeMs
  /** Whether the wait has ended, so that blocks are pruned even though `replicas` still lack them. */
  readonly isOver: boolean
  readonly replicas: readonly AwaitedReplica[]
}

/** Which replicas hold the network's history, as seen by one replica. */
export interface HistoryStatus {
  /** Whether this replica keeps all blocks, because it has no `retainBlocks`. */
  readonly full: boolean
  /** The heights below this replica's tip whose blocks it lacks. */
  readonly gaps: HeightRanges
  /**
   * The heights of the blocks that are damaged on this replica's disk. It does not offer these blocks to peers, and
   * fetches them again. Absent if there are none.
   */
  readonly damaged?: HeightRanges
  /** `etalon ledger prune` removed the blocks below this height, so backfill leaves them out. */
  readonly floor?: Height
  /** The state of backfill. Absent if there are no blocks to fetch. */
  readonly backfill?: BackfillState
  readonly pruneWait?: PruneWaitStatus
  /** The replicas that claim to hold every block. This replica is listed too if it qualifies. Claims are not proven. */
  readonly holders: readonly HistoryHolder[]
  /** Number of organizations (f + 1) that must claim to hold the whole history, so that at least one claim is true. */
  readonly needed: number
  /** Present if too few copies of the whole history are known. */
  readonly warning?: string
}
