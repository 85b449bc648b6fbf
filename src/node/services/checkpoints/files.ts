import type { Checkpoint } from '../../../contracts/log/records.ts'
import type { Height } from '../../../protocol/types/index.ts'

/** What identifies a checkpoint's bytes. */
export type CheckpointContent = Pick<Checkpoint, 'root' | 'size'>

/** A checkpoint whose bytes are on this replica's disk, and stay there until it is released. */
export interface HeldCheckpoint extends CheckpointContent {
  /** Yields the bytes in order, and verifies each part before it does. */
  read(): AsyncIterable<Uint8Array>
  /** The bytes may be deleted afterwards, unless the ledger lists them as stable or as attested by this replica. */
  release(): void
}

/** Stores checkpoints on this replica, which serves them to its peers. */
export interface CheckpointFiles {
  /** Stores bytes durably. The root depends only on their concatenation. Each part is consumed before the next. */
  save(bytes: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<HeldCheckpoint>
  /**
   * Resolves once every byte is on disk and verified. It fetches only the parts that are missing or damaged.
   * @throws EtalonError `checkpoint/unavailable` if no peer has supplied a part for a while
   */
  fetch(content: CheckpointContent, signal: AbortSignal): Promise<HeldCheckpoint>
  /** Returns whether a checkpoint has been saved or fetched here, without checking that it is whole. */
  has(content: CheckpointContent): boolean
  /** Returns the newest checkpoints that a log's service has saved here since its state was replaced, oldest first. */
  saved(log: string): readonly Checkpoint[]
  /** Replaces what `saved` returns, durably. */
  noteSaved(log: string, checkpoints: readonly Checkpoint[]): Promise<void>
  /** Makes even a pruning replica backfill the blocks above a height, until the returned function is called. */
  backfillAbove(height: Height): () => void
}
