import { quorumOf } from '../../consensus/index.ts'
import { encodeLogRecord } from '../../protocol/codec/wal.ts'
import { eraseOldKeys } from './erase-keys.ts'
import type { OrderingParts } from './parts.ts'
import type { RestoredLog } from './restored-log.ts'
import { HAND_OVER_MS_MAX, HAND_OVER_POLL_MS } from './timing.ts'

/** Starts the core with the state restored from the log. The log is synced before any message is sent. */
export async function startCore(parts: OrderingParts, log: RestoredLog): Promise<void> {
  const { cores, execution, host, peering, report, roles, runner, wal } = parts
  const records = cores.newLogRecords()
  if (records !== undefined) await wal.rewrite(records.map(encodeLogRecord))
  await wal.sync()
  await host.disk.check()
  cores.markKeyUsed()
  eraseOldKeys(parts)
  roles.update()
  runner.run(cores.start())
  // Restore the logged batches, because this replica's ACCEPTs promised that peers can fetch them.
  for (const batch of log.batches) report({ kind: 'batch-verified', batch: peering.ingress.ownBatch(batch) })
  execution.store.logHolds(new Set(log.batches.map(({ digest }) => digest)))
}

/**
 * Resigns if this replica is the leader, and waits until the next regency is installed, because a fixed pause could be
 * too short for the STOP to arrive over a slow link. Gives up after `HAND_OVER_MS_MAX`, or if too few voters are
 * connected for a quorum.
 */
export async function stepDown({ clock, context, cores, host, runner, transport }: OrderingParts): Promise<void> {
  const { core } = cores
  const { regency } = core.status()
  const effects = core.resign()
  if (effects.length === 0) return
  runner.run(effects)
  const { votes } = quorumOf(context.views.current.view.replicas.length)
  const endMs = clock.monotonicMs() + HAND_OVER_MS_MAX
  const isPending = () =>
    host.health.isRunning &&
    cores.core === core &&
    core.status().regency === regency &&
    transport.connected().filter((id) => context.views.isVoter(id)).length + 1 >= votes
  while (isPending() && clock.monotonicMs() < endMs) {
    await new Promise<void>((resolve) => clock.after(HAND_OVER_POLL_MS, resolve))
  }
}
