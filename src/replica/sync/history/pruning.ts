import { isDamage } from '../../../base/damage.ts'
import { countHeights, heightsFrom, intersection, nextHeight } from '../../../protocol/types/index.ts'
import type { LedgerMaintenanceOptions } from '../../options.ts'
import type { Dependencies } from '../dependencies.ts'
import type { SnapshotServer } from '../transfer/snapshot-server.ts'
import { snapshotFirstHeight } from '../transfer/snapshot-window.ts'
import type { PruneWait } from './prune-wait.ts'

/** Number of blocks per pruning step, unless a large backlog calls for more. */
const PRUNE_STEP_BLOCKS_MIN = 32
/** Maximum number of blocks per pruning step. */
const PRUNE_STEP_BLOCKS_MAX = 1_000
/** Fraction of the backlog that one step prunes. This lets pruning catch up after it has waited for a full replica. */
const PRUNE_STEP_SHARE = 0.01
/** Pruning is postponed while blocks wait for execution, but runs anyway after this many busy ticks in a row. */
const POSTPONEMENTS_MAX = 20

export interface PruningModules
  extends Pick<Dependencies, 'clock' | 'context' | 'counters' | 'host' | 'ledger' | 'logs' | 'report'> {
  readonly pruneWait: Pick<PruneWait, 'limit' | 'save'>
  readonly snapshots: Pick<SnapshotServer, 'firstHeight'>
}

/**
 * Prunes old blocks in small steps, giving priority to block execution.
 *
 * Invariants:
 * - At most one step runs at a time.
 * - Blocks needed for `retainBlocks`, the deduplication window or a served snapshot are never pruned.
 */
export class Pruning {
  readonly #modules: PruningModules
  readonly #retainBlocks: number | undefined
  readonly #careMs: number
  #steppedMs = Number.NEGATIVE_INFINITY
  #postponements = 0
  #running: Promise<void> | undefined

  constructor(modules: PruningModules, { retainBlocks, careMs = 0 }: LedgerMaintenanceOptions) {
    this.#modules = modules
    this.#retainBlocks = retainBlocks
    this.#careMs = careMs
  }

  /** @param busy whether blocks wait for execution */
  tick(busy: boolean): void {
    if (this.#running !== undefined) return
    this.#postponements = busy ? this.#postponements + 1 : 0
    if (busy && this.#postponements < POSTPONEMENTS_MAX) return
    const nowMs = this.#modules.clock.monotonicMs()
    if (nowMs - this.#steppedMs < this.#careMs) return
    this.#steppedMs = nowMs
    this.#postponements = 0
    this.#running = this.#prune()
      .catch((error: unknown) => {
        // A damaged header only delays pruning until it is repaired.
        if (!isDamage(error)) this.#modules.report({ kind: 'failed', error })
      })
      .finally(() => {
        this.#running = undefined
      })
  }

  /** Waits for any pruning step in progress, and then saves the peers' claims for the next run. */
  async stop(): Promise<void> {
    await this.#running
    // Ignore a failed save. The next run then relies on a peer's older claim until that peer sends a status.
    await this.#modules.pruneWait.save(true).catch(() => undefined)
    await this.#saveLogs(true).catch(() => undefined)
  }

  async #saveLogs(isUrgent: boolean): Promise<void> {
    const { host, logs } = this.#modules
    if (logs !== undefined && !host.disk.isShort) await logs.save(isUrgent)
  }

  /**
   * Prunes old blocks, except those needed for `retainBlocks`, the deduplication window or a served snapshot. Blocks
   * that a full replica or a service needs are kept too, but only for as long as `PruneWait` allows. Nothing is pruned while there
   * is no snapshot, because a new replica would have no way to catch up.
   */
  async #prune(): Promise<void> {
    const { counters, ledger, logs, pruneWait, snapshots } = this.#modules
    if (logs !== undefined) await this.#saveLogs(false)
    const sealed = ledger.tip()
    const { height } = sealed.header
    const served = snapshots.firstHeight()
    if (this.#retainBlocks === undefined || served === undefined) return
    const wanted = Math.min(
      height - this.#retainBlocks + 1,
      snapshotFirstHeight(this.#modules.context, ledger, sealed),
      served,
    )
    const lowest = nextHeight(ledger.held(), 1)
    const share = Math.floor((wanted - lowest) * PRUNE_STEP_SHARE)
    const step = Math.min(Math.max(share, PRUNE_STEP_BLOCKS_MIN), PRUNE_STEP_BLOCKS_MAX)
    const below = pruneWait.limit(wanted, Math.min(wanted, lowest + step))
    await pruneWait.save()
    // Clear the floor left by manual pruning. `retainBlocks` replaces it, so removing that setting later backfills all
    // blocks.
    if (ledger.floor() > 1) await ledger.setFloor(1)
    const count = countHeights(intersection(ledger.held(), heightsFrom(1, below - 1)))
    if (count === 0) return
    if (logs !== undefined) await logs.save(true)
    await ledger.prune(below)
    counters.add('blocks-pruned', count)
  }
}
