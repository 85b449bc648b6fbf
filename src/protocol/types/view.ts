/**
 * A SHA-256 hash as 64 lower-case hexadecimal characters. Unlike a byte array, it can be compared with `===`, used as a
 * map key and read in logs. Byte arrays would save less than 3 % of the main thread's time, and comparing them with
 * `===` would be a silent bug.
 */
export type Digest = string & { readonly __digest?: never }

/** A replica's id, assigned when it is admitted and never reused. */
export type ReplicaId = number

/** The sequence number of a network configuration, starting at 0. */
export type ViewId = number

/** A position in the ledger, decided by one consensus instance. The genesis has height 0. */
export type Height = number

/** The sequence number of a leader's term within a view, starting at 1. */
export type Regency = number

/** Milliseconds since the Unix epoch (UTC). */
export type TimeMs = number

/** A replica as a member of a view. */
export interface ReplicaInfo {
  readonly id: ReplicaId
  /** Id of the organization that runs the replica. */
  readonly organization: string
  /** Ed25519 public key that verifies the replica's votes, 64 hex characters. */
  readonly consensusKey: string
  /** libp2p peer id of its transport key. */
  readonly peerId: string
  /** Multiaddrs that peers dial. */
  readonly addresses: readonly string[]
}

/** The ordered list of replicas, one per organization, that order transactions together. */
export interface View {
  readonly id: ViewId
  readonly replicas: readonly ReplicaInfo[]
}

/** Limits on a proposal, enforced by the voters (rule N1). */
export type ProposalBounds = {
  /** Maximum number of transactions. */
  readonly transactionsMax: number
  /** Maximum encoded size of its batches, in bytes. */
  readonly bytesMax: number
  /** Maximum total cost of its transactions, in cost units. */
  readonly costMax: number
}

/** A view and the first height that it orders. The previous view ends at the height below. */
export interface ScheduledView {
  readonly view: View
  readonly from: Height
  /** The limits on every proposal in this view. */
  readonly bounds: ProposalBounds
}
