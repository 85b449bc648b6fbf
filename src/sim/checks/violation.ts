import type { Address } from '../network.ts'
import type { SimMs } from '../scheduler.ts'

/**
 * The kinds of violation. `stuck`, `unserved` and `needless-change` are failures to make progress. All others are
 * safety violations or bugs.
 */
export type ViolationKind =
  /** Two correct replicas have different blocks at one height. */
  | 'agreement'
  /** A block is inconsistent with its parent, its body or its certificates. */
  | 'chain'
  /** A transaction was executed twice. */
  | 'executed-twice'
  /** A client has a final receipt that a correct replica lacks. */
  | 'acknowledged-lost'
  /**
   * A replica that does not prune no longer has a block that it had written, or a block is damaged on a healthy disk.
   */
  | 'history-lost'
  /** The SDK gave the calling program a wrong result, or failed without a valid reason. */
  | 'client'
  /** One caller's calls on one replica were executed in a different order from the one in which they were made. */
  | 'reordered'
  /** A fresh read missed a block that was decided before it began. */
  | 'stale-read'
  /** A query to deployed code returned a wrong answer. */
  | 'code'
  /** A block is dated far in the future. */
  | 'misdated'
  /** A correct voter does not vote in the next view. */
  | 'voter-lost'
  /** A replica reports that it has no quorum, although it has one. */
  | 'false-alarm'
  /** Progress did not resume after all faults had been healed. */
  | 'stuck'
  /** In a stable network, a transaction that a correct replica accepted did not become final in time. */
  | 'unserved'
  /** A leader was replaced without a fault. */
  | 'needless-change'
  /** A resource grew beyond its bound or was not released, or execution blocked the event loop for too long. */
  | 'bound'
  /** A replica reported misbehaviour, lost blocks or lost votes, or punished a peer, and no fault explains that. */
  | 'accused'
  /** A correct replica contradicted its earlier messages. */
  | 'broken-promise'
  /** A correct replica took a step that the specification in spec/ forbids. */
  | 'nonconforming'
  /** Production code failed: an assertion, an unhandled rejection, or a halt without a valid reason. */
  | 'crash'

export interface Violation {
  readonly kind: ViolationKind
  readonly at: SimMs
  readonly replica: Address
  readonly detail: string
}
