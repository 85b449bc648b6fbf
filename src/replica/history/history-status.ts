import type { Height, HeightRanges, OperatedReplica, TimeMs } from '../../protocol/types/index.js'

/**
 * The state of backfill. `running`: it is fetching missing blocks. `no-source`: no connected voter supplies the blocks.
 * `disk-low`: paused to leave the remaining disk space for new blocks. `fork`: a peer sent a certified block that
 * contradicts the ledger.
 */
export type BackfillState = 'running' | 'no-source' | 'disk-low' | 'fork'

/** A replica and its operator. */
export type HistoryHolder = OperatedReplica

/** A full replica that lacks blocks which are due for pruning here. */
export interface AwaitedReplica extends HistoryHolder {
  /** The lowest height that it still needs. */
  readonly needs: Height
}

/** Why a replica keeps more blocks than `retainBlocks` asks for. */
export interface PruneWaitStatus {
  readonly sinceMs: TimeMs
  /** After this time, blocks older than `pruneWaitMs` are pruned anyway. Low disk space ends the wait earlier. */
  readonly untilMs: TimeMs
  /** Whether blocks that these replicas lack are being pruned anyway. */
  readonly isOver: boolean
  readonly replicas: readonly AwaitedReplica[]
}

/** Which replicas hold the network's history, as seen by one replica. */
export interface HistoryStatus {
  /** Whether this replica keeps all blocks, because it has no `retainBlocks`. */
  readonly full: boolean
  /** The blocks below its tip that it lacks. */
  readonly gaps: HeightRanges
  /** The blocks that are damaged on its disk. It does not claim them, and fetches them again. Absent if there are none. */
  readonly damaged?: HeightRanges
  /** `etalon ledger prune` removed the blocks below this height, so backfill leaves them out. */
  readonly floor?: Height
  /** The state of backfill. Absent if there are no blocks to fetch. */
  readonly backfill?: BackfillState
  readonly pruneWait?: PruneWaitStatus
  /** The replicas that claim to hold every block, including this one. Claims are not proven. */
  readonly holders: readonly HistoryHolder[]
  /** How many organizations (f + 1) must claim the whole history for at least one claim to be true. */
  readonly needed: number
  /** Present if too few copies of the whole history are known. */
  readonly warning?: string
}
