import { fromHex, toHex } from '../../base/bytes.ts'
import { MerkleTree } from '../../base/crypto/index.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { isSignedBy } from '../../protocol/chain/index.ts'
import { decodeReceipt } from '../../protocol/codec/block.ts'
import { format2Statement } from '../../protocol/codec/format-2.ts'
import { digestBytes, transactionStatement, valueDigest } from '../../protocol/codec/statements.ts'
import type { BlockHeader, Digest } from '../../protocol/types/index.ts'
import type { ProvenView } from './views.ts'
import type { Format2Batch, Format2Body, Format2Transaction } from './wire.ts'

/** Checks a block's contents against its header. Each check describes the first problem, or returns `undefined`. */

const { sha256 } = nativeSuite

const rootOf = (leaves: readonly Uint8Array[]): Digest => toHex(MerkleTree.ofData(sha256, leaves).root)

/** Returns the transactions that have a receipt. The others had expired or were duplicates. */
export function executedOf({ batches }: Format2Body, receipts: readonly Uint8Array[]): readonly Format2Transaction[] {
  // If a transaction occurs twice, possibly with different signatures, the first copy is the one that was executed.
  const byId = new Map(batches.flatMap(({ transactions }) => transactions.map((it) => [it.id, it] as const)).reverse())
  return receipts.flatMap((receipt) => byId.get(decodeReceipt(receipt)?.transaction ?? '') ?? [])
}

export function receiptsProblem(header: BlockHeader, receipts: readonly Uint8Array[]): string | undefined {
  const isComplete = receipts.length === header.transactions && rootOf(receipts) === header.receiptRoot
  return isComplete ? undefined : 'the receipts do not match the header'
}

export function transactionsProblem(header: BlockHeader, executed: readonly Format2Transaction[]): string | undefined {
  const isComplete = rootOf(executed.map(({ bytes }) => bytes)) === header.transactionRoot
  return isComplete ? undefined : 'the transactions do not match the header'
}

/** Checks that a body is the one that was decided, and that its batches and transactions are authentic. */
export function bodyProblem(
  header: BlockHeader,
  { value, named, batches }: Format2Body,
  view: ProvenView,
  networkId: Uint8Array,
): string | undefined {
  if (valueDigest(sha256, value) !== header.value) return 'the value is not the one that was decided'
  if (batches.map(({ digest }) => digest).join() !== named.join()) return 'the batches are not those that were decided'
  return batches.map((batch) => batchProblem(batch, view, networkId)).find((problem) => problem !== undefined)
}

function batchProblem(batch: Format2Batch, { members }: ProvenView, networkId: Uint8Array): string | undefined {
  const { digest, lane, view, signature, transactions } = batch
  const statement = format2Statement(networkId, { kind: 'batch', view, regency: 0, cid: 0, digest })
  if (!isSignedBy(nativeSuite, members, lane, statement, signature)) return `a batch is not signed by replica ${lane}`
  const voucher = members.get(lane)?.info.organization
  const wrong = transactions.find((transaction) => !isAuthentic(transaction, voucher))
  return wrong && `transaction ${wrong.id} is neither signed by its client nor vouched for by its organization`
}

function isAuthentic({ id, authentication, organization, signature }: Format2Transaction, voucher?: string): boolean {
  if (authentication.mode === 'vouched') return organization === voucher
  const statement = transactionStatement(digestBytes(id))
  const key = fromHex(authentication.publicKey) ?? new Uint8Array()
  return authentication.keyType === 'ed25519'
    ? nativeSuite.verifyEd25519(key, statement, signature)
    : nativeSuite.verifyP256(key, statement, signature)
}
