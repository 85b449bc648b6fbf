import { toHex } from '../../base/bytes.js'
import { leafHash, MerkleTree } from '../../base/crypto/index.js'
import { encodeBlockBody } from '../../protocol/codec/block.js'
import type { BlockHead, WholeBlock } from '../../protocol/codec/snapshot.js'
import type { Ledger } from '../../protocol/ports.js'
import type { Digest, Height, SealedHeader } from '../../protocol/types/index.js'
import type { ReplicaContext } from '../context.js'
import type { Ingress } from '../intake/ingress.js'
import { type CarriedBlock, openBlock } from './block-transfer.js'

/**
 * Returns whether the next lower block must come with a snapshot too. Clients may repeat transactions of the dedup
 * window, and peers may need two windows of consensus below it.
 * @param below number of blocks below the dedup window so far
 */
export function inSnapshotWindow(context: ReplicaContext, below: number): boolean {
  return below < 2 * context.genesis.parameters.window
}

/** Returns the first height of the blocks that come with a snapshot, as far as they are held here. */
export function snapshotFirstHeight(
  context: Pick<ReplicaContext, 'genesis'>,
  ledger: Pick<Ledger, 'header' | 'oldest'>,
  snapshot: SealedHeader,
): Height {
  const { dedupWindowMs, window } = context.genesis.parameters
  const sinceMs = snapshot.header.timeMs - dedupWindowMs
  let [low, high] = [ledger.oldest(), snapshot.header.height]
  // Block times never decrease, so binary search finds the first height of the window.
  while (low < high) {
    const middle = Math.floor((low + high) / 2)
    if ((ledger.header(middle)?.header.timeMs ?? 0) >= sinceMs) high = middle
    else low = middle + 1
  }
  return Math.max(1, low - 2 * window)
}

/**
 * Checks a block that this replica does not execute. The header must have the expected hash, and everything else must
 * match the header, receipts included.
 * @returns nothing if the block is invalid, which is counted
 */
export function openWhole(
  context: ReplicaContext,
  ingress: Ingress,
  { record, receipts }: WholeBlock,
  expected: Digest,
): CarriedBlock | undefined {
  return openHead(context, ingress, { record, leaves: receipts.map((it) => leafHash(context.sha256, it)) }, expected)
}

/** The same for a block whose receipts are still to come. */
export function openHead(
  context: ReplicaContext,
  ingress: Ingress,
  { record, leaves }: BlockHead,
  expected: Digest,
): CarriedBlock | undefined {
  const { sealed, certificate } = record
  if (sealed.hash !== expected) return ingress.reject('bad-snapshot')
  if (certificate !== undefined && ingress.finality(certificate) === undefined) return undefined
  const carried = openBlock(context, ingress, record)
  if (carried === undefined) return undefined
  // The body is stored as it came, and padding could make it too large for an answer.
  const unpadded = encodeBlockBody(
    carried.value.bytes,
    carried.batches.map(({ bytes }) => bytes),
  )
  if (record.body.length !== unpadded.length) return ingress.reject('bad-snapshot')
  // The value already binds the transactions. Their root cannot be computed without the state: if an id occurs twice
  // with different signatures, the lane heads decide which copy was executed.
  const { root } = new MerkleTree(context.sha256, leaves)
  const fits = leaves.length === sealed.header.transactions && toHex(root) === sealed.header.receiptRoot
  return fits ? carried : ingress.reject('bad-snapshot')
}
