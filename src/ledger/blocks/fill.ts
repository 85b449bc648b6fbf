import { assert } from '../../base/assert.ts'
import { isCertificateOf } from '../../protocol/chain/index.ts'
import type { WholeBlock } from '../../protocol/codec/snapshot.ts'
import { hasHeight, heightsFrom } from '../../protocol/types/index.ts'
import type { WriteBatch } from '../level/database.ts'
import { putFilled } from '../transactions/fill-index.ts'
import { type BlockStore, transactionsOf } from './block-store.ts'
import type { BlockContent } from './content-store.ts'
import type { Extent } from './extent.ts'
import type { WrittenChain } from './written-chain.ts'

export interface StagedFill {
  /** Block bodies and receipts, which must be durable before the batch is written. */
  readonly contents: readonly BlockContent[]
  /** The extent once the batch is written. */
  readonly extent: Extent
}

/**
 * Adds the rows of old blocks to a batch. For a block that is already held, only its header and certificate are
 * written.
 * @param descending consecutive blocks, the highest first
 * @throws AssertionFailed if they contradict each other or the ledger, or if nothing proves the highest one
 */
export function stageFill(
  batch: WriteBatch,
  store: BlockStore,
  chain: WrittenChain,
  descending: readonly WholeBlock[],
): StagedFill {
  const top = descending[0]?.record
  assert(top !== undefined, 'a fill must have a block')
  const { height: to } = top.sealed.header
  const from = to - descending.length + 1
  assert(from >= 1 && to < chain.tip.header.height, `the blocks ${from} to ${to} must lie below the tip`)
  const known = chain.header(to + 1)?.header.previous ?? chain.header(to)?.hash
  assert(known !== undefined || top.certificate !== undefined, `block ${to} must be proven by a certificate`)
  let expected = known ?? top.sealed.hash
  const contents: BlockContent[] = []
  for (const [i, { record, receipts }] of descending.entries()) {
    const { sealed, certificate } = record
    const height = to - i
    assert(sealed.header.height === height && sealed.hash === expected, `block ${height} must precede the one above`)
    assert(sealed.hash === (chain.header(height) ?? sealed).hash, `block ${height} must have the header held here`)
    assert(
      certificate === undefined || isCertificateOf(certificate, sealed),
      `block ${height} has another's certificate`,
    )
    expected = sealed.header.previous
    store.putBlockRows(batch, record)
    if (hasHeight(chain.extent.blocks, height)) continue
    putFilled(batch, height, transactionsOf(receipts))
    contents.push({ ...record, receipts })
  }
  assert(expected === (chain.header(from - 1)?.hash ?? expected), `block ${from} must follow the one below`)
  return { contents, extent: chain.extent.withFilled(heightsFrom(from, to)) }
}
