import { fromBase64, toBase64, toHex } from '../../base/bytes.ts'
import { type Finality, LIMITS, type Receipt, type SealedHeader } from '../types/index.ts'
import { decodeHeader, decodeReceipt } from './block.ts'
import { type ReceiptDocument, readable } from './proven-receipt.ts'
import { isSameJson } from './same-json.ts'
import type { Sha256 } from './statements.ts'
import { type FinalityDocument, finalityDocument, readFinalityDocument } from './view-links.ts'

/** A final block with everything needed to verify its receipts, except the links to its view. */
export interface ProvenBlock {
  readonly sealed: SealedHeader
  readonly finality: Finality
  /** Encoded receipts, in the order of execution. */
  readonly receipts: readonly Uint8Array[]
}

const FORMAT = 'etalon-block-1'

/** A block as JSON. The readable fields repeat the encoded parts in `proof`. */
export interface ProvenBlockDocument extends Pick<ReceiptDocument, 'network' | 'height' | 'time'> {
  /** Name and version of the file format. */
  readonly format: typeof FORMAT
  /** Hash of the header, in hexadecimal. */
  readonly hash: string
  /** The receipts, in execution order. */
  readonly transactions: readonly (Pick<ReceiptDocument, 'result' | 'events'> & {
    readonly [Name in keyof Pick<Receipt, 'status' | 'code' | 'detail'>]: Receipt[Name] | undefined
  } & {
    /** Id of the transaction. */
    readonly id: string | undefined
  })[]
  readonly proof: FinalityDocument & {
    /** The encoded header, in base64. */
    readonly header: string
    /** The encoded receipts, in base64. */
    readonly receipts: readonly string[]
  }
}

/**
 * Formats a block in canonical form. A verifier regenerates the document from its proof and compares the two, so the
 * readable fields cannot be forged.
 */
export function provenBlockDocument(
  networkId: Uint8Array,
  { sealed, finality, receipts }: ProvenBlock,
): ProvenBlockDocument {
  return {
    format: FORMAT,
    network: toHex(networkId),
    height: sealed.header.height,
    time: new Date(sealed.header.timeMs).toISOString(),
    hash: sealed.hash,
    transactions: receipts.map(transactionDocument),
    proof: { header: toBase64(sealed.bytes), ...finalityDocument(finality), receipts: receipts.map(toBase64) },
  }
}

function transactionDocument(bytes: Uint8Array): ProvenBlockDocument['transactions'][number] {
  const receipt = decodeReceipt(bytes)
  return {
    id: receipt?.transaction,
    status: receipt?.status,
    code: receipt?.code,
    detail: receipt?.detail,
    result: receipt === undefined ? null : readable(receipt.result),
    events: (receipt?.events ?? []).map(({ name, data }) => ({ name, data: readable(data) })),
  }
}

/**
 * Reads only a block's header and its proof of finality. Returns `undefined` if they cannot be decoded, and may throw
 * if the proof has the wrong JSON shape.
 */
export function readBlockHead(
  sha256: Sha256,
  proof: ProvenBlockDocument['proof'],
): Omit<ProvenBlock, 'receipts'> | undefined {
  const headerBytes = fromBase64(proof.header)
  const sealed = headerBytes && decodeHeader(sha256, headerBytes)
  const finality = sealed && readFinalityDocument(sha256, proof, sealed)
  return sealed && finality && { sealed, finality }
}

/**
 * Reads a block without verifying its proof. Returns `undefined` unless the document contains exactly what
 * `provenBlockDocument` returns.
 */
export function readProvenBlock(sha256: Sha256, networkId: Uint8Array, document: unknown): ProvenBlock | undefined {
  try {
    const { format, proof } = document as ProvenBlockDocument
    if (format !== FORMAT) return undefined
    const head = readBlockHead(sha256, proof)
    if (head === undefined) return undefined
    if (proof.receipts.length > LIMITS.valueBatchesMax * LIMITS.batchTransactionsMax) return undefined
    const receipts: Uint8Array[] = []
    for (const text of proof.receipts) {
      const bytes = fromBase64(text)
      if (bytes === undefined) return undefined
      receipts.push(bytes)
    }
    const block = { ...head, receipts }
    return isSameJson(provenBlockDocument(networkId, block), document) ? block : undefined
  } catch {
    // The cast above is unchecked, so a document with the wrong shape may throw at any step.
    return undefined
  }
}
