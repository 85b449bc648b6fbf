import type { Digest, Height } from '../../protocol/types/index.ts'
import { cell, table } from '../engine/table.ts'

/** The state of a log with checkpoints. */

/** A service's state after a block, as its `save` returned it. */
export type Checkpoint = {
  readonly height: Height
  /** The block's hash. */
  readonly hash: Digest
  /** The hash that identifies the saved bytes. */
  readonly root: Digest
  /** The number of saved bytes. */
  readonly size: number
}

/** Two, so that a service can finish fetching one while the next becomes stable. */
export const STABLE_CHECKPOINTS = 2
/**
 * Number of attestations that a log keeps for each voter. A checkpoint becomes stable only if a quorum attests it
 * before any of them has attested this many later ones.
 */
export const ATTESTATIONS_MAX = 4

/** The newest checkpoints that a quorum of voters has attested, oldest first. */
export const stableCheckpoints = cell<readonly Checkpoint[]>('checkpoints', [])
/** Each organization's newest attestations, oldest first. */
export const attestations = table<readonly Checkpoint[]>('attestations')

export const isSameCheckpoint = (a: Checkpoint, b: Checkpoint): boolean =>
  a.height === b.height && a.hash === b.hash && a.root === b.root && a.size === b.size
