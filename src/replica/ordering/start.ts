import { unlessDamaged } from '../../base/damage.js'
import { encodeLogRecord } from '../../protocol/codec/wal.js'
import type { ReplicaParts } from '../wiring.js'
import { eraseOldKeys } from './erase-keys.js'
import type { RestoredLog } from './restored-log.js'

/** Starts the core with the state restored from the log. The log is synced before any message is sent. */
export async function startCore(parts: ReplicaParts, log: RestoredLog): Promise<void> {
  const { cores, disk, ingress, report, roles, runner, store, wal } = parts
  const records = cores.newLogRecords()
  if (records !== undefined) await wal.rewrite(records.map(encodeLogRecord))
  await wal.sync()
  await disk.check()
  cores.markKeyUsed()
  eraseOldKeys(parts)
  roles.update()
  runner.run(cores.start())
  // Restore the logged batches, because this replica's ACCEPTs promised that peers can fetch them.
  for (const batch of log.batches) report({ kind: 'batch-verified', batch: ingress.ownBatch(batch) })
  store.logHolds(new Set(log.batches.map(({ digest }) => digest)))
  repack(parts, log)
}

/** Repacks client transactions whose batches belong to a view that has ended. */
function repack({ cores, lane, ledger }: ReplicaParts, { transactions }: RestoredLog): void {
  if (cores.signer === undefined) return
  // If ledger damage hides an executed transaction here, repacking it is harmless: execution skips duplicates.
  for (const transaction of transactions)
    if (unlessDamaged(() => ledger.locate(transaction.id)) === undefined) lane.add(transaction)
}
