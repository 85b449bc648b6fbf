import type { WalRecord } from '../../consensus/index.ts'
import { encodeLogRecord } from '../../protocol/codec/wal.ts'
import type { CoreChange } from './current-core.ts'
import { eraseOldKeys } from './erase-keys.ts'
import type { OrderingParts } from './parts.ts'

/**
 * Enters the next view once the current one's last block is written. Any speculative blocks are discarded (rule V2).
 */
export async function enterNextView(parts: OrderingParts): Promise<void> {
  await parts.execution.chain.leaveView()
  await parts.runner.reset()
  await resume(parts)
}

/** Stops the core and execution, until `startOver`. */
export async function pause({ cores, execution, runner }: OrderingParts, reason: CoreChange): Promise<void> {
  cores.beginChange(reason)
  await runner.reset()
  await execution.chain.stop()
}

/** Restarts execution and the core from the ledger, after a snapshot or a recovery has changed it. */
export async function startOver(parts: OrderingParts): Promise<void> {
  parts.execution.chain.restart()
  await resume(parts)
}

/** Continues from the ledger with a new core, in the view that orders the next height. */
async function resume(parts: OrderingParts): Promise<void> {
  const { context, cores, envelopes, execution, host, logger, peering, report, roles, runner } = parts
  const { views } = context
  await cores.renew((records) => beginLog(parts, records))
  if (!host.health.isRunning) return
  roles.update()
  const { view, from } = views.current
  logger.info({ view: view.id, from, votes: cores.signer !== undefined }, 'resumed from the ledger')
  runner.run(cores.start())
  for (const batch of execution.store.all()) report({ kind: 'batch-verified', batch: peering.ingress.ownBatch(batch) })
  envelopes.replayEarly()
  if (views.isOutdated) recallStatuses(parts)
}

/**
 * Replays the statuses of peers in later views to the new core. Otherwise a replica that is catching up would have to
 * wait for a fresh status each time it enters a view.
 */
function recallStatuses({ clock, context, peering, report, roles }: OrderingParts): void {
  for (const [from, { status }] of peering.peers.all) {
    const isAhead = status.view > context.views.current.view.id && peering.peers.isHeard(from, clock.monotonicMs())
    const { finality: _, ...claims } = status
    if (isAhead && !roles.onlyReads(from)) report({ kind: 'input', input: { kind: 'status', from, status: claims } })
  }
}

/**
 * Starts a fresh log for a new view. The previous view's votes and batches are discarded, keys that are no longer in
 * use are erased, and pending client transactions are repacked into new batches (rule V3).
 */
async function beginLog(parts: OrderingParts, records: readonly WalRecord[]): Promise<void> {
  const { execution, host, report, runner, wal } = parts
  await host.watchdog.watch('wal-rewrite', wal.rewrite(records.map(encodeLogRecord)))
  runner.compacted()
  eraseOldKeys(parts)
  execution.store.clear()
  report({ kind: 'view-begun' })
}
