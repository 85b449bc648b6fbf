export { expulsionOf } from './common/expulsion.js'
export { tipRecord } from './common/tip-record.js'
export { viewLinks } from './common/view-links.js'
export { leftBehindError, type ViewInForce, ViewSchedule } from './common/view-schedule.js'
export { contextOf, type ReplicaContext, type ReplicaModules } from './context.js'
export type { ReplicaEvent } from './events.js'
export { DIVERGENCE_FILE, type DivergenceStore } from './execution/audit/divergence-file.js'
export { HEADER_FIELDS, withoutStateKey } from './execution/block-difference.js'
export { type FinalBlock, loadFinalBlock } from './execution/final-block.js'
export { FirstStage } from './execution/first-stage.js'
export { type RecoveredViewRecord, recoveryChanges } from './execution/recovery-changes.js'
export { FREE_BYTES_MIN } from './host/disk-watch.js'
export { GuardedClock } from './host/guarded-clock.js'
export { CLOCK_STEP_MS_MAX, ROOM_CHECK_MS } from './host/timing.js'
export { DayCount } from './intake/day-count.js'
export type { CallSlot, OrderedCall } from './intake/ordered-calls.js'
export { replicaCall } from './intake/replica-call.js'
export type {
  Forwarder,
  OnOutcome,
  Outcome,
  Refusal,
  ReplicaInterface,
  ReplicaStatus,
  Submitter,
} from './interface.js'
export {
  DEFAULT_LANE,
  DEFAULT_PROPOSALS,
  type FrameClass,
  type LaneOptions,
  type PeerBudgetOptions,
  type ReplicaOptions,
  SNAPSHOT_EVERY_BLOCKS,
  type SnapshotOptions,
} from './options.js'
export type { ForwardingTarget } from './ordering/observer-status.js'
export { highestAccept, reachedHeight } from './ordering/rolled-back.js'
export { SAVED_MS_MAX, WASTE_MS_PER_SECOND } from './peering/peer-time.js'
export { STATUS_MS_MAX } from './peering/timing.js'
export { Replica } from './replica.js'
export type { CheckpointSource, ServedCheckpoint } from './sync/checkpoints/ports.js'
export type { HistoryStatus } from './sync/history/history-status.js'
export { importBlocks } from './sync/history/import-blocks.js'
export type { LogHold, LogHolds } from './sync/history/log-holds.js'
export { PRUNE_WAIT_MS } from './sync/timing.js'
export { adoptReplies, snapshotReplies } from './sync/transfer/carried-snapshot.js'
export { snapshotFirstHeight } from './sync/transfer/snapshot-window.js'
