import type { ReplicaCore } from '../../../consensus/index.ts'
import { omitBatches } from '../../../protocol/chain/index.ts'
import type { FetchReply, FetchRequest } from '../../../protocol/codec/frame.ts'
import type { Sha256 } from '../../../protocol/codec/statements.ts'
import { type BlockRecord, LIMITS } from '../../../protocol/types/index.ts'
import type { BatchStore, Chain } from '../../execution/index.ts'

/** Estimated overhead per block, counted against a reply's size limit, in bytes. */
const RECORD_OVERHEAD_BYTES = 1_024

/**
 * A reply takes no further block bodies once the blocks read for it exceed this many bytes. The count includes batches
 * that are left out of the reply because the peer already has them.
 */
const READ_BYTES_MAX = 8 * 1024 * 1024

/**
 * A reply, and the bytes read to produce it. The peer's budget is charged the encoded reply's size or `readBytes`,
 * whichever is larger.
 */
export interface Answered {
  readonly reply: FetchReply
  readonly readBytes: number
}

/** The places in which to look for requested data. */
export interface Holdings {
  readonly store: BatchStore
  readonly core: Pick<ReplicaCore, 'value'>
  readonly chain: Pick<Chain, 'records'>
}

/**
 * Answers a fetch with the available data, up to the size limit. The peer requests the rest again.
 * @param blocksBytesMax size limit of the blocks, in bytes
 * @returns `undefined` if there is nothing to send
 */
export function answerFetch(
  request: FetchRequest,
  { store, core, chain }: Holdings,
  sha256: Sha256,
  blocksBytesMax: number,
): Answered | undefined {
  let bytes = 0
  const fits = (size: number, bytesMax: number = LIMITS.fetchReplyBytesMax): boolean => {
    bytes += size
    return bytes <= bytesMax
  }
  const batches: Uint8Array[] = []
  for (const digest of request.batches) {
    const batch = store.encoded(digest)
    if (batch !== undefined && fits(batch.length)) batches.push(batch)
  }
  const values: Uint8Array[] = []
  for (const digest of request.values) {
    const value = core.value(digest)
    if (value !== undefined && fits(value.bytes.length)) values.push(value.bytes)
  }
  const { blocks, readBytes } = answerBlocks(request, chain, (size) => fits(size, blocksBytesMax), sha256)
  const isEmpty = batches.length + values.length + blocks.length === 0
  return isEmpty ? undefined : { reply: { batches, values, blocks }, readBytes }
}

function answerBlocks(
  { fromHeight, toHeight, held }: FetchRequest,
  chain: Pick<Chain, 'records'>,
  fits: (size: number) => boolean,
  sha256: Sha256,
): { readonly blocks: readonly BlockRecord[]; readonly readBytes: number } {
  if (fromHeight === 0 || toHeight < fromHeight) return { blocks: [], readBytes: 0 }
  // If the last block has no certificate of its own, the reply also includes at least the headers up to the next
  // certificate.
  const last = fromHeight + LIMITS.fetchBlocksMax - 1
  const isHeld = new Set(held)
  const records: BlockRecord[] = []
  let readBytes = 0
  const chosen = chain.records(fromHeight, Math.min(toHeight, last), (whole) => {
    const record = omitBatches(sha256, whole, isHeld)
    records.push(record)
    readBytes += whole.body.length
    const { sealed, body } = record
    const isWithin = sealed.header.height <= last && readBytes <= READ_BYTES_MAX
    return isWithin && fits(body.length + sealed.bytes.length + RECORD_OVERHEAD_BYTES)
  })
  return { blocks: chosen.map((record, i) => (record.body.length === 0 ? record : (records[i] ?? record))), readBytes }
}
