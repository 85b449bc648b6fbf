import { copyWords, equalBytes, utf8, wordsOf } from '../../base/bytes.ts'
import type {
  BlockHeader,
  BlockRecord,
  Certificate,
  Digest,
  FinalityCertificate,
  PreparedCertificate,
  Receipt,
  ReplicaSignature,
  SealedHeader,
  Value,
  View,
} from '../types/index.ts'
import { LIMITS } from '../types/index.ts'
import { fieldPrefix } from './nested.ts'
import {
  digestBytes,
  headerHash,
  isCount,
  joinedDigests,
  kindNumber,
  kindOfNumber,
  type Sha256,
  taggedHash,
  toDigest,
  valueDigest,
} from './statements.ts'
import { decodeWire, encodeEach, encodeWire, unpinned, wire } from './wire.ts'

/** Encodes a header and hashes the encoding. */
export function sealHeader(sha256: Sha256, header: BlockHeader): SealedHeader {
  const bytes = encodeWire(wire.BlockHeader, {
    height: header.height,
    previous: digestBytes(header.previous),
    value: digestBytes(header.value),
    transactionRoot: digestBytes(header.transactionRoot),
    receiptRoot: digestBytes(header.receiptRoot),
    stateRoot: digestBytes(header.stateRoot),
    timeMs: header.timeMs,
    view: digestBytes(header.view),
    contracts: digestBytes(header.contracts),
    transactions: header.transactions,
  })
  return { header, hash: headerHash(sha256, bytes), bytes }
}

export function decodeHeader(sha256: Sha256, bytes: Uint8Array): SealedHeader | undefined {
  const carried = decodeWire(wire.BlockHeader, bytes)
  if (carried === undefined || !isCount(carried.height) || !isCount(carried.timeMs)) return undefined
  const [previous, value, transactionRoot, receiptRoot, stateRoot, view, contracts] = [
    carried.previous,
    carried.value,
    carried.transactionRoot,
    carried.receiptRoot,
    carried.stateRoot,
    carried.view,
    carried.contracts,
  ].map(toDigest)
  if (previous === undefined || value === undefined || transactionRoot === undefined) return undefined
  if (receiptRoot === undefined || stateRoot === undefined) return undefined
  if (view === undefined || contracts === undefined) return undefined
  const { height, timeMs, transactions } = carried
  const header = {
    height,
    previous,
    value,
    transactionRoot,
    receiptRoot,
    stateRoot,
    timeMs,
    view,
    contracts,
    transactions,
  }
  return { header, hash: headerHash(sha256, bytes), bytes: unpinned(bytes) }
}

/** Converts a certificate to its protobuf form, for messages that nest one. */
export function certificateToWire(certificate: Certificate): wire.Certificate.$Properties {
  return {
    kind: kindNumber(certificate.kind),
    view: certificate.view,
    cid: certificate.cid,
    regency: certificate.regency,
    digest: digestBytes(certificate.digest),
    ...(certificate.kind === 'accept' ? { header: digestBytes(certificate.header) } : {}),
    signatures: certificate.signatures as ReplicaSignature[],
  }
}

export function encodeCertificate(certificate: Certificate): Uint8Array {
  return encodeWire(wire.Certificate, certificateToWire(certificate))
}

/** Parses a certificate. Checks only its form: chain/certificates verifies quorum and signatures. */
export function certificateFromWire(carried: wire.Certificate.$Properties | null | undefined): Certificate | undefined {
  if (carried === null || carried === undefined) return undefined
  const digest = toDigest(carried.digest ?? new Uint8Array())
  const { cid: height = 0, regency = 0, view = 0 } = carried as { cid?: number; regency?: number; view?: number }
  if (digest === undefined || !isCount(height) || !isCount(regency)) return undefined
  const signatures: ReplicaSignature[] = []
  for (const { replica, signature } of carried.signatures ?? []) {
    if (signatures.length >= LIMITS.replicasMax || signature?.length !== 64) return undefined
    signatures.push({ replica: replica ?? 0, signature: unpinned(signature) })
  }
  const signed = { view, cid: height, regency, digest, signatures }
  const kind = kindOfNumber(carried.kind ?? 0)
  const header = carried.header ?? new Uint8Array()
  if (kind === 'write') return header.length === 0 ? { kind, ...signed } : undefined
  const hash = toDigest(header)
  return kind === 'accept' && hash !== undefined ? { kind, ...signed, header: hash } : undefined
}

/** Parses a certificate that proves finality. */
export function finalityFromWire(
  carried: wire.Certificate.$Properties | null | undefined,
): FinalityCertificate | undefined {
  const certificate = certificateFromWire(carried)
  return certificate?.kind === 'accept' ? certificate : undefined
}

/** Parses a certificate that proves a lock. */
export function preparedFromWire(
  carried: wire.Certificate.$Properties | null | undefined,
): PreparedCertificate | undefined {
  const certificate = certificateFromWire(carried)
  return certificate?.kind === 'write' ? certificate : undefined
}

export function decodeFinality(bytes: Uint8Array): FinalityCertificate | undefined {
  return finalityFromWire(decodeWire(wire.Certificate, bytes))
}

export const encodeReceipt = (receipt: Receipt): Uint8Array => encodeReceipts([receipt])[0] as Uint8Array

/** Scratch buffer for the transaction id of the receipt being encoded. */
const idBytes = new Uint8Array(32)
const idWords = wordsOf(idBytes)

/** Encodes many receipts at once. The results are views into one shared buffer. */
export function encodeReceipts(receipts: readonly Receipt[]): Uint8Array[] {
  const ids = joinedDigests(receipts.map(({ transaction }) => transaction))
  return encodeEach(receipts, ({ status, code, detail, result, events }, index, writer) => {
    copyWords(ids, index * idBytes.length, idBytes.length, idWords, 0)
    const message = {
      transaction: idBytes,
      status: status === 'done' ? 0 : 1,
      code,
      detail,
      result,
      events: events as { name: string; data: Uint8Array }[],
    }
    wire.Receipt.encode(message, writer)
  })
}

export function decodeReceipt(bytes: Uint8Array): Receipt | undefined {
  const carried = decodeWire(wire.Receipt, bytes)
  const transaction = carried === undefined ? undefined : toDigest(carried.transaction)
  if (carried === undefined || transaction === undefined || carried.status > 1) return undefined
  return {
    transaction,
    status: carried.status === 0 ? 'done' : 'refused',
    code: carried.code,
    detail: carried.detail,
    result: carried.result,
    events: carried.events.map((event) => ({ name: event.name ?? '', data: event.data ?? new Uint8Array() })),
  }
}

/** Encodes a value and hashes the encoding. */
export function makeValue(sha256: Sha256, timestampMs: number, batches: readonly Digest[]): Value {
  const bytes = encodeWire(wire.Value, { timestampMs, batches: batches.map(digestBytes) })
  return { digest: valueDigest(sha256, bytes), timestampMs, batches, bytes }
}

export function decodeValue(sha256: Sha256, bytes: Uint8Array): Value | undefined {
  const carried = decodeWire(wire.Value, bytes)
  if (carried === undefined || !isCount(carried.timestampMs)) return undefined
  if (carried.batches.length > LIMITS.valueBatchesMax) return undefined
  const batches: Digest[] = []
  for (const bytes of carried.batches) {
    const digest = toDigest(bytes)
    if (digest === undefined) return undefined
    batches.push(digest)
  }
  if (new Set(batches).size !== batches.length) return undefined
  // Require the canonical encoding. Padding would end up in the log and the ledger without counting against any
  // proposal bound.
  const { timestampMs } = carried
  if (!equalBytes(bytes, encodeWire(wire.Value, { timestampMs, batches: carried.batches }))) return undefined
  return { digest: valueDigest(sha256, bytes), timestampMs, batches, bytes: unpinned(bytes) }
}

/**
 * Encodes a block body from the encoded value and batches.
 * @param batches encoded batches, in the order in which the value lists them
 */
export function encodeBlockBody(value: Uint8Array, batches: readonly Uint8Array[]): Uint8Array {
  return encodeWire(wire.BlockBody, { value, batches: batches as Uint8Array[] })
}

/** The number of `BlockBody.batches` in etalon.proto. */
const BATCHES_FIELD = 2

/** Returns the parts of what `encodeBlockBody` returns, without copying the batches. */
export function blockBodyParts(value: Uint8Array, batches: readonly Uint8Array[]): readonly Uint8Array[] {
  const parts = [encodeBlockBody(value, [])]
  for (const batch of batches) parts.push(fieldPrefix(BATCHES_FIELD, batch.length), batch)
  return parts
}

export function decodeBlockBody(
  bytes: Uint8Array,
): { readonly value: Uint8Array; readonly batches: readonly Uint8Array[] } | undefined {
  return decodeWire(wire.BlockBody, bytes)
}

export function recordToWire({ sealed, body, certificate }: BlockRecord): wire.BlockRecord.$Properties {
  return {
    header: sealed.bytes,
    body,
    ...(certificate === undefined ? {} : { certificate: certificateToWire(certificate) }),
  }
}

export function recordFromWire(sha256: Sha256, carried: wire.BlockRecord.$Properties): BlockRecord | undefined {
  const sealed = decodeHeader(sha256, carried.header ?? new Uint8Array())
  const certificate = finalityFromWire(carried.certificate)
  const isMalformed = certificate === undefined && carried.certificate !== null && carried.certificate !== undefined
  if (sealed === undefined || isMalformed) return undefined
  return { sealed, body: carried.body ?? new Uint8Array(), ...(certificate === undefined ? {} : { certificate }) }
}

/** Computes a view's hash, as stored in a block header's `view` field. */
export function viewHash(sha256: Sha256, view: View): Uint8Array {
  const replicas = view.replicas.map(({ id, organization, consensusKey, peerId }) => [
    id,
    organization,
    consensusKey,
    peerId,
  ])
  return taggedHash(sha256, 'etalon/view/1', utf8(JSON.stringify([view.id, replicas])))
}
