export { expulsionOf } from './common/expulsion.ts'
export { tipRecord } from './common/tip-record.ts'
export { viewLinks } from './common/view-links.ts'
export { leftBehindError, type ViewInForce, ViewSchedule } from './common/view-schedule.ts'
export { contextOf, type ReplicaContext, type ReplicaModules } from './context.ts'
export type { ReplicaEvent } from './events.ts'
export { DIVERGENCE_FILE, type DivergenceStore } from './execution/audit/divergence-file.ts'
export { HEADER_FIELDS, withoutStateKey } from './execution/block-difference.ts'
export { type FinalBlock, loadFinalBlock } from './execution/final-block.ts'
export { FirstStage } from './execution/first-stage.ts'
export { type RecoveredViewRecord, recoveryChanges } from './execution/recovery-changes.ts'
export { FREE_BYTES_MIN } from './host/disk-watch.ts'
export { GuardedClock } from './host/guarded-clock.ts'
export { CLOCK_STEP_MS_MAX, ROOM_CHECK_MS } from './host/timing.ts'
export { DayCount } from './intake/day-count.ts'
export type { CallSlot, OrderedCall } from './intake/ordered-calls.ts'
export { replicaCall } from './intake/replica-call.ts'
export { beyondTokenLimits } from './intake/token-limits.ts'
export type {
  Forwarder,
  OnOutcome,
  Outcome,
  Refusal,
  ReplicaInterface,
  ReplicaStatus,
  Submitter,
} from './interface.ts'
export {
  DEFAULT_LANE,
  DEFAULT_PROPOSALS,
  type FrameClass,
  type LaneOptions,
  type PeerBudgetOptions,
  type ReplicaOptions,
  SNAPSHOT_EVERY_BLOCKS,
  type SnapshotOptions,
} from './options.ts'
export type { ForwardingTarget } from './ordering/observer-status.ts'
export { highestAccept, reachedHeight } from './ordering/rolled-back.ts'
export { SAVED_MS_MAX, WASTE_MS_PER_SECOND } from './peering/peer-time.ts'
export { STATUS_MS_MAX } from './peering/timing.ts'
export { Replica } from './replica.ts'
export type { CheckpointSource, ServedCheckpoint } from './sync/checkpoints/ports.ts'
export type { HistoryStatus } from './sync/history/history-status.ts'
export { importBlocks } from './sync/history/import-blocks.ts'
export type { LogHold, LogHolds } from './sync/history/log-holds.ts'
export { PRUNE_WAIT_MS } from './sync/timing.ts'
export { adoptReplies, snapshotReplies } from './sync/transfer/carried-snapshot.ts'
export { snapshotFirstHeight } from './sync/transfer/snapshot-window.ts'
