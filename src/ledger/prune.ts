import type { Height } from '../protocol/types/index.js'
import type { BlockStore, Oldest } from './block-store.js'
import type { Database } from './database.js'
import { DELETED_AT_ONCE, SYNCED } from './storage.js'

interface Pruning {
  readonly oldest: Oldest
  /** Blocks below this height are removed. */
  readonly below: Height
  /** Bounds of the index pages that contain only pruned blocks. */
  readonly pages: { readonly gte: Buffer; readonly lt: Buffer }
}

/**
 * Removes the contents of the blocks below a height, and some pages of the transaction index. The marker of the oldest
 * block moves first, so every height is either whole or marked as pruned. Headers and certificates remain, for light
 * clients and for view links.
 */
export async function pruneBlocks(
  database: Database,
  blocks: BlockStore,
  { oldest, below, pages }: Pruning,
): Promise<void> {
  const indexed = await database.keys({ ...pages, limit: DELETED_AT_ONCE }).all()
  const batch = database.batch()
  for (const key of indexed) batch.del(key)
  blocks.putOldest(batch, { ...oldest, block: below })
  await batch.write(SYNCED)
  await blocks.contents.remove(oldest.block, below)
}
