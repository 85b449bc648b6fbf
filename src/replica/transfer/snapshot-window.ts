import { equalBytes, fromHex, toHex } from '../../base/bytes.js'
import { transactionTree } from '../../chain/index.js'
import { decodeReceipt, encodeBlockBody } from '../../codec/block.js'
import type { WholeBlock } from '../../codec/snapshot.js'
import { MerkleTree } from '../../crypto/index.js'
import type { Ledger } from '../../ports.js'
import type { Digest, Height, SealedHeader, Transaction } from '../../types/index.js'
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
  const transactions = executedOf(carried, receipts)
  if (transactions === undefined) return ingress.reject('bad-snapshot')
  const { sha256 } = context
  const root = transactionTree(sha256, transactions).root
  const receiptRoot = MerkleTree.ofData(sha256, receipts).root
  const fits =
    transactions.length === sealed.header.transactions &&
    toHex(root) === sealed.header.transactionRoot &&
    equalBytes(receiptRoot, fromHex(sealed.header.receiptRoot, 32) ?? new Uint8Array())
  return fits ? carried : ingress.reject('bad-snapshot')
}

/** Returns the executed transactions, in order. If an id occurs twice in a block, the first one was executed. */
function executedOf({ batches }: CarriedBlock, receipts: readonly Uint8Array[]): readonly Transaction[] | undefined {
  const byId = new Map<Digest, Transaction>()
  for (const { transactions } of batches) {
    for (const transaction of transactions) {
      if (!byId.has(transaction.id)) byId.set(transaction.id, transaction)
    }
  }
  const executed: Transaction[] = []
  for (const bytes of receipts) {
    const transaction = byId.get(decodeReceipt(bytes)?.transaction ?? '')
    if (transaction === undefined) return undefined
    executed.push(transaction)
  }
  return executed
}
