import { toHex } from '../../../base/bytes.ts'
import { leafHash, MerkleTree } from '../../../base/crypto/index.ts'
import { encodeBlockBody } from '../../../protocol/codec/block.ts'
import type { BlockHead, WholeBlock } from '../../../protocol/codec/snapshot.ts'
import type { Ledger } from '../../../protocol/ports.ts'
import type { Digest, Height, SealedHeader } from '../../../protocol/types/index.ts'
import type { ReplicaContext } from '../../context.ts'
import { type CarriedBlock, openBlock } from '../../execution/index.ts'
import type { Ingress } from '../../peering/index.ts'

/**
 * Returns whether a snapshot must also include the next older block. It includes the deduplication window, in which
 * clients may resubmit transactions, and two consensus windows before that, which lagging peers may need.
 * @param below the number of blocks included so far that are older than the deduplication window
 */
export function inSnapshotWindow(context: ReplicaContext, below: number): boolean {
  return below < 2 * context.genesis.parameters.window
}

/**
 * Returns the height of the oldest block that accompanies a snapshot, judging by the headers that this ledger holds.
 */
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
 * Verifies a block without executing it. The header must have the expected hash, and the body and receipts must match
 * the header.
 * @returns `undefined` if the block is invalid. The rejection is counted in the metrics
 */
export function openWhole(
  context: ReplicaContext,
  ingress: Ingress,
  { record, receipts }: WholeBlock,
  expected: Digest,
): CarriedBlock | undefined {
  return openHead(context, ingress, { record, leaves: receipts.map((it) => leafHash(context.sha256, it)) }, expected)
}

/** Like `openWhole`, for a block that so far has only the hashes of its receipts. */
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
  // Reject a padded body. It would be stored as received, and could then be too large to serve to other peers.
  const unpadded = encodeBlockBody(
    carried.value.bytes,
    carried.batches.map(({ bytes }) => bytes),
  )
  if (record.body.length !== unpadded.length) return ingress.reject('bad-snapshot')
  // Only the receipt root is checked, since the value already commits to the transactions. The transaction root cannot
  // be computed without the state: if an id occurs twice with different signatures, the lane heads decide which copy
  // was executed.
  const { root } = new MerkleTree(context.sha256, leaves)
  const fits = leaves.length === sealed.header.transactions && toHex(root) === sealed.header.receiptRoot
  return fits ? carried : ingress.reject('bad-snapshot')
}
