import type { FetchReply } from '../../protocol/codec/frame.ts'
import type { Digest, ReplicaId } from '../../protocol/types/index.ts'
import { attemptAll } from '../common/subsystem.ts'
import { type ReplicaOptions, SNAPSHOT_EVERY_BLOCKS } from '../options.ts'
import { CheckpointDownload } from './checkpoints/checkpoint-download.ts'
import { CheckpointServer } from './checkpoints/checkpoint-server.ts'
import type { Dependencies } from './dependencies.ts'
import { Fetcher } from './fetcher.ts'
import { Backfill } from './history/backfill.ts'
import { BlockRepair } from './history/block-repair.ts'
import { HistoryWatch } from './history/history-watch.ts'
import { PruneWait } from './history/prune-wait.ts'
import { Pruning } from './history/pruning.ts'
import { Scrub } from './history/scrub.ts'
import { takeReply } from './peer-replies.ts'
import { PeerRequests } from './peer-requests.ts'
import { type AdoptSnapshot, adoptSnapshot } from './transfer/adopt-snapshot.ts'
import { BlockAdopter } from './transfer/block-adopter.ts'
import { BlockDownload } from './transfer/block-download.ts'
import { PeerSpeeds } from './transfer/peer-speeds.ts'
import { ReplyPacer } from './transfer/reply-pacer.ts'
import { SnapshotLeases } from './transfer/snapshot-leases.ts'
import { SnapshotServer } from './transfer/snapshot-server.ts'
import { SnapshotTransfer } from './transfer/snapshot-transfer.ts'

export type { WantedChunks } from './checkpoints/ports.ts'
export { isProbe } from './transfer/reply-pacer.ts'

/** Keeps the ledger complete: downloads what it lacks, serves what peers lack, and prunes and scrubs the history. */
export interface Sync {
  readonly requests: Pick<PeerRequests, 'checkpoint' | 'fetch' | 'snapshot'>
  readonly fetcher: Pick<Fetcher, 'onReply'>
  readonly pacer: Pick<ReplyPacer, 'onPong'>
  readonly transfer: Pick<SnapshotTransfer, 'height'>
  readonly snapshots: Pick<SnapshotServer, 'describe' | 'isDue' | 'newest' | 'start' | 'stop' | 'written'>
  readonly checkpoints: Pick<CheckpointDownload, 'fetch'>
  readonly backfill: Pick<Backfill, 'above'>
  readonly history: Pick<HistoryWatch, 'claim' | 'mayBackfill' | 'status'>
  readonly scrub: Pick<Scrub, 'status'>
  /** @returns the header hash of the reply's newest block, if that is above the final height */
  onReply(frame: { readonly from: ReplicaId; readonly bytes: number }, reply: FetchReply): Digest | undefined
  /** Downloads the blocks above the final height, preferably from these peers. */
  catchUp(from: readonly ReplicaId[]): void
  tick(): void
  /** Ends all downloads, so that no snapshot is adopted while the replica stops. */
  cancel(): void
  /** Waits for the work in progress. Call it once the transport has stopped. */
  stop(): Promise<void>
}

export function createSync(dependencies: Dependencies, options: ReplicaOptions): Sync {
  const { context, report } = dependencies
  const { snapshots: { everyBlocks = SNAPSHOT_EVERY_BLOCKS, ...maintenance } = {}, answerBytesMax } = options
  const isFull = maintenance.retainBlocks === undefined
  const leases = new SnapshotLeases(dependencies)
  const snapshots = new SnapshotServer(context, { ...dependencies, leases }, { everyBlocks }, answerBytesMax)
  const pruneWait = new PruneWait(dependencies, maintenance.pruneWaitMs)
  const scrub = new Scrub(dependencies, maintenance)
  const speeds = new PeerSpeeds(dependencies)
  const fetcher = new Fetcher({ ...dependencies, speeds })
  const modules = { ...dependencies, leases, snapshots, pruneWait, scrub, speeds, fetcher }
  const adopt: AdoptSnapshot = (manifest, first) => adoptSnapshot(modules, manifest, first)
  const transfer = new SnapshotTransfer({ ...modules, adopt }, !isFull)
  const download = new BlockDownload({ ...modules, transfer, adopter: new BlockAdopter(modules) })
  const backfill = new Backfill(modules, isFull)
  const checkpoints = new CheckpointDownload(modules)
  const checkpointServer = new CheckpointServer(dependencies)
  const repair = new BlockRepair(modules)
  const pruning = new Pruning(modules, maintenance)
  const history = new HistoryWatch({ ...modules, backfill, isFull })
  const probe = (peer: ReplicaId, ping: number): void => report({ kind: 'probe-wanted', peer, ping })
  const pacer = new ReplyPacer({ ...modules, statuses: { probe } }, options.probeSecret)
  return {
    requests: new PeerRequests({ ...modules, pacer, checkpointServer }, answerBytesMax),
    fetcher,
    pacer,
    transfer,
    snapshots,
    checkpoints,
    backfill,
    history,
    scrub,
    onReply: (frame, reply) => takeReply(context, modules, frame, reply),
    catchUp: (from) => download.request(from),
    tick() {
      pacer.tick()
      checkpoints.tick()
      if (!dependencies.host.health.isRunning) return
      fetcher.tick()
      download.tick()
      if (dependencies.ordering.observing.maySkipBlocks) transfer.tick()
      snapshots.dropSuperseded()
      pruning.tick(dependencies.execution.chain.length > 0)
      scrub.tick()
      repair.tick()
      backfill.tick()
      checkpointServer.tick()
      history.check()
    },
    cancel: () => fetcher.stop(),
    stop: () => attemptAll([() => pacer.stop(), () => fetcher.idle(), () => scrub.stop(), () => pruning.stop()]),
  }
}
