import { MerkleTree } from '../../base/crypto/index.ts'
import { decodeBlockBody, decodeValue, encodeBlockBody } from '../codec/block.ts'
import type { Sha256 } from '../codec/statements.ts'
import { type CarriedBatch, type CodecContext, decodeBatch, isRefused, type Refused } from '../codec/transaction.ts'
import type { Batch, BlockRecord, Digest, Transaction, Value } from '../types/index.ts'

/** A decoded block body: the decided value, and its batches in order. */
export interface OpenedBody<B = CarriedBatch> {
  readonly value: Value
  readonly batches: readonly B[]
}

/** Why a block body is invalid. @property refused the error code, if a batch failed to decode */
export interface BodyProblem {
  readonly problem: string
  readonly refused?: string
}

type Body = Pick<BlockRecord, 'sealed' | 'body'>

/**
 * Decodes a block body and checks it against the header. The header must contain the value's digest, and the value must
 * contain the batches' digests. Does not verify signatures.
 */
export const openBody = (context: CodecContext, block: Body): OpenedBody | BodyProblem =>
  open(context, block, (bytes) => decodeBatch(context, bytes))

/** Decodes a block body whose header is lost. Nothing shows that its value was decided. */
export const openBodyAlone = (context: CodecContext, body: Uint8Array): OpenedBody | BodyProblem =>
  open(context, { body }, (bytes) => decodeBatch(context, bytes))

/** Error code for a block body that omits a batch which the receiver does not have. */
export const OMITTED = 'batch/omitted'

/**
 * Like `openBody`, but allows empty placeholders for batches that the receiver already has.
 * @param find looks up such a batch
 */
export const openPartialBody = (
  context: CodecContext,
  block: Body,
  find: (digest: Digest) => Batch | undefined,
): OpenedBody<CarriedBatch | { readonly batch: Batch }> | BodyProblem =>
  open(context, block, (bytes, digest) => {
    if (bytes.length > 0) return decodeBatch(context, bytes)
    const batch = find(digest)
    return batch === undefined ? { refused: OMITTED, detail: 'omitted, and not held here' } : { batch }
  })

/** Returns the block with empty placeholders for the batches that the receiver already has. */
export function omitBatches(sha256: Sha256, block: BlockRecord, held: ReadonlySet<Digest>): BlockRecord {
  const carried = held.size === 0 ? undefined : decodeBlockBody(block.body)
  const value = carried && decodeValue(sha256, carried.value)
  if (carried === undefined || value === undefined) return block
  const batches = carried.batches.map((bytes, i) => (held.has(value.batches[i] ?? '') ? new Uint8Array() : bytes))
  return { ...block, body: encodeBlockBody(carried.value, batches) }
}

function open<B extends { readonly batch: Batch }>(
  context: CodecContext,
  { sealed, body }: Pick<Body, 'body'> & Partial<Body>,
  openBatch: (bytes: Uint8Array, digest: Digest) => B | Refused,
): OpenedBody<B> | BodyProblem {
  const carried = decodeBlockBody(body)
  const value = carried && decodeValue(context.sha256, carried.value)
  if (carried === undefined || value === undefined) return { problem: 'the body cannot be read' }
  if (sealed !== undefined && value.digest !== sealed.header.value)
    return { problem: 'the value is not the one that was decided' }
  if (carried.batches.length !== value.batches.length) return { problem: 'the body lacks batches' }
  const batches: B[] = []
  for (const [i, digest] of value.batches.entries()) {
    const batch = openBatch(carried.batches[i] as Uint8Array, digest)
    if (isRefused(batch)) return { problem: `batch ${i}: ${batch.detail}`, refused: batch.refused }
    if (batch.batch.digest !== digest) return { problem: `batch ${i} is not the one that was decided` }
    batches.push(batch)
  }
  return { value, batches }
}

/** Builds the tree of a block's transactions: RFC 6962 over the encoded envelopes, signatures included. */
export const transactionTree = (sha256: Sha256, transactions: readonly Pick<Transaction, 'bytes'>[]): MerkleTree =>
  MerkleTree.ofData(
    sha256,
    transactions.map(({ bytes }) => bytes),
  )
