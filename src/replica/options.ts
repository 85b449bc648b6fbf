import type { CoreTimings } from '../consensus/index.js'
import type { Digest } from '../protocol/types/index.js'
import type { DivergenceStore } from './audit/divergence-file.js'
import type { ReplicaEvent } from './events.js'
import type { DayCount } from './intake/day-count.js'

export interface ReplicaOptions {
  readonly timings: CoreTimings
  readonly lane: LaneOptions
  readonly proposalTransactions: number
  /**
   * Start counter of this replica's key, from 1. It grows with every start and survives a lost disk (rules R2 and L1).
   */
  readonly start: number
  /** Random number of this process, from 1 (rule T5). */
  readonly instance: number
  /** Random text that never leaves this process. Without it, peers can predict the probes that pace replies (rule O3). */
  readonly probeSecret?: string
  /** Of its transport key, by which votes name observers. */
  readonly peerId?: string
  /** Present if its operator runs it as an observer. It has no effect while the replica votes. */
  readonly observer?: { readonly allowSnapshots?: boolean } | undefined
  /** Without it, an observer halts on a divergence but saves no evidence. */
  readonly divergence?: DivergenceStore
  /** Ignores votes of the own key that this process did not cast. For simulated twins. */
  readonly ignoresOwnVotes?: boolean
  /** Checks all invariants of the core after every step. For the simulator and for tests. */
  readonly audits?: boolean
  /** Earlier votes of this replica's key are lost. It abstains until none of them can matter (rule T2). */
  readonly abstains?: boolean
  /** Nothing shows an earlier start with this replica's key, so its ledger may have been seeded (rule T2). */
  readonly firstStart?: boolean
  /** Header that this replica accepted and its operator abandons (rule D3). */
  readonly abandonedHeader?: Digest
  /** Why this process cannot run deployed code. The replica reports it, and tells its peers. */
  readonly sandboxProblem?: string | undefined
  readonly snapshots?: SnapshotOptions
  /** Free disk space below which clients are refused, bytes. Default: 256 MiB. */
  readonly diskFreeBytesMin?: number
  /** Maximum size of the blocks, or of the chunks of a snapshot, in an answer to a peer, bytes. Default: `LIMITS.fetchReplyBytesMax`. */
  readonly answerBytesMax?: number
  /** Deviations from the default budgets of peers (rule P1). */
  readonly budgets?: Partial<PeerBudgetOptions>
  /** What organizations have added today. The caller keeps it across restarts. Default: nothing. */
  readonly today?: DayCount
  /** Called once if the replica halts by itself: a failed or full disk, or a divergence. */
  readonly onHalt?: (error: unknown) => void
  /** Called with every event before the replica handles it. It must not throw. */
  readonly observe?: (event: ReplicaEvent) => void
}

export interface LaneOptions {
  /** Time that transactions gather while a batch of the lane is pending, ms. */
  readonly gatherMs: number
  /** Maximum number of pending batches. Further transactions gather. */
  readonly batchesInFlightMax: number
  /** Maximum number of gathered transactions. Further clients must retry. */
  readonly gatheredMax: number
}

export const DEFAULT_LANE: LaneOptions = { gatherMs: 20, batchesInFlightMax: 32, gatheredMax: 16_384 }

/**
 * Budget classes of frames: `votes` (also proposals and STOPs), `proofs` (certificates, STOPDATA, SYNC, installations,
 * evidence), `batches` (also in answers), `pulls` (requests, answers, snapshots) and `status` (also pings).
 */
const FRAME_CLASSES = ['votes', 'proofs', 'batches', 'pulls', 'status'] as const

export type FrameClass = (typeof FRAME_CLASSES)[number]

/** Cost of a peer, or its limit per second. */
export interface Spending {
  /** Signature checks. */
  readonly checks: number
  /** Bytes read from the peer, or sent to it in answer to a fetch. */
  readonly bytes: number
}

/** Limits of what one peer may cost this replica (rule P1). */
export interface PeerBudgetOptions {
  /** Budget per second. */
  readonly perSecond: Readonly<Record<FrameClass, Spending>>
  /** Size of a full budget, in seconds of the rate above. */
  readonly burstSeconds: number
  /**
   * Number of checks charged for a forged signature or certificate that a peer forwards. Correct peers verify before
   * they forward.
   */
  readonly forgeryChecks: number
  /** Time for which a peer is ignored that sent an invalid signature under its own name, ms; 0 disables the ban. */
  readonly banMs: number
}

export interface LedgerMaintenanceOptions {
  /** Number of newest blocks to keep. Default: all. */
  readonly retainBlocks?: number
  /** How long pruning waits for a full replica, ms. Default: 30 days. */
  readonly pruneWaitMs?: number
  /** Minimum interval between two maintenance steps, ms. Default: every tick. */
  readonly careMs?: number
}

export interface SnapshotServerOptions {
  /** Height interval of snapshots. One more is taken at the start. */
  readonly everyBlocks: number
}

export interface SnapshotOptions extends LedgerMaintenanceOptions, Partial<SnapshotServerOptions> {}

export const DEFAULT_PROPOSALS = { proposalTransactions: 512 } as const

/** Default height interval of snapshots. */
export const SNAPSHOT_EVERY_BLOCKS = 10_000
