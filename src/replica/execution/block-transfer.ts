import { isCertificateOf, OMITTED, openBody, openPartialBody } from '../../protocol/chain/index.ts'
import type {
  Batch,
  BlockRecord,
  Digest,
  FinalityCertificate,
  SealedHeader,
  Value,
} from '../../protocol/types/index.ts'
import type { ReplicaContext } from '../context.ts'
import type { Ingress } from '../peering/index.ts'

/** A block from a peer whose header, value and batches are consistent. Its finality has not been verified yet. */
export interface CarriedBlock {
  readonly sealed: SealedHeader
  readonly value: Value
  readonly batches: readonly Batch[]
  /** The block's own certificate, not verified. */
  readonly certificate?: FinalityCertificate
}

/** Consecutive blocks, with the certificate of the last one. */
export interface CarriedSegment {
  readonly blocks: readonly CarriedBlock[]
  readonly certificate: FinalityCertificate
}

export interface CarriedRun {
  readonly segments: readonly CarriedSegment[]
}

/** Looks up a batch by digest. Returns `undefined` if this replica does not hold it. */
export type FindBatch = (digest: Digest) => Batch | undefined

/**
 * Decodes and validates a peer's blocks. It stops before the first one that has no body, is invalid, omits a batch that
 * `find` cannot supply, or does not extend the previous one.
 */
export function openChain(
  context: ReplicaContext,
  ingress: Ingress,
  records: readonly BlockRecord[],
  find: FindBatch,
): readonly CarriedBlock[] {
  const blocks: CarriedBlock[] = []
  for (const record of records) {
    if (record.body.length === 0 && blocks.length > 0) break
    const below = blocks.at(-1)?.sealed
    if (below !== undefined && record.sealed.header.previous !== below.hash) {
      ingress.reject('bad-block')
      break
    }
    const block = openBlock(context, ingress, record, find)
    if (block === undefined) break
    blocks.push(block)
  }
  return blocks
}

/**
 * Splits blocks into segments that each end with a certificate, so that only about one certificate per window has to be
 * verified. It splits at the last certificate in each window, and at the end of each view.
 */
export function cutAtCertificates(all: readonly CarriedBlock[], window: number): readonly CarriedSegment[] {
  const segments: CarriedSegment[] = []
  let start = 0
  for (const [i, { certificate }] of all.entries()) {
    if (certificate === undefined) continue
    const next = all.slice(i + 1, start + window).findLast((later) => later.certificate !== undefined)
    if (next?.certificate?.view === certificate.view) continue
    segments.push({ blocks: all.slice(start, i + 1), certificate })
    start = i + 1
  }
  return segments
}

/**
 * Decodes and validates a peer's block. Rejects it if the body or the certificate does not match the header.
 * @param find supplies the batches that the body omits. Without it, the body must be complete
 * @returns `undefined` if the block is invalid, or omits a batch that `find` cannot supply
 */
export function openBlock(
  context: ReplicaContext,
  ingress: Ingress,
  record: BlockRecord,
  find?: FindBatch,
): CarriedBlock | undefined {
  const { sealed, certificate } = record
  const opened = find === undefined ? openBody(context, record) : openPartialBody(context, record, find)
  const isOwn = certificate === undefined || isCertificateOf(certificate, sealed)
  // This is not the peer's fault. It omitted a batch because the request listed that batch as held, but this replica
  // has dropped the batch since. The next request will not list it.
  if ('problem' in opened && opened.refused === OMITTED) return undefined
  if ('problem' in opened || !isOwn) return ingress.reject('bad-block')
  const batches: Batch[] = []
  for (const one of opened.batches) {
    const batch = 'signature' in one ? ingress.batchOfBlock(one, sealed.header.height) : one.batch
    if (batch === undefined) return undefined
    batches.push(batch)
  }
  return { sealed, value: opened.value, batches, ...(certificate === undefined ? {} : { certificate }) }
}
