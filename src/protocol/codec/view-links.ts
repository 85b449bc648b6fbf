import { fromBase64, fromHex, fromUtf8, toBase64, toHex, utf8 } from '../../base/bytes.ts'
import type {
  Finality,
  FinalityCertificate,
  Member,
  ProvenRecord,
  Recovery,
  RecoverySignature,
  ReplicaId,
  ReplicaInfo,
  ReplicaSignature,
  SealedHeader,
  TimeMs,
  View,
  ViewId,
  ViewLink,
} from '../types/index.ts'
import { LIMITS } from '../types/index.ts'
import { decodeHeader } from './block.ts'
import { NO_REGENCY } from './format-2.ts'
import type { Sha256 } from './statements.ts'
import { isTooDenseForLinks } from './view-links-density.ts'

/** Certificates and view links as JSON documents, used in receipt files and API answers. */

/** A certificate as JSON, with binary data in base64. */
export interface CertificateDocument {
  readonly view: ViewId
  /** The regency in which the certificate was signed. Absent in files of the format-2 release. */
  readonly regency: number
  /** The signatures of a quorum. */
  readonly signatures: readonly {
    readonly replica: ReplicaId
    /** The replica's signature on its ACCEPT, in base64. */
    readonly signature: string
  }[]
}

export function certificateDocument({ view, regency, signatures }: FinalityCertificate): CertificateDocument {
  const signed = signatures.map(({ replica, signature }) => ({ replica, signature: toBase64(signature) }))
  return { view, ...(regency === NO_REGENCY ? {} : { regency }), signatures: signed } as CertificateDocument
}

/**
 * Truncates a list to one item more than its limit. That bounds the work, and verification still rejects the list as
 * too long.
 */
export const cutAfter = <T>(items: readonly T[], lengthMax: number): readonly T[] => items.slice(0, lengthMax + 1)

/**
 * Parses the certificate of a header from its document. Drops a signature that is not base64, so it counts as missing.
 */
export function readCertificateDocument(
  { view, regency = NO_REGENCY, signatures }: CertificateDocument,
  sealed: SealedHeader,
): FinalityCertificate {
  const read: ReplicaSignature[] = cutAfter(signatures, LIMITS.replicasMax).flatMap(({ replica, signature }) => {
    const bytes = fromBase64(signature)
    return bytes === undefined ? [] : [{ replica: Number(replica), signature: bytes }]
  })
  return certificateOf(sealed, { view: Number(view), regency: Number(regency), signatures: read })
}

/** Builds a full certificate, taking its height, value digest and header hash from the header. */
export const certificateOf = (
  { header, hash }: SealedHeader,
  signed: Pick<FinalityCertificate, 'view' | 'regency' | 'signatures'>,
): FinalityCertificate => ({ kind: 'accept', cid: header.height, digest: header.value, header: hash, ...signed })

/** Proof that a header is final, as a document. `headers` is present when the certificate is for a higher height. */
export interface FinalityDocument {
  readonly certificate: CertificateDocument
  /** Encoded headers in base64, in ascending order, up to the certified one. */
  readonly headers?: readonly string[]
}

export function finalityDocument({ certificate, headers }: Finality): FinalityDocument {
  const document = certificateDocument(certificate)
  return headers.length === 0
    ? { certificate: document }
    : { headers: headers.map(({ bytes }) => toBase64(bytes)), certificate: document }
}

/** Parses a proof of finality without verifying it. @returns `undefined` if a header does not decode */
export function readFinalityDocument(
  sha256: Sha256,
  { certificate, headers: encoded = [] }: FinalityDocument,
  sealed: SealedHeader,
): Finality | undefined {
  const headers: SealedHeader[] = []
  for (const text of cutAfter(encoded, LIMITS.windowMax)) {
    const bytes = fromBase64(text)
    const header = bytes && decodeHeader(sha256, bytes)
    if (header === undefined) return undefined
    headers.push(header)
  }
  return { headers, certificate: readCertificateDocument(certificate, headers.at(-1) ?? sealed) }
}

/** A link to the next view as JSON, with binary data in base64. */
export interface ViewLinkDocument {
  readonly view: ViewId
  readonly replicas: readonly Omit<ReplicaInfo, 'addresses'>[]
  /** The last header before the view, in base64. */
  readonly header: string
  readonly certificate: CertificateDocument
  readonly recovery?: RecoveryDocument
}

/** A recovery as JSON. */
export interface RecoveryDocument {
  /** The reason that the administrators gave. */
  readonly reason: string
  readonly timeMs: TimeMs
  readonly signatures: readonly RecoverySignatureDocument[]
}

/** A signature of a recovery as JSON. */
export interface RecoverySignatureDocument extends Pick<Member, 'keyType' | 'publicKey'> {
  /** Id of the administrator's organization. */
  readonly organization: string
  /** Signature of the recovery statement, in base64. */
  readonly signature: string
  readonly key: ProvenRecordDocument
  readonly standing: ProvenRecordDocument
}

/** A state record with its proof. */
export interface ProvenRecordDocument {
  /** The record, in base64. */
  readonly value: string
  /** Siblings in hexadecimal; null for an empty subtree. */
  readonly siblings: readonly (string | null)[]
}

export function provenRecordDocument({ value, siblings }: ProvenRecord): ProvenRecordDocument {
  return { value: toBase64(value), siblings: siblings.map((hash) => (hash === undefined ? null : toHex(hash))) }
}

/** @returns `undefined` if the document is malformed */
export function readProvenRecord({ value, siblings }: ProvenRecordDocument): ProvenRecord | undefined {
  const bytes = fromBase64(value)
  if (bytes === undefined || siblings.length > TREE_DEPTH) return undefined
  const hashes = siblings.map((text) => (text === null ? undefined : fromHex(text, 32)))
  const isMalformed = hashes.some((hash, i) => hash === undefined && siblings[i] !== null)
  return isMalformed ? undefined : { value: bytes, siblings: hashes }
}

/** Depth of the state tree, which is also the maximum length of a Merkle proof. */
export const TREE_DEPTH = 256

function recoveryDocument({ reason, timeMs, signatures }: Recovery): RecoveryDocument {
  const documents = signatures.map(({ organization, keyType, publicKey, signature, key, standing }) => ({
    organization,
    keyType,
    publicKey,
    signature: toBase64(signature),
    key: provenRecordDocument(key),
    standing: provenRecordDocument(standing),
  }))
  return { reason, timeMs, signatures: documents }
}

function readRecovery({ reason, timeMs, signatures }: RecoveryDocument): Recovery | undefined {
  if (signatures.length > LIMITS.replicasMax) return undefined
  const read = signatures.map(readRecoverySignature)
  if (read.includes(undefined)) return undefined
  return { reason: String(reason), timeMs: Number(timeMs), signatures: read as RecoverySignature[] }
}

export function readRecoverySignature(document: RecoverySignatureDocument): RecoverySignature | undefined {
  const signature = fromBase64(document.signature)
  const key = readProvenRecord(document.key)
  const standing = readProvenRecord(document.standing)
  if (signature === undefined || key === undefined || standing === undefined) return undefined
  const keyType = document.keyType === 'p256' ? 'p256' : 'ed25519'
  const { organization, publicKey } = document
  return { organization: String(organization), keyType, publicKey: String(publicKey), signature, key, standing }
}

/** Converts a view link to JSON. Addresses are omitted, because the view hash does not cover them. */
export function viewLinkDocument({ view, sealed, certificate, recovery }: ViewLink): ViewLinkDocument {
  return {
    view: view.id,
    replicas: view.replicas.map(({ id, organization, consensusKey, peerId }) => ({
      id,
      organization,
      consensusKey,
      peerId,
    })),
    header: toBase64(sealed.bytes),
    certificate: certificateDocument(certificate),
    ...(recovery === undefined ? {} : { recovery: recoveryDocument(recovery) }),
  }
}

/**
 * Parses a link without verifying it. May throw if the document has the wrong JSON shape.
 * @returns `undefined` if its header or recovery cannot be decoded, or it lists too many replicas
 */
export function readViewLink(sha256: Sha256, document: ViewLinkDocument): ViewLink | undefined {
  const bytes = fromBase64(document.header)
  const sealed = bytes && decodeHeader(sha256, bytes)
  if (sealed === undefined || document.replicas.length > LIMITS.replicasMax) return undefined
  const replicas = document.replicas.map(({ id, organization, consensusKey, peerId }) => ({
    id: Number(id),
    organization: String(organization),
    consensusKey: String(consensusKey),
    peerId: String(peerId),
    addresses: [],
  }))
  const view: View = { id: Number(document.view), replicas }
  const link = { view, sealed, certificate: readCertificateDocument(document.certificate, sealed) }
  if (document.recovery === undefined) return link
  const recovery = readRecovery(document.recovery)
  return recovery && { ...link, recovery }
}

/** Encodes several links as UTF-8 JSON; no bytes for an empty list. */
export function encodeViewLinks(links: readonly ViewLink[]): Uint8Array {
  return links.length === 0 ? new Uint8Array() : utf8(JSON.stringify(links.map(viewLinkDocument)))
}

/**
 * Maximum number of view links per response.
 * @limit links. Beyond the limit: Request the rest with `after`.
 */
export const PAGE_LINKS_MAX = 100
/**
 * Maximum number of view links in a receipt, a state file or a snapshot.
 * @limit links. Beyond the limit: It is rejected.
 */
const CHAIN_LINKS_MAX = 65_536

/** The well-formed links at the start of a list. They are not verified yet. */
export interface LinkList {
  readonly links: readonly ViewLink[]
  /** Why the rest of the list was not read. */
  readonly problem?: string
}

/**
 * Parses a list of links from another party, and stops at the first bad one. Never throws. The views must be
 * consecutive, or a sender could have one valid link verified thousands of times.
 */
export function readViewLinks(sha256: Sha256, documents: unknown, countMax = CHAIN_LINKS_MAX): LinkList {
  const links: ViewLink[] = []
  if (!Array.isArray(documents)) return { links, problem: 'the view links are not a list' }
  if (documents.length > countMax) return { links, problem: `there are more than ${countMax} view links` }
  for (const document of documents) {
    const link = wellFormedLink(sha256, document)
    if (link === undefined) return { links, problem: 'a link to a view cannot be read' }
    const previous = links.at(-1)?.view.id
    if (previous !== undefined && link.view.id !== previous + 1)
      return { links, problem: `the link to view ${link.view.id} follows the link to view ${previous}` }
    links.push(link)
  }
  return { links }
}

function wellFormedLink(sha256: Sha256, document: ViewLinkDocument): ViewLink | undefined {
  try {
    const link = readViewLink(sha256, document)
    return link?.certificate.signatures.length === document.certificate.signatures.length ? link : undefined
  } catch {
    return undefined
  }
}

function parsedList(bytes: Uint8Array): unknown {
  try {
    return bytes.length === 0 ? [] : JSON.parse(fromUtf8(bytes) ?? '')
  } catch {
    return undefined
  }
}

/** Decodes links from another party. Returns `undefined` if any is malformed. Nothing is verified yet. */
export function decodeViewLinks(sha256: Sha256, bytes: Uint8Array): readonly ViewLink[] | undefined {
  if (isTooDenseForLinks(bytes)) return undefined
  const { links, problem } = readViewLinks(sha256, parsedList(bytes))
  return problem === undefined ? links : undefined
}

/**
 * Decodes links from a replica's own ledger. Their views need not be consecutive. Links that `readViewLink` cannot
 * decode are skipped, because an early release may have stored malformed links from a peer. Returns `undefined` if the
 * JSON is invalid or has the wrong shape.
 */
export function decodeStoredLinks(sha256: Sha256, bytes: Uint8Array): readonly ViewLink[] | undefined {
  try {
    return (parsedList(bytes) as readonly ViewLinkDocument[]).flatMap(
      (document) => readViewLink(sha256, document) ?? [],
    )
  } catch {
    return undefined
  }
}
