import type { Height, OperatedReplica } from '../../protocol/types/index.ts'

/** The status of a replica that is an observer. */
export interface ObserverStatus {
  /**
   * How far the observer's ledger lags, in ms, or 0 if it has every block that at least f + 1 voters report. Absent
   * while too few voters have sent it a recent status.
   */
  readonly lagMs?: number
  /**
   * The height from which the observer has executed every block itself. Absent if the ledger was written by an older
   * release that did not record this height.
   */
  readonly executedFrom?: Height
  /** Why the observer can reach none of the voters to which it forwards transactions. Absent if it can reach one. */
  readonly forwardingProblem?: string
  /** The addresses in `observer.forwardTo`. */
  readonly forwardTo?: readonly ForwardingTarget[]
}

/** A voter's address to which an observer forwards transactions. */
export interface ForwardingTarget {
  /** Address of the voter's API. */
  readonly url: string
  /** Why the observer cannot reach a voter at this address. Absent if it can. */
  readonly problem?: string
}

/** An observer, as another replica sees it. */
export interface ObserverSummary extends OperatedReplica {
  /** Whether this replica is connected to it. */
  readonly connected: boolean
  /** The final height that the observer's last status claims. Absent if there is no recent status. */
  readonly finalized?: Height
}
