import type { Effect, Input, ReplicaCore } from '../consensus/index.js'
import type { RecoveryLink } from '../protocol/chain/index.js'
import type { SnapshotManifest } from '../protocol/codec/snapshot.js'
import type { Batch, FinalityCertificate, Height, ReplicaId, Verified } from '../protocol/types/index.js'
import type { FinalBlock } from './execution/final-block.js'
import type { StagedBlock } from './execution/staged-block.js'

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
  /** A block became final. Reported in order of height, before the block is written. */
  | { readonly kind: 'final'; readonly block: FinalBlock; readonly staged: StagedBlock }
  /**
   * All blocks up to the certificate's height are written to the ledger and synced. `before` is the height of the
   * previous tip.
   */
  | { readonly kind: 'written'; readonly certificate: FinalityCertificate; readonly before: Height }
  /** The ledger was replaced by a snapshot of a peer. */
  | { readonly kind: 'adopted' }
  /** The replica has stopped, and is about to close its ledger. */
  | { readonly kind: 'closing' }
  /** The last height of the view is written. */
  | { readonly kind: 'view-ended' }
  /** The ledger must be reopened to replace a damaged table. */
  | { readonly kind: 'table-damaged' }
  /** This replica cannot continue: a failed or full disk, damage, or a divergence. */
  | { readonly kind: 'failed'; readonly error: unknown }

export type Report = (event: ReplicaEvent) => void

/** A new starting point from which the replica rebuilds its in-memory state. */
export type NewBase =
  /** A fetched and verified snapshot. `first` is the height of the lowest block that came with it. */
  | { readonly kind: 'snapshot'; readonly manifest: SnapshotManifest; readonly first: Height }
  /** A valid recovery statement, which replaces the current view (rule T3). */
  | { readonly kind: 'recovery'; readonly link: RecoveryLink }

/** Rebuilds the replica from a new starting point. Settles once the replica has resumed. */
export type Rebase = (base: NewBase) => Promise<void>
