import type { FetchReply } from '../../protocol/codec/frame.js'
import type { Digest, ReplicaId } from '../../protocol/types/index.js'
import { attemptAll } from '../common/subsystem.js'
import { type ReplicaOptions, SNAPSHOT_EVERY_BLOCKS } from '../options.js'
import { CheckpointDownload } from './checkpoints/checkpoint-download.js'
import { CheckpointServer } from './checkpoints/checkpoint-server.js'
import type { Dependencies } from './dependencies.js'
import { Fetcher } from './fetcher.js'
import { Backfill } from './history/backfill.js'
import { BlockRepair } from './history/block-repair.js'
import { HistoryWatch } from './history/history-watch.js'
import { PruneWait } from './history/prune-wait.js'
import { Pruning } from './history/pruning.js'
import { Scrub } from './history/scrub.js'
import { takeReply } from './peer-replies.js'
import { PeerRequests } from './peer-requests.js'
import { type AdoptSnapshot, adoptSnapshot } from './transfer/adopt-snapshot.js'
import { BlockAdopter } from './transfer/block-adopter.js'
import { BlockDownload } from './transfer/block-download.js'
import { PeerSpeeds } from './transfer/peer-speeds.js'
import { ReplyPacer } from './transfer/reply-pacer.js'
import { SnapshotLeases } from './transfer/snapshot-leases.js'
import { SnapshotServer } from './transfer/snapshot-server.js'
import { SnapshotTransfer } from './transfer/snapshot-transfer.js'

export type { WantedChunks } from './checkpoints/ports.js'
export { isProbe } from './transfer/reply-pacer.js'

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
