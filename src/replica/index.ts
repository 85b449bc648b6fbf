export { DIVERGENCE_FILE, type DivergenceStore } from './audit/divergence-file.js'
export { contextOf, type ReplicaContext, type ReplicaModules } from './context.js'
export type { ReplicaEvent } from './events.js'
export { HEADER_FIELDS, withoutStateKey } from './execution/block-difference.js'
export { type FinalBlock, loadFinalBlock } from './execution/final-block.js'
export { FirstStage } from './execution/first-stage.js'
export { expulsionOf } from './expulsion.js'
export type { HistoryStatus } from './history/history-status.js'
export { importBlocks } from './history/import-blocks.js'
export { DayCount } from './intake/day-count.js'
export type { CallSlot, OrderedCall } from './intake/ordered-calls.js'
export { SAVED_MS_MAX, WASTE_MS_PER_SECOND } from './intake/peer-time.js'
export type {
  Forwarder,
  OnOutcome,
  Outcome,
  Refusal,
  ReplicaInterface,
  ReplicaStatus,
  Submitter,
} from './interface.js'
export { FREE_BYTES_MIN, ROOM_CHECK_MS } from './maintenance/disk-watch.js'
export { CLOCK_STEP_MS_MAX, GuardedClock } from './maintenance/guarded-clock.js'
export { tipRecord } from './maintenance/tip-record.js'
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
export { highestAccept, reachedHeight } from './ordering/rolled-back.js'
export { leftBehindError, type ViewInForce, ViewSchedule } from './ordering/view-schedule.js'
export { type RecoveredViewRecord, recoveryChanges } from './recovery/recovery-changes.js'
export { Replica } from './replica.js'
export type { ForwardingTarget } from './status/observer-status.js'
export { STATUS_MS_MAX } from './status/peer-statuses.js'
export { adoptReplies, snapshotReplies } from './transfer/carried-snapshot.js'
export { snapshotFirstHeight } from './transfer/snapshot-window.js'
export { PRUNE_WAIT_MS } from './transfer/timing.js'
export { viewLinks } from './transfer/view-links.js'
