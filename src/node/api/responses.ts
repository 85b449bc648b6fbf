import type { BuildIdentity } from '../../platform/build-identity.ts'
import type { EventDocument } from '../../protocol/codec/proven-receipt.ts'
import type { CertificateDocument, FinalityDocument, ViewLinkDocument } from '../../protocol/codec/view-links.ts'
import type { BlockHeader, Digest, Evidence, Height, Receipt, TimeMs, ViewId } from '../../protocol/types/index.ts'
import type * as status from '../../replica/common/status-types.ts'
import type { ReplicaStatus } from '../../replica/interface.ts'

// The JSON responses of the HTTP API. `npm run codegen` turns every export, with its doc comments, into a schema of the
// OpenAPI document. A `number` is an integer there, unless it is declared as `Fractional`.
import type { LogsStatus } from './service-status.ts'

export type { Description } from '../../contracts/engine/interface.ts'
export type { BlockPage } from '../../protocol/codec/block-page.ts'
export type { ChainPage } from '../../protocol/codec/chain-page.ts'
export type { ProvenBlockDocument } from '../../protocol/codec/proven-block.ts'
export type { ReceiptDocument } from '../../protocol/codec/proven-receipt.ts'
export type { Genesis } from '../../protocol/types/index.ts'

/** A node's status, as returned by `GET /v1/status` and `node.replica.status()`. */
export interface NodeStatus
  extends ReplicaStatus,
    LogsStatus,
    status.Releases,
    Omit<status.NetworkView, 'needed' | 'silent'> {
  /** Name of the network. */
  readonly network: string
  /** Hash of the network's initial contract set. */
  readonly contracts: Digest
  /** The other members of the view. */
  readonly peers: readonly status.PeerSummary[]
  /** Size of a quorum. */
  readonly votesNeeded: number
  /** Members that are absent or abstaining. */
  readonly silentMembers: readonly status.AbstainingMember[]
  /** Number of final blocks that f + 1 peers report and this replica lacks. */
  readonly behind: number
  /** Who may read over HTTP: everyone, or only members and token holders. */
  readonly reads: 'open' | 'members'
  /** A warning that the last reload of the config failed. The replica stays healthy and ready. */
  readonly configProblem?: string
  /** The service that runs measuring programs. */
  readonly attestation: {
    /** Whether this replica runs measuring programs and signs their results. */
    readonly enabled: boolean
    /** Number of queued requests. */
    readonly waiting: number
    /** Time limit for one run of a program, in ms. */
    readonly timeMsMax?: number
  }
  readonly added?: status.AddedBytes
  /** Daily budget usage. Absent if the network has no budget. */
  readonly budget?: status.BudgetStatus
  /**
   * The open proposals on which this replica's organization may vote and has not, soonest expiry first.
   */
  readonly awaitingVote: readonly status.AwaitedVote[]
  /** The build that the replica was started from. Absent if another program has bundled etalon. */
  readonly build?: BuildIdentity
}

/** Whether the replica can serve clients, and if not, why. */
export interface Health
  extends Pick<NodeStatus, 'health' | 'problem' | 'sandboxProblem' | 'stale' | 'staleCode' | 'queued' | 'observer'>,
    Pick<NodeStatus, 'votesNeeded' | 'behind' | 'configProblem'>,
    Omit<status.NetworkView, 'needed'> {
  /** The replica runs, keeps up, sees a quorum, and has no `problem` or `advice`. */
  readonly healthy: boolean
  /** Number of connected peers, apart from observers. */
  readonly connected: number
  /** Number of peers that this replica needs for a quorum. */
  readonly needed: number
}

/** The result of the liveness probe. */
export interface Liveness {
  /** False once the replica has halted. */
  readonly live: boolean
  /** Why it halted. */
  readonly reason?: string | undefined
}

/** The result of the readiness probe. */
export interface Readiness {
  /** Whether clients should be sent to this replica. */
  readonly ready: boolean
  /** Why it is not ready. */
  readonly reason?: string
}

/** The state snapshots that a replica holds for others. */
export interface Snapshots extends Pick<NodeStatus, 'replica' | 'organization'> {
  /** Newest first. */
  readonly snapshots: readonly status.SnapshotSummary[]
}

interface ObserverMark {
  /** The response comes from an observer, so it must not be counted as a voter's. */
  readonly observer?: true
}

interface AtHeight {
  /** Height of the state that was read. */
  readonly height: Height
}

/** A problem document (RFC 9457) with a stable code and a remedy. docs/reference/errors.md lists all codes. */
export interface Problem extends ObserverMark {
  /** The code as a URN. */
  readonly type: string
  /** Summary that is the same for every problem with this code. */
  readonly title: string
  /** HTTP status. */
  readonly status: number
  /** Stable code, such as `replica/busy`. */
  readonly code: string
  /** What failed, and with which values. */
  readonly detail: string
  /** What the caller can do. */
  readonly remedy: string
  /** How long to wait before retrying, in ms. */
  readonly retryAfterMs?: number
  /** Id of the submitted transaction, for looking up its receipt. */
  readonly transaction?: Digest
}

/** The outcomes of several transactions. */
export interface BatchResults {
  /** In the order of the request. Each has a receipt or a problem. */
  readonly results: readonly {
    /** The text of the receipt file. */
    readonly receipt?: string
    readonly problem?: Problem
  }[]
}

/** A call that is not final yet. */
export interface AcceptedCall extends Pick<Receipt, 'transaction'> {
  /** Deadline for executing the call, in ms since 1970. */
  readonly validUntil: TimeMs
}

/** A final transaction with its arguments. */
export interface TransactionContent {
  /** The encoded transaction, in base64. */
  readonly transaction: string
  /** The caller's name within its organization, without a proof. Absent if no member is known for the signing key. */
  readonly member?: string
  /** The contract's version at the call's height, without a proof. Absent if the network had no such contract. */
  readonly version?: string
}

/** A replica's signed result of a measuring program. */
export interface AttestationAnswer extends Pick<NodeStatus, 'replica'> {
  /** The view whose consensus key made the signature. */
  readonly view: ViewId
  /** Hash of the program. */
  readonly codeHash: Digest
  /** Hash of the parameters that it ran with. */
  readonly parametersHash: Digest
  /** The program's output. */
  readonly result: object
  /** Signature of the attestation, in base64. */
  readonly signature: string
}

/** The value of a state key, or its absence, with a proof. */
export interface ProvenValue extends AtHeight, Omit<FinalityDocument, 'certificate'>, Pick<NodeStatus, 'replica'> {
  /** The requested key. */
  readonly key: string
  /** The value in base64, or null if the key is absent. */
  readonly value: string | null
  /** The key's path in the state tree. */
  readonly proof: {
    /** Hashes of the sibling subtrees; null for an empty one. */
    readonly siblings: readonly (Digest | null)[]
    /** For an absent key: the other key's leaf at which the path ends, if any. */
    readonly other?: { readonly keyHash: Digest; readonly valueHash: Digest }
  }
  /** The encoded header with the state root, in base64. */
  readonly header: string
  /** Proof that the header is final. Null at height 0, whose header follows from the genesis file. */
  readonly certificate: CertificateDocument | null
}

/** A page of state entries, without proofs. */
export interface Entries<Value = unknown> extends AtHeight, ObserverMark {
  /** In ascending order of keys. */
  readonly entries: readonly {
    /** The key, including the contract name. */
    readonly key: string
    /** The JSON that the contract stored. */
    readonly value: Value
  }[]
}

/** The result of a query, without a proof. */
export interface QueryResult<Value = unknown> extends AtHeight, ObserverMark {
  /** The JSON that the query returned. */
  readonly value: Value
}

/** A service's reply to a command or a query, without a proof. */
export interface CommandReply extends ObserverMark {
  /** A height that the service has applied. For a command, it is the one that the request named. */
  readonly height: Height
  /** The replica's X25519 public key for this response, in hexadecimal. */
  readonly ephemeral: string
  /** The encrypted reply and its authentication tag, in base64. */
  readonly ciphertext: string
}

/** A final block, without the content of its receipts. */
export interface BlockSummary extends BlockHeader, ObserverMark {
  /** Hash of the header. */
  readonly hash: Digest
  readonly proof: FinalityDocument & Pick<ProvenValue, 'header'>
  /** The outcome of each transaction, in the order of execution. */
  readonly receipts: readonly Partial<Pick<Receipt, 'transaction' | 'status' | 'code'>>[]
}

/** The data of a `block` event. */
export interface BlockEvent
  extends Pick<BlockSummary, 'height' | 'timeMs' | 'hash'>,
    Omit<CertificateDocument, 'signatures'> {
  /** Replicas whose signatures the certificate contains. */
  readonly signers: readonly number[]
  /** The transactions that match the filter, each with its matching events. */
  readonly transactions: readonly (Pick<Receipt, 'status' | 'code'> & {
    /** Id of the transaction. */
    readonly id: Digest
    readonly events: readonly EventDocument[]
  })[]
}

/** A page of view links, with unverified address hints for a replica that is looking for the voters. */
export interface ViewLinks extends ObserverMark {
  /** The current view. */
  readonly view: ViewId
  /** In ascending order of views. */
  readonly links: readonly ViewLinkDocument[]
  /** Multiaddrs at which this replica expects the voters. */
  readonly addresses?: readonly string[]
  /** TCP ports on which this replica listens for peers. */
  readonly peerPorts?: readonly number[]
}

/** Proofs of misbehaviour. */
export interface EvidenceList {
  /** Newest last. */
  readonly evidence: readonly (Omit<Evidence, 'messages'> & {
    /** The signed envelopes, in base64. */
    readonly messages: readonly string[]
  })[]
}
