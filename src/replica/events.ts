import type { Effect, Input, ReplicaCore } from '../consensus/index.ts'
import type { Batch, FinalityCertificate, Height, ReplicaId, Verified } from '../protocol/types/index.ts'
import type { FinalBlock } from './execution/final-block.ts'
import type { StagedBlock } from './execution/staged-block.ts'

/** The core's effects that the effect runner passes on to `Replica`, in order, instead of performing them itself. */
export type ForwardedEffect = Extract<
  Effect,
  {
    kind:
      | 'abstention'
      | 'ask'
      | 'drop-batches'
      | 'execute'
      | 'execution-changed'
      | 'final'
      | 'misbehaviour'
      | 'regency-installed'
      | 'send-status'
      | 'unknown-vote'
  }
>

/** All events that the parts of a replica report. `Replica` handles each kind in one place. */
export type ReplicaEvent =
  /** An input for the core. */
  | { readonly kind: 'input'; readonly input: Input }
  /** The core has returned these effects. None has been performed yet. */
  | { readonly kind: 'decided'; readonly core: ReplicaCore; readonly effects: readonly Effect[] }
  | { readonly kind: 'effect'; readonly effect: ForwardedEffect }
  /** This replica packed a new batch for its own lane. */
  | { readonly kind: 'batch-packed'; readonly batch: Batch }
  | { readonly kind: 'batch-verified'; readonly batch: Verified<Batch>; readonly from?: ReplicaId }
  /** The lane may send again, although no acknowledgement has arrived. */
  | { readonly kind: 'pacing-ended' }
  /** A block became final. Reported in order of height, before the block is written. */
  | { readonly kind: 'final'; readonly block: FinalBlock; readonly staged: StagedBlock }
  /**
   * All blocks up to the certificate's height are written to the ledger and synced. `before` is the height of the
   * previous tip.
   */
  | { readonly kind: 'written'; readonly certificate: FinalityCertificate; readonly before: Height }
  /** The ledger was replaced by a peer's snapshot at `height`, unless ordinary catch-up got there first. */
  | { readonly kind: 'adopted'; readonly height: Height | undefined }
  /** The core lacks final blocks that these peers have. */
  | { readonly kind: 'blocks-wanted'; readonly from: readonly ReplicaId[] }
  /** A peer has fetched the blocks up to this height. */
  | { readonly kind: 'blocks-served'; readonly peer: ReplicaId; readonly height: Height }
  /** A reply waits until the peer has answered a status with this ping (rule O3). */
  | { readonly kind: 'probe-wanted'; readonly peer: ReplicaId; readonly ping: number }
  /** The replica has stopped, and is about to close its ledger. */
  | { readonly kind: 'closing' }
  /** The last height of the view is written. */
  | { readonly kind: 'view-ended' }
  /** The log of a new view is durable, and its core has not started yet. */
  | { readonly kind: 'view-begun' }
  /** The ledger must be reopened to replace a damaged table. */
  | { readonly kind: 'table-damaged' }
  /** This replica cannot continue: a failed or full disk, damage, or a divergence. */
  | { readonly kind: 'failed'; readonly error: unknown }

export type Report = (event: ReplicaEvent) => void
