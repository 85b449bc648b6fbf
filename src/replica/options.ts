import type { CoreTimings } from '../consensus/index.ts'
import type { Digest } from '../protocol/types/index.ts'
import type { ReplicaEvent } from './events.ts'
import type { DivergenceStore } from './execution/audit/divergence-file.ts'
import type { DayCount } from './intake/day-count.ts'

export interface ReplicaOptions {
  readonly timings: CoreTimings
  readonly lane: LaneOptions
  readonly proposalTransactions: number
  /**
   * A positive counter that increases with every start with this key, even if the data folder is lost
   * (rules R2 and L1).
   */
  readonly start: number
  /** A positive random id for this process, used to detect two processes with the same key (rule T5). */
  readonly instance: number
  /**
   * A random secret that never leaves this process. If absent, peers can predict the probes that pace replies (rule
   * O3).
   */
  readonly probeSecret?: string
  /** The peer id of this replica's transport key. Governance votes identify observers by it. */
  readonly peerId?: string
  /** Present if the operator has configured this replica as an observer. It has no effect while the replica votes. */
  readonly observer?: { readonly allowSnapshots?: boolean } | undefined
  /** Where an observer saves evidence of a divergence. If absent, it still halts, but saves nothing. */
  readonly divergence?: DivergenceStore
  /**
   * Ignores votes that carry this replica's signature but were cast by another process. Used for the simulator's twins.
   */
  readonly ignoresOwnVotes?: boolean
  /** Checks all invariants of the core after every step. For the simulator and for tests. */
  readonly audits?: boolean
  /**
   * Set if the record of earlier votes with this replica's key is lost. The replica then abstains until none of those
   * votes can matter (rule T2).
   */
  readonly abstains?: boolean
  /**
   * Whether there is no record of an earlier start with this key. If so, any existing blocks may have been copied from
   * another replica, and do not imply lost votes (rule T2).
   */
  readonly firstStart?: boolean
  /** A header that this replica accepted, but that its operator has declared abandoned (rule D3). */
  readonly abandonedHeader?: Digest
  /** Why this process cannot run deployed code. The replica reports it, and tells its peers. */
  readonly sandboxProblem?: string | undefined
  readonly snapshots?: SnapshotOptions
  /** Free disk space below which clients are refused, in bytes. Default: 256 MiB. */
  readonly diskFreeBytesMin?: number
  /**
   * Size limit for the blocks or snapshot chunks in one reply to a peer, in bytes. A reply's first item may exceed it.
   * Default: `LIMITS.fetchReplyBytesMax`.
   */
  readonly answerBytesMax?: number
  /** Overrides for the default peer budgets (rule P1). */
  readonly budgets?: Partial<PeerBudgetOptions>
  /**
   * The bytes that each organization has added to the ledger today. The caller keeps this across restarts. Default:
   * empty.
   */
  readonly today?: DayCount
  /**
   * Called once if the replica halts by itself, for example because of a failed or full disk, damaged state or a
   * divergence.
   */
  readonly onHalt?: (error: unknown) => void
  /** Called with every event before the replica handles it. It must not throw. */
  readonly observe?: (event: ReplicaEvent) => void
}

export interface LaneOptions {
  /** How long transactions are buffered while an earlier batch is pending, in ms. */
  readonly gatherMs: number
  /** Maximum number of pending batches. Further transactions are buffered. */
  readonly batchesInFlightMax: number
  /** Maximum number of buffered transactions. Beyond it, clients are refused and must retry. */
  readonly gatheredMax: number
}

export const DEFAULT_LANE: LaneOptions = { gatherMs: 20, batchesInFlightMax: 32, gatheredMax: 16_384 }

/**
 * Budget classes of frames: `votes` (also proposals, STOPs and acknowledgements), `proofs` (certificates, STOPDATA,
 * SYNC, installations, evidence), `batches`, `pulls` (requests, replies, snapshots) and `status` (also pings). A batch
 * inside a reply counts as `pulls`, except that the number of its client signatures is charged to `batches`.
 */
const FRAME_CLASSES = ['votes', 'proofs', 'batches', 'pulls', 'status'] as const

export type FrameClass = (typeof FRAME_CLASSES)[number]

/** An amount of resources: either what a peer has used, or its budget per second. */
export interface Spending {
  /** Number of signature checks. */
  readonly checks: number
  /** Bytes read from the peer, or sent to it in response to its requests. */
  readonly bytes: number
}

/** Limits on the resources that one peer may consume (rule P1). */
export interface PeerBudgetOptions {
  /** Budget per second. */
  readonly perSecond: Readonly<Record<FrameClass, Spending>>
  /** Burst capacity, in seconds' worth of `perSecond`. */
  readonly burstSeconds: number
  /**
   * Number of checks charged for a forged signature or certificate that a peer forwards. Correct peers verify before
   * they forward.
   */
  readonly forgeryChecks: number
  /** How long a peer is banned after sending an invalid signature in its own name, in ms. 0 disables the ban. */
  readonly banMs: number
}

export interface LedgerMaintenanceOptions {
  /** Minimum number of newest blocks to keep. Default: all. */
  readonly retainBlocks?: number
  /** How long pruning waits for a full replica, in ms. Default: 30 days. */
  readonly pruneWaitMs?: number
  /**
   * Minimum interval between two runs of pruning, and between two runs of the scrub, in ms. Default: 0, so both may run
   * on every maintenance tick.
   */
  readonly careMs?: number
}

export interface SnapshotServerOptions {
  /** Number of blocks between snapshots. An additional one is taken at startup. */
  readonly everyBlocks: number
}

export interface SnapshotOptions extends LedgerMaintenanceOptions, Partial<SnapshotServerOptions> {}

export const DEFAULT_PROPOSALS = { proposalTransactions: 512 } as const

/** Default number of blocks between snapshots. */
export const SNAPSHOT_EVERY_BLOCKS = 10_000
