import { EtalonError } from '../../base/errors.ts'
import { type Digest, difference, type Height } from '../../protocol/types/index.ts'
import { fillIndexKey } from '../keyspaces.ts'
import { type Database, DELETED_AT_ONCE, SYNCED } from '../level/database.ts'
import { type BlockStore, transactionsOf } from './block-store.ts'
import type { Extent } from './extent.ts'

interface Pruning {
  readonly before: Extent
  readonly after: Extent
  /** Bounds of the index pages that contain only pruned blocks. */
  readonly pages: { readonly gte: Buffer; readonly lt: Buffer }
}

/**
 * Deletes the bodies, receipts and index entries of old blocks. The extent is updated first, so after a crash every
 * block is either complete or marked as pruned. Headers and certificates are kept, for light clients and view links.
 * One call deletes at most `DELETED_AT_ONCE` index pages, and leaves the rest to later calls.
 */
export async function pruneBlocks(
  database: Database,
  blocks: BlockStore,
  { before, after, pages }: Pruning,
): Promise<void> {
  const indexed = await database.keys({ ...pages, limit: DELETED_AT_ONCE }).all()
  const batch = database.batch()
  for (const key of indexed) batch.del(key)
  for (const { from, to } of difference(before.filled, after.filled)) {
    for (let height = from; height <= to; height++) {
      for (const id of readableTransactions(blocks, height)) batch.del(fillIndexKey(id))
    }
  }
  after.put(batch, database)
  await batch.write(SYNCED)
  for (const { from, to } of difference(before.blocks, after.blocks)) await blocks.contents.remove(from, to + 1)
}

/**
 * Returns a block's transaction ids, or none if it is damaged, so that pruning can continue. The index rows of a
 * damaged block then stay behind, and lookups ignore them.
 */
function readableTransactions(blocks: BlockStore, height: Height): readonly Digest[] {
  try {
    return transactionsOf(blocks.receipts(height) ?? [])
  } catch (error) {
    if (error instanceof EtalonError) return []
    throw error
  }
}
