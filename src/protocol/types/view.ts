/** SHA-256 as 64 lower-case hexadecimal characters: comparable with `===`, usable as a key, readable in logs. */
export type Digest = string & { readonly __digest?: never }

/** Number of a replica, assigned when it is admitted and never reused. */
export type ReplicaId = number

/** Counts the configurations of the network, from 0. */
export type ViewId = number

/** Position in the ledger. One consensus instance decides each. The genesis has height 0. */
export type Height = number

/** Counts leaders within a view, from 1. */
export type Regency = number

/** Milliseconds since 1970, UTC. */
export type TimeMs = number

/** A replica as a member of a view. */
export interface ReplicaInfo {
  readonly id: ReplicaId
  /** Id of the organization that runs the replica. */
  readonly organization: string
  /** Ed25519 public key that verifies its votes, 64 hex characters. */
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

/** Bounds of a proposal, which voters enforce (rule N1). */
export type ProposalBounds = {
  /** Number of its transactions. */
  readonly transactionsMax: number
  /** Encoded bytes of its batches. */
  readonly bytesMax: number
  /** Cost units of its transactions. */
  readonly costMax: number
}

/** A view and the first height that it orders. The previous view ends at the height below. */
export interface ScheduledView {
  readonly view: View
  readonly from: Height
  /** Of every proposal in the view. */
  readonly bounds: ProposalBounds
}
