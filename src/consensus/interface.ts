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
} from '../protocol/types/index.js'

export type { PeerStatus, WalRecord } from '../protocol/types/index.js'

/** `tick` is periodic. `propose` ends the wait for a fuller proposal, and `fetch` the wait for late batches. */
export type Timer = 'tick' | 'propose' | 'fetch'

/** Two clocks (rule L7). Timers use the monotonic one. Timestamps use the wall clock, which may jump. */
export interface Now {
  readonly monotonicMs: number
  readonly wallMs: TimeMs
}

/** An executed height with its effects on the core. */
export interface ExecutedHeight {
  readonly height: Height
  /** Digest of the value. */
  readonly digest: Digest
  readonly header: Digest
  /** New heads of the lanes that it advanced. */
  readonly heads: readonly HeldLane[]
  /** Last height of this view, if the block determines it. */
  readonly lastHeight?: Height
}

/**
 * Why a replica requests another leader. The request ends with its cause (rule R2). `join`: others request it, with
 * unknown reasons.
 */
export type RequestCause =
  /** Work waits, and the leader proposes nothing. */
  | 'turn'
  /** A proposed height does not become final. */
  | 'finish'
  /** The leader leaves out the batches of a replica. */
  | 'duty'
  /** The leader was late too often. */
  | 'pace'
  /** The leader does not take the batches that it lacks. */
  | 'hand-over'
  /** The leader contradicted itself. */
  | 'evidence'
  /** The leader proposed an invalid value. */
  | 'refused'
  /** The leader did not begin its regency. */
  | 'sync'
  /** A replica may vote only in a later regency. */
  | 'barred'
  /** The leader stops in order. */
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
  /** @param finality proves `finalized`, if the peer sent a proof */
  | {
      readonly kind: 'status'
      readonly from: ReplicaId
      readonly status: PeerStatus
      /** The peer is no member of this view, but of a later one that blocks or links have proven (rule V5). */
      readonly votesLater?: boolean
      readonly finality?: Verified<FinalityCertificate>
    }
  /** A peer returns messages that this replica signed in this view (rule T1). */
  | {
      readonly kind: 'told'
      readonly from: ReplicaId
      readonly messages: readonly Verified<Signed<Accept | StopData>>[]
    }
  /** Enough members report that another process uses this replica's key (rule T5). */
  | { readonly kind: 'twin' }
  | { readonly kind: 'timeout'; readonly timer: Timer }
  /** Measurements of this replica: the (Q - 1)-th smallest round trip, the time for a full proposal, and the send window per peer. */
  | {
      readonly kind: 'measured'
      readonly roundTripMs: number
      readonly proposalMs: number
      readonly windowBytes?: number
    }
  /** A change of contracts takes effect at this height, so an idle network should reach it (rule V1). */
  | { readonly kind: 'awaited'; readonly height: Height }
  /** A peer sent a vote for a height that no longer needs votes. */
  | { readonly kind: 'outdated'; readonly from: ReplicaId; readonly height: Height }
  /** A peer fetches batches from this replica. */
  | { readonly kind: 'fetched'; readonly from: ReplicaId; readonly batches: readonly Digest[] }
  /** A peer has answered a request for blocks, so it can take the next one. */
  | { readonly kind: 'sent-blocks' }
  /** A value was executed speculatively. `token` identifies the request. */
  | { readonly kind: 'executed'; readonly token: number; readonly block: ExecutedHeight }
  /**
   * Final blocks of a peer were executed, up to the height of the certificate.
   * @param kept whether the speculative blocks above stay valid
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
 * Other messages wait for every record except those of ACCEPTs.
 */
export type Effect =
  | { readonly kind: 'persist'; readonly record: WalRecord }
  /** Signs and sends a message. `view` includes this replica: its own votes return as messages. */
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
  /** Executes the value on the block below. Earlier results for this height and those above are void. */
  | { readonly kind: 'execute'; readonly token: number; readonly height: Height; readonly value: Value }
  /** The block is final as executed here, with all blocks below. */
  | { readonly kind: 'final'; readonly certificate: FinalityCertificate }
  | { readonly kind: 'set-timer'; readonly timer: Timer; readonly afterMs: number }
  | { readonly kind: 'fetch'; readonly what: Fetch; readonly from: readonly ReplicaId[] }
  /** The batches are no longer needed: no room, or at or below the head of their lane. */
  | { readonly kind: 'drop-batches'; readonly digests: readonly Digest[] }
  /** @property cause why this replica requested the change. Absent if it only learned of it */
  | {
      readonly kind: 'regency-installed'
      readonly regency: Regency
      readonly leader: ReplicaId
      readonly cause?: RequestCause
    }
  | { readonly kind: 'misbehaviour'; readonly evidence: Evidence }
  /** This replica accepted another header for a value than it computes now (rule D3). */
  | { readonly kind: 'execution-changed'; readonly change: ChangedExecution }
  /** Why this replica abstains, and the final height above which it votes again. Without a reason, it votes. */
  | { readonly kind: 'abstention'; readonly reason?: Abstention; readonly until?: Height }

/** A height for which this replica now computes a different header than the one it accepted. */
export interface ChangedExecution {
  readonly height: Height
  /** The accepted header. */
  readonly accepted: Digest
  /** The header that it computes now. */
  readonly executed: Digest
  /** Number of other replicas that accepted the new header in the current regency. */
  readonly supporters: number
  /** Number of supporters needed before this replica may accept the new header. */
  readonly needed: number
}

export interface Fetch {
  readonly batches: readonly Digest[]
  readonly values: readonly Digest[]
  /** Blocks of these heights, inclusive. The runtime requests each from only one of the peers. */
  readonly blocks?: { readonly from: Height; readonly to: Height }
}

export interface CoreTimings {
  /** Period of `tick`, ms. */
  readonly tickMs: number
  readonly statusMs: number
  /** Minimum time after which messages are sent again, and period of STOPs, ms. */
  readonly resendMs: number
  /** Minimum of T_turn, ms: work waits and the leader proposes nothing (rule L4). */
  readonly turnMs: number
  /** Minimum of T_finish, ms: the lowest open height is proposed and does not become final (rule L4). */
  readonly finishMs: number
  /**
   * Minimums of T_pace, ms: a proposal that takes longer is late, and so is a height that takes longer from proposal to
   * finality (rule L4).
   */
  readonly paceTurnMs: number
  readonly paceFinishMs: number
  /** Maximum lateness that a leader may accumulate, ms (rule L4). */
  readonly lateMsMax: number
  /** Maximum of the doubled timeouts, ms. */
  readonly timeoutMsMax: number
  /** Minimum time after which missing batches of a proposal are fetched, ms. */
  readonly fetchAfterMs: number
  /** Time that a leader with open instances waits for a fuller proposal, ms. */
  readonly proposeAfterMs: number
}

/** Cost units of the transactions of a batch. */
export interface BatchCosts {
  /** By the initial versions of the contracts. All replicas agree on it, so voters use it (rule N1). */
  readonly cost: number
  /** What execution may charge, by the newest state of this replica. A leader keeps a proposal within it. Default: `cost`. */
  readonly expectedCost?: number
  /** The part of that for code from the ledger. Default: 0. */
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
  /** Start counter of this replica's key. Grows with every start (rule R2). */
  readonly start: number
  readonly view: View
  /** First height that the view orders. Every replica in the view has the blocks below as final. */
  readonly firstHeight: Height
  /** Last height that the view orders, if already known. */
  readonly lastHeight?: Height
  /** False for a replica that only follows: it is not in the view, or lacks its key. */
  readonly votes: boolean
  /** It is an observer. No votes reach it, so it fetches each block as soon as a peer has it (rule O2). */
  readonly observes?: boolean
  /**
   * Handling of messages that this replica signed and its log lacks (rules T1 and T5). `ask`: asks the others before
   * the first vote. `watch`: checks those that arrive. Absent: ignores them, as in a simulated twin.
   */
  readonly ownVotes?: 'ask' | 'watch'
  /**
   * A header that this replica accepted and its operator abandoned. It may accept another one for the same value
   * without the support of others (rule D3).
   */
  readonly abandonedHeader?: Digest
  /** Checks all invariants after every step, which is slow. For the simulator and for tests. */
  readonly audits?: boolean
  /** W: number of instances that may be open. */
  readonly window: number
  readonly clockDriftMsMax: number
  /** Dedup window, ms. A lane waits at most a third of it (rule L3). */
  readonly dedupWindowMs: number
  readonly timings: CoreTimings
  /** Number of transactions that make a proposal full. With so many waiting, a leader proposes at once. */
  readonly proposalTransactions: number
  readonly bounds: ProposalBounds
  /** Maximum number of batches per lane in the pool. */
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
  /** Certificate of that height. Not needed if it lies below the view. */
  readonly certificate?: FinalityCertificate
  /** Lane heads at that height. */
  readonly heads: readonly HeldLane[]
  /** Records of this view, in order. */
  readonly records: readonly WalRecord[]
}
