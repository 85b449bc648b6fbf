/** How the replica reaches the checkpoints of its services. It moves their chunks, and knows nothing of their format. */
import type { Digest } from '../../../protocol/types/index.ts'

/** A checkpoint that stays on disk until it is released. */
export interface ServedCheckpoint {
  /** Returns a verified chunk, which is never empty, or `undefined` if it is missing or damaged. */
  read(name: Digest): Promise<Uint8Array | undefined>
  release(): void
}

export interface CheckpointSource {
  /** @returns `undefined` unless this replica has the checkpoint, and its ledger lists it */
  open(root: Digest): Promise<ServedCheckpoint | undefined>
}

/** Chunks of one checkpoint that this replica lacks. */
export interface WantedChunks {
  readonly root: Digest
  readonly names: readonly Digest[]
  /**
   * Verifies a chunk, and stores it if it is valid. Calls never overlap. A rejection ends the download.
   * @returns whether it is valid
   */
  put(name: Digest, chunk: Uint8Array): Promise<boolean>
}
