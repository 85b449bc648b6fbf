import type { Height } from '../../protocol/types/index.ts'

/** A replicated service on this replica. Anyone may read it, so the text of a program's errors is only in the log. */
export interface ServiceStatus {
  /** The name of its log. */
  readonly log: string
  /** A service is `stopped` after `stop`, and after a restart until `replicate` is called. */
  readonly state: 'running' | 'waiting' | 'halted' | 'stopped'
  /** Why it waits or has halted. */
  readonly reason?: string
  /** The code of the error with which it has halted. */
  readonly code?: string
  /** The height up to which it has applied the log. */
  readonly applied: Height
  /** Number of final blocks from the first one that it may still have to apply. */
  readonly lag: number
  /** Present if it saves checkpoints. */
  readonly checkpoint?: {
    /** Height of the newest checkpoint that it has saved or loaded since it started, or 0. */
    readonly saved: Height
    /** How long `apply` waited for the last `save`, or has waited for the running one, in ms. */
    readonly pauseMs: number
    /** Whether it failed to save or attest its newest checkpoint. */
    readonly missed: boolean
  }
}

/** The checkpoints of a log whose version in force has `checkpointEvery`. */
export interface LogCheckpoints {
  /** The name of the log. */
  readonly log: string
  /** Number of blocks between checkpoints. */
  readonly every: number
  /** Height of the newest stable checkpoint, or 0. */
  readonly stable: Height
  /** Whether a later checkpoint is overdue. An idle network skips its checkpoints, and is not stalled. */
  readonly stalled: boolean
}

/** The part of a node's status that describes logs. */
export interface LogsStatus {
  /** The replicated services on this replica. Absent if it has none. */
  readonly services?: readonly ServiceStatus[]
  /** The logs with checkpoints. Absent if there are none. */
  readonly checkpoints?: readonly LogCheckpoints[]
}
