import type { CryptoSuite } from '../../base/crypto/suite.ts'
import { unlessDamaged } from '../../base/damage.ts'
import type { WholeBlock } from '../../protocol/codec/snapshot.ts'
import { type Digest, type Height, hasHeight } from '../../protocol/types/index.ts'
import { type BlockStore, missing } from '../blocks/block-store.ts'
import type { RecoveredHeights } from '../blocks/recoveries.ts'
import type { WrittenChain } from '../blocks/written-chain.ts'
import { corrupt } from '../corrupt.ts'
import type { RowReader } from '../level/database.ts'
import type { PageJournal } from '../state/page-journal.ts'
import type { TransactionIndex } from '../transactions/transaction-index.ts'
import { checkBlock, isCovered, problemError } from '../verify/check-block.ts'

/**
 * Access to the parts of an open ledger. Most are returned by functions, because the ledger replaces those parts over
 * time.
 */
export interface LiveLedger {
  readonly sha256: CryptoSuite['sha256']
  readonly blocks: BlockStore
  readonly reader: () => RowReader
  readonly chain: () => WrittenChain
  readonly recovered: () => RecoveredHeights
  readonly index: () => TransactionIndex
  /** Returns the state tree's page journal for a tip, which is either the committed tip or the one being written. */
  readonly journal: (tip: Height | undefined) => PageJournal
  /** Makes writers wait for a read that opens an iterator. */
  readonly reading: <T>(read: Promise<T>) => Promise<T>
  /** Writes all rows of a block again. */
  readonly rewrite: (height: Height, block: WholeBlock) => Promise<void>
}

export interface IntactBlock {
  readonly bodyBytes: number
  /** The ids of the block's transactions. Absent for the genesis, for a pruned block, and after an `isQuick` check. */
  readonly transactions?: readonly Digest[]
}

/**
 * Verifies a stored block. Its header must match the next block's parent hash, and its other rows must match the
 * header.
 * @param isQuick trusts the checksum of the body and receipts, instead of hashing each receipt
 * @throws EtalonError `ledger/corrupt`
 */
export function verifyStoredBlock(live: LiveLedger, height: Height, isQuick: boolean): IntactBlock {
  const { blocks, sha256 } = live
  const chain = live.chain()
  const isHeld = hasHeight(chain.extent.blocks, height)
  const { problems, record, sealed, transactions } = checkBlock(blocks, sha256, height, undefined, isQuick || !isHeld)
  if (problems[0] !== undefined) throw problemError(problems[0])
  if (sealed?.hash !== chain.expectedHash(height))
    throw corrupt(`the header at height ${height} does not match the hash in the next header.`)
  // If a later block is damaged, there is no way to tell yet whether a certificate covers this one. The check is
  // repeated later, because repairing that block re-verifies the blocks below it.
  const isProven = unlessDamaged(() => isCovered(blocks, height, chain.tip.header.height, live.recovered()))
  if (height > 0 && isProven === false) throw corrupt(`no certificate covers height ${height}.`)
  if (record !== undefined) return { bodyBytes: record.body.length, transactions }
  const content = isHeld ? blocks.contents.get(height) : undefined
  if (isHeld && content === undefined) throw missing('content', height)
  return { bodyBytes: content?.body.length ?? 0 }
}
