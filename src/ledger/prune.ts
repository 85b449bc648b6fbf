import { EtalonError } from '../base/errors.js'
import { type Digest, difference, type Height } from '../protocol/types/index.js'
import { type BlockStore, transactionsOf } from './block-store.js'
import { type Database, DELETED_AT_ONCE, SYNCED } from './database.js'
import type { Extent } from './extent.js'
import { fillIndexKey } from './keyspaces.js'

interface Pruning {
  readonly before: Extent
  readonly after: Extent
  /** Bounds of the index pages that contain only pruned blocks. */
  readonly pages: { readonly gte: Buffer; readonly lt: Buffer }
}

/**
 * Removes the contents of old blocks, and their part of the transaction index. The extent changes first, so every height
 * is either whole or marked as pruned. Headers and certificates remain, for light clients and for view links.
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

/** Damage must not stop pruning. It leaves index rows behind, which searches ignore. */
function readableTransactions(blocks: BlockStore, height: Height): readonly Digest[] {
  try {
    return transactionsOf(blocks.receipts(height) ?? [])
  } catch (error) {
    if (error instanceof EtalonError) return []
    throw error
  }
}
