import type { MerkleTree } from '../../base/crypto/index.ts'
import type { DigestMap } from '../../base/digest-map.ts'
import type { Parts } from '../../base/parts.ts'
import type { Skipped } from '../../protocol/chain/index.ts'
import type { StagedState, StateChange } from '../../protocol/ports.ts'
import type { Digest, HeldLane, SealedHeader, Transaction, Value } from '../../protocol/types/index.ts'

/** A block that this replica has executed, but not yet written to the ledger. */
export interface StagedBlock {
  readonly sealed: SealedHeader
  readonly value: Value
  /** Encoded BlockBody. */
  readonly body: Parts
  /** Ids of the block's transactions, in order. */
  readonly transactions: readonly Digest[]
  /** The transactions themselves. Their bytes are views of the batches. */
  readonly executed: readonly Transaction[]
  /** Maps each transaction id to its index in the block. */
  readonly positions: Pick<DigestMap<number>, 'get'>
  /** Encoded receipts, in the same order. */
  readonly receipts: readonly Uint8Array[]
  /** Merkle tree over the receipts. */
  readonly receiptTree: MerkleTree
  /** Transactions that are in the block's batches but were not executed. */
  readonly skipped: readonly Skipped[]
  readonly changes: readonly StateChange[]
  /** `changes`, indexed by state key. */
  readonly changed: ReadonlyMap<string, StateChange>
  readonly staged: StagedState
  /** New heads of the lanes that the block advanced. */
  readonly heads: readonly HeldLane[]
  /** Bytes that the block adds to the ledger, by organization. */
  readonly added: ReadonlyMap<string, number>
  /** Bytes charged to each organization's daily budget. */
  readonly own: ReadonlyMap<string, number>
}

/** Returns the total size of the changes' keys and values, in bytes. Each character of a key counts as one byte. */
export const bytesOf = (changes: readonly StateChange[]): number =>
  changes.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0)
