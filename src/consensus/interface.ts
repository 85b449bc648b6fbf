import type {
  Abstention,
  Accept,
  Batch,
  Certificate,
  Digest,
  Evidence,
  FinalityCertificate,
  Height,
  HeldLane,
  Message,
  PeerStatus,
  ProposalBounds,
  Regency,
  ReplicaId,
  Signed,
  Stop,
  StopData,
  TimeMs,
  Value,
  Verified,
  View,
  WalRecord,
} from '../protocol/types/index.ts'

export type { PeerStatus, WalRecord } from '../protocol/types/index.ts'

/**
 * `tick` is periodic. `propose` fires when the leader should stop waiting for more batches, and `fetch` when missing
 * batches should be requested.
 */
export type Timer = 'tick' | 'propose' | 'fetch'

/** Two clocks (rule L7). Timers use the monotonic one. Timestamps use the wall clock, which may jump. */
export interface Now {
  readonly monotonicMs: number
  readonly wallMs: TimeMs
  /** Set while the wall clock has jumped far ahead. `wallMs` then continues the time from before the jump. */
  readonly isWallInDoubt?: boolean
}

/** The parts of a block's execution result that the core needs. */
export interface ExecutedHeight {
  readonly height: Height
  /** Digest of the value. */
  readonly digest: Digest
  readonly header: Digest
  /** New heads of the lanes that the block advanced. */
  readonly heads: readonly HeldLane[]
  /** The view's last height, if this block schedules a view change. */
  readonly lastHeight?: Height
}

/**
 * Why a replica requests a leader change. The request is withdrawn when its cause goes away (rule R2). `join` means
 * that the replica only supports other replicas' requests, whose causes it does not know.
 */
export type RequestCause =
  /** Work is pending, but the leader has not proposed it in time. */
  | 'turn'
  /** A proposed height did not become final in time. */
  | 'finish'
  /** The leader keeps omitting one replica's batches. */
  | 'duty'
  /** The leader was late too often. */
  | 'pace'
  /** The leader has not confirmed a batch, despite resends. */
  | 'hand-over'
  /** The leader contradicted itself. */
  | 'evidence'
  /** The leader proposed an invalid value. */
  | 'refused'
  /** The new leader did not send its SYNC in time. */
  | 'sync'
  /** A replica cannot vote in the current regency, and needs a new one. */
  | 'barred'
  /** The leader is shutting down gracefully. */
  | 'resign'
  | 'join'

/** All inputs of the core. */
export type Input =
  /** `from` is the peer that delivered the message, if any. */
  | { readonly kind: 'message'; readonly message: Verified<Signed<Message>>; readonly from?: ReplicaId }
  /** `from` is the peer that delivered the batch first, if any. */
  | ({ readonly kind: 'batch'; readonly batch: Verified<Batch>; readonly from?: ReplicaId | undefined } & BatchCosts)
  /** A fetched value. Its digest was computed from the received bytes. */
  | { readonly kind: 'value'; readonly value: Value }
  | { readonly kind: 'certificate'; readonly certificate: Verified<Certificate> }
  /** STOPs of a quorum, forwarded by a replica that installed the regency. */
  | { readonly kind: 'installation'; readonly stops: readonly Verified<Signed<Stop>>[] }
  | { readonly kind: 'evidence'; readonly first: Verified<Signed<Message>>; readonly second: Verified<Signed<Message>> }
  /** Reports a peer's status. @param finality the certificate that proves `status.final`, if the peer sent one */
  | {
      readonly kind: 'status'
      readonly from: ReplicaId
      readonly status: PeerStatus
      /**
       * Whether the peer is outside this view, but a member of a later view proven by blocks or view links (rule V5).
       */
      readonly votesLater?: boolean
      readonly finality?: Verified<FinalityCertificate>
    }
  /** A peer's response with the messages that this replica signed earlier in this view (rule T1). */
  | {
      readonly kind: 'told'
      readonly from: ReplicaId
      readonly messages: readonly Verified<Signed<Accept | StopData>>[]
    }
  /** Enough members report that another process uses this replica's key (rule T5). */
  | { readonly kind: 'twin' }
  | { readonly kind: 'timeout'; readonly timer: Timer }
  /**
   * Local measurements: the round-trip time to a quorum (the (Q - 1)-th fastest peer), the time to process a full
   * proposal, and the send window per peer.
   */
  | {
      readonly kind: 'measured'
      readonly roundTripMs: number
      readonly proposalMs: number
      readonly windowBytes?: number
      /** Whether this replica is short of CPU time (rule N1b). */
      readonly isSaturated?: boolean
    }
  /**
   * A contract change takes effect at this height, so an idle network should advance to it with empty blocks (rule V1).
   */
  | { readonly kind: 'awaited'; readonly height: Height }
  /** A peer sent a vote for a height that no longer needs votes. */
  | { readonly kind: 'outdated'; readonly from: ReplicaId; readonly height: Height }
  /** A peer fetches batches from this replica. */
  | { readonly kind: 'fetched'; readonly from: ReplicaId; readonly batches: readonly Digest[] }
  /** A peer has answered a block request, and is ready for another. */
  | { readonly kind: 'sent-blocks' }
  /** A value was executed speculatively. `token` identifies the request. */
  | { readonly kind: 'executed'; readonly token: number; readonly block: ExecutedHeight }
  /**
   * Final blocks fetched from a peer have been executed, up to the certificate's height.
   * @param kept whether the speculative blocks above them are still valid
   */
  | {
      readonly kind: 'adopted'
      readonly blocks: readonly ExecutedHeight[]
      readonly certificate: Verified<FinalityCertificate>
      readonly kept: boolean
    }
  /** The ledger holds all blocks up to the certificate, synced. */
  | { readonly kind: 'written'; readonly certificate: FinalityCertificate }

/**
 * All effects that the runtime carries out. An ACCEPT or STOPDATA is sent only after every earlier record is durable.
 * Other messages wait for all earlier records except ACCEPT records.
 */
export type Effect =
  | { readonly kind: 'persist'; readonly record: WalRecord }
  /** Signs and sends a message. `to: 'view'` includes this replica, which receives its own votes as ordinary inputs. */
  | {
      readonly kind: 'send'
      readonly to: 'view' | readonly ReplicaId[]
      readonly message: Message
      /** Certificates that accompany a STOPDATA. */
      readonly proofs?: readonly Certificate[]
    }
  /** Sends the original bytes of another replica's signed message. */
  | { readonly kind: 'relay'; readonly to: readonly ReplicaId[]; readonly message: Signed<Message> }
  | { readonly kind: 'send-certificate'; readonly to: 'view' | readonly ReplicaId[]; readonly certificate: Certificate }
  | {
      readonly kind: 'send-installation'
      readonly to: 'view' | readonly ReplicaId[]
      readonly stops: readonly Signed<Stop>[]
    }
  | { readonly kind: 'send-evidence'; readonly first: Uint8Array; readonly second: Uint8Array }
  /** Sends a batch that this replica holds. */
  | { readonly kind: 'send-batch'; readonly to: readonly ReplicaId[]; readonly digest: Digest }
  | { readonly kind: 'send-status'; readonly status: PeerStatus }
  /** Asks peers for the newest ACCEPT and STOPDATA that this replica signed in this view (rule T1). */
  | { readonly kind: 'ask'; readonly to: readonly ReplicaId[] }
  /** This replica signed a message that its log lacks (rules T1 and T5). */
  | { readonly kind: 'unknown-vote'; readonly message: Accept | StopData }
  /** Executes the value on top of the previous block. Invalidates earlier results for this height and above. */
  | { readonly kind: 'execute'; readonly token: number; readonly height: Height; readonly value: Value }
  /** The locally executed blocks up to the certificate's height are final. */
  | { readonly kind: 'final'; readonly certificate: FinalityCertificate }
  | { readonly kind: 'set-timer'; readonly timer: Timer; readonly afterMs: number }
  | { readonly kind: 'fetch'; readonly what: Fetch; readonly from: readonly ReplicaId[] }
  /** Frees batches that the pool has dropped, for example because their lane is full or has advanced past them. */
  | { readonly kind: 'drop-batches'; readonly digests: readonly Digest[] }
  /**
   * Reports a new regency. `cause` is this replica's own reason for requesting the change. If it had none, or only
   * joined other requests, `cause` is instead the `barred` or `resign` reason in the STOPs that installed the regency,
   * if there is one.
   */
  | {
      readonly kind: 'regency-installed'
      readonly regency: Regency
      readonly leader: ReplicaId
      readonly cause?: RequestCause
    }
  | { readonly kind: 'misbehaviour'; readonly evidence: Evidence }
  /** This replica now computes a different header for a value than the one it accepted (rule D3). */
  | { readonly kind: 'execution-changed'; readonly change: ChangedExecution }
  /**
   * Reports why this replica abstains, and the final height above which it votes again. `reason` is absent if it is
   * voting.
   */
  | { readonly kind: 'abstention'; readonly reason?: Abstention; readonly until?: Height }

/** A height for which this replica now computes a different header than the one it accepted. */
export interface ChangedExecution {
  readonly height: Height
  /** Hash of the header that this replica accepted earlier. */
  readonly accepted: Digest
  /** Hash of the header that this replica's execution produces now. */
  readonly executed: Digest
  /** Number of other replicas that accepted the new header in the current regency. */
  readonly supporters: number
  /** Number of supporters needed before this replica may accept the new header. */
  readonly needed: number
}

export interface Fetch {
  readonly batches: readonly Digest[]
  readonly values: readonly Digest[]
  /** An inclusive range of block heights. The runtime requests each block from only one peer. */
  readonly blocks?: { readonly from: Height; readonly to: Height }
}

export interface CoreTimings {
  /** Period of `tick`, in ms. */
  readonly tickMs: number
  readonly statusMs: number
  /** Minimum delay before messages are resent, in ms. The interval between repeated STOPs is derived from it. */
  readonly resendMs: number
  /** Lower bound of T_turn, the time that a leader has to propose pending work, in ms (rule L4). */
  readonly turnMs: number
  /** Lower bound of T_finish, the time that the lowest proposed height has to become final, in ms (rule L4). */
  readonly finishMs: number
  /**
   * Lower bounds of the pace limits, in ms (rule L4). A leader counts as late if it takes longer than `paceTurnMs` to
   * propose, or if a proposal takes longer than `paceFinishMs` to become final.
   */
  readonly paceTurnMs: number
  readonly paceFinishMs: number
  /** Maximum lateness that a leader may accumulate, in ms (rule L4). */
  readonly lateMsMax: number
  /** Upper bound on the exponential backoff of timeouts, in ms. */
  readonly timeoutMsMax: number
  /** Minimum time after which missing batches of a proposal are fetched, in ms. */
  readonly fetchAfterMs: number
  /**
   * Time that a leader with open instances waits for a fuller proposal under light load, in ms. See `gatherMs` for the
   * wait under heavy load or congestion.
   */
  readonly proposeAfterMs: number
}

/** Total cost of a batch's transactions, in cost units. */
export interface BatchCosts {
  /**
   * Cost under the initial contract versions. It is the same on all replicas, so voters use it to check proposals (rule
   * N1).
   */
  readonly cost: number
  /**
   * The cost that execution may charge, according to this replica's latest state. The leader uses it to size proposals.
   * Default: `cost`.
   */
  readonly expectedCost?: number
  /** The part of `expectedCost` that comes from calls to deployed code. Default: 0. */
  readonly codeCost?: number
}

export const DEFAULT_TIMINGS: CoreTimings = {
  tickMs: 50,
  statusMs: 500,
  resendMs: 100,
  turnMs: 1_000,
  finishMs: 2_000,
  paceTurnMs: 150,
  paceFinishMs: 500,
  lateMsMax: 3_000,
  timeoutMsMax: 30_000,
  fetchAfterMs: 30,
  proposeAfterMs: 20,
}

export interface CoreOptions {
  readonly self: ReplicaId
  /** Counter that increases each time a replica starts with this key. It orders STOPs across restarts (rule R2). */
  readonly start: number
  readonly view: View
  /** First height that this view orders. All earlier blocks are final on every replica that has entered the view. */
  readonly firstHeight: Height
  /** Last height that the view orders, if already known. */
  readonly lastHeight?: Height
  /** False if this replica does not vote, because it is not in the view or lacks its key. */
  readonly votes: boolean
  /**
   * Whether this replica is an observer. Observers receive no votes, so they fetch each block as soon as a peer has it
   * (rule O2).
   */
  readonly observes?: boolean
  /**
   * How to detect messages that this replica signed but that are missing from its log (rules T1 and T5).
   * - `ask`: query the peers before the first vote, and check incoming messages.
   * - `watch`: only check incoming messages.
   * - absent: no detection, as for the simulator's twins.
   */
  readonly ownVotes?: 'ask' | 'watch'
  /**
   * A header that this replica accepted, but that its operator has declared abandoned. The replica may accept a
   * different header for the same value without waiting for other replicas' support (rule D3).
   */
  readonly abandonedHeader?: Digest
  /** Checks all invariants after every step, which is slow. For the simulator and for tests. */
  readonly audits?: boolean
  /** W: the maximum number of heights that may be open at once. */
  readonly window: number
  readonly clockDriftMsMax: number
  /** The deduplication window, in ms. A leader must serve each lane within a third of it (rule L3). */
  readonly dedupWindowMs: number
  readonly timings: CoreTimings
  /** Number of pending transactions at which the leader proposes immediately instead of waiting for more. */
  readonly proposalTransactions: number
  readonly bounds: ProposalBounds
  /**
   * Maximum number of batches per lane in the pool. This replica's own batches, and those that a proposal refers to,
   * are kept even beyond it.
   */
  readonly laneBatchesMax: number
  /** Encodes and hashes a value. Passed in, because the core has no cryptography. */
  readonly makeValue: (timestampMs: TimeMs, batches: readonly Digest[]) => Value
  /** Decodes a value from the log. */
  readonly readValue: (bytes: Uint8Array) => Value | undefined
}

/** Initial state of the core, from ledger and log. */
export interface Restored {
  /** Height of the ledger. */
  readonly height: Height
  /** Certificate for `height`. Not needed if that height precedes the view. */
  readonly certificate?: FinalityCertificate
  /** Lane heads at `height`. */
  readonly heads: readonly HeldLane[]
  /** This view's write-ahead log records, in order. */
  readonly records: readonly WalRecord[]
  /** Whether an earlier core of this process learned that another process uses its key (rule T5). */
  readonly hasTwin?: boolean
}
