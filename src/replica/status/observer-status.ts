import type { Height, OperatedReplica } from '../../protocol/types/index.js'

/** The status of a replica that is an observer. */
export interface ObserverStatus {
  /**
   * How far its ledger lags, in ms, or 0 if it has every block that the voters report. Absent while too few voters have
   * sent it a status.
   */
  readonly lagMs?: number
  /** The height from which it has executed every block itself. Absent if an older release did not record that. */
  readonly executedFrom?: Height
  /** Present while it can reach none of the voters to which it forwards transactions. */
  readonly forwardingProblem?: string
  /** The addresses in `observer.forwardTo`. */
  readonly forwardTo?: readonly ForwardingTarget[]
}

/** A voter's address to which an observer forwards transactions. */
export interface ForwardingTarget {
  /** Address of the voter's API. */
  readonly url: string
  /** Present while the observer cannot reach a voter there. */
  readonly problem?: string
}

/** An observer, as another replica sees it. */
export interface ObserverSummary extends OperatedReplica {
  /** Whether this replica is connected to it. */
  readonly connected: boolean
  /** The height that its last status claims. Absent without a recent one. */
  readonly finalized?: Height
}
