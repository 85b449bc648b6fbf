import { unlessDamaged } from '../../base/damage.js'
import { encodeLogRecord } from '../../protocol/codec/wal.js'
import type { ReplicaParts } from '../wiring.js'
import type { RestoredLog } from './restored-log.js'

/** Starts the core of a replica with what its log held. No message leaves before the log is durable. */
export async function startCore(parts: ReplicaParts, log: RestoredLog): Promise<void> {
  const { context, cores, disk, ingress, keys, report, roles, runner, store, wal } = parts
  const { self, views } = context
  const records = cores.newLogRecords()
  if (records !== undefined) await wal.rewrite(records.map(encodeLogRecord))
  await wal.sync()
  await disk.check()
  cores.markKeyUsed()
  keys.retain(views.keysOf(self))
  roles.update()
  runner.run(cores.start())
  // An ACCEPT of this replica promises that others can fetch the batches.
  for (const batch of log.batches) report({ kind: 'batch-verified', batch: ingress.ownBatch(batch) })
  store.logHolds(new Set(log.batches.map(({ digest }) => digest)))
  repack(parts, log)
}

/** Repacks client transactions whose batches belong to a view that has ended. */
function repack({ cores, lane, ledger }: ReplicaParts, { transactions }: RestoredLog): void {
  if (cores.signer === undefined) return
  // Execution skips a duplicate that damage hides here.
  for (const transaction of transactions)
    if (unlessDamaged(() => ledger.locate(transaction.id)) === undefined) lane.add(transaction)
}
