import { nativeSuite } from '../../base/crypto/native.ts'
import { unlessDamaged } from '../../base/damage.ts'
import { BlockStore, transactionsOf } from '../blocks/block-store.ts'
import { decodeContent } from '../blocks/content-store.ts'
import { describeKey } from '../keyspaces.ts'
import { type BothDatabases, SYNCED } from '../level/database.ts'
import { openRow, readRow } from '../level/rows.ts'
import { checkReceipts } from '../verify/check-block.ts'
import type { Entry } from './table-format.ts'

/**
 * Writes salvaged rows back to the database. A transaction could contain bytes crafted to look like a row, so three
 * safeguards apply: a readable row is never replaced, receipts must match their header, and conflicting rows for the
 * same key are all discarded.
 * @returns the number of rows written
 */
export async function restoreRows(
  databases: BothDatabases,
  into: keyof BothDatabases,
  rows: readonly Entry[],
): Promise<number> {
  const blocks = new BlockStore(databases, nativeSuite.sha256)
  const chosen = new Map<string, Entry | 'ambiguous'>()
  for (const row of rows) {
    const { space, text } = describeKey(row.key)
    if ((space === 'content') !== (into === 'contents')) continue
    if (unlessDamaged(() => readRow(databases[into], row.key)) !== undefined) continue
    if (space === 'content' && !fitsHeader(blocks, row)) continue
    const earlier = chosen.get(text) ?? row
    // Two different certificate rows for one key do not conflict, because a block may have several valid certificates.
    const isSame = earlier !== 'ambiguous' && (space === 'certificate' || earlier.value.equals(row.value))
    chosen.set(text, isSame ? earlier : 'ambiguous')
  }
  const batch = databases[into].batch()
  for (const row of chosen.values()) if (row !== 'ambiguous') batch.put(row.key, row.value)
  const { length } = batch
  await batch.write(SYNCED)
  return length
}

/**
 * Returns whether a content row's receipts match the block header. If the header is lost too, the row is kept
 * unverified, and repairing the block later overwrites it.
 */
function fitsHeader(blocks: BlockStore, { key, value }: Entry): boolean {
  const receipts = decodeContent(openRow(key, value))?.receipts
  if (receipts === undefined) return false
  const sealed = unlessDamaged(() => blocks.header(describeKey(key).height ?? 0))
  return (
    sealed === undefined ||
    [...checkReceipts(nativeSuite.sha256, sealed, receipts, transactionsOf(receipts))].length === 0
  )
}
