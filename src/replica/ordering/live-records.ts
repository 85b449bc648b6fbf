import type { ReplicaCore } from '../../consensus/index.ts'
import { encodeLogRecord } from '../../protocol/codec/wal.ts'
import type { BatchStore } from '../execution/index.ts'

/** Returns the records that a compacted log starts with (rule D5): the batches of accepted heights, then the votes. */
export function liveRecords(
  core: Pick<ReplicaCore, 'liveBatches' | 'durableRecords'>,
  store: BatchStore,
): readonly Uint8Array[] {
  const live = core.liveBatches()
  const batches = [...live].flatMap((digest) => store.get(digest) ?? [])
  store.logHolds(live)
  return [
    ...batches.map(({ bytes }) => encodeLogRecord({ kind: 'batch', bytes })),
    ...core.durableRecords().map(encodeLogRecord),
  ]
}
