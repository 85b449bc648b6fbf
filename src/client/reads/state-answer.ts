import { fromBase64, fromHex, fromUtf8, toBase64, toHex } from '../../base/bytes.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { EtalonError } from '../../base/errors.ts'
import { decodeHeader } from '../../protocol/codec/block.ts'
import { isFormat2 } from '../../protocol/codec/format-2.ts'
import { isSameJson } from '../../protocol/codec/same-json.ts'
import {
  cutAfter,
  type FinalityDocument,
  finalityDocument,
  readFinalityDocument,
  TREE_DEPTH,
} from '../../protocol/codec/view-links.ts'
import type { StateProof } from '../../protocol/ports.ts'
import type { Digest, Finality, Height, ReplicaId, SealedHeader } from '../../protocol/types/index.ts'
import type { LightClient } from '../light-client.ts'

/** A value, or its absence, verified against a final header or the genesis header. */
export interface VerifiedState {
  readonly height: Height
  readonly value: unknown
}

/** A verified state answer. Only `replica` is unproven: it is the id that the responder claims. */
export interface StateAnswer extends VerifiedState {
  readonly replica: ReplicaId
  /** Hash of the view that the header names for the next height. */
  readonly nextView?: Digest
}

interface StateDocument extends Omit<FinalityDocument, 'certificate'> {
  readonly replica: number
  readonly header: string
  readonly value: string | null
  /** The finality certificate, or `null` for the genesis state. */
  readonly certificate: FinalityDocument['certificate'] | null
  readonly proof: {
    readonly siblings: readonly (string | null)[]
    readonly other?: { readonly keyHash: string; readonly valueHash: string }
  }
}

/**
 * Thrown when a response is certified by a view that this client does not know yet, or shows that such a view exists.
 */
export class UnknownView extends Error {
  override readonly name = 'UnknownView'
}

/** The verified parts of an answer. */
interface ProvenAnswer {
  readonly sealed: SealedHeader
  /** The proof that the header is final. Absent for the genesis state. */
  readonly finality: Finality | undefined
  readonly value: Uint8Array | undefined
  readonly proof: StateProof
}

/** Parses the answer to GET /v1/state and verifies its proof. @throws EtalonError `client/unproven`; UnknownView */
export function readStateAnswer(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  key: string,
  answer: Record<string, unknown>,
): StateAnswer {
  const document = answer as unknown as StateDocument
  const proven = proveAnswer(light, sha256, key, document)
  return { ...stateOf(proven), replica: document.replica, nextView: proven.sealed.header.view }
}

/** Returns an answer unless it is older than requested. @throws EtalonError `client/unproven` */
export function atLeast<T extends { readonly height: Height }>(least: Height, answer: T): T {
  if (answer.height < least) throw unproven(`the answer is from height ${answer.height}, which is older than requested`)
  return answer
}

/**
 * Verifies an answer stored in a file. Unlike `readStateAnswer`, it rejects any field that the proof does not cover.
 * @throws EtalonError `client/unproven`; UnknownView
 */
export function readFiledAnswer(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  key: string,
  answer: Record<string, unknown>,
): VerifiedState {
  const proven = proveAnswer(light, sha256, key, answer as unknown as StateDocument)
  // Files from the format-2 release also contain the id of the replica that answered, so allow that field in them.
  const { replica, ...covered } = answer
  const filed = isFormat2(light.genesis) && Number.isSafeInteger(replica) ? covered : answer
  if (!isSameJson(filedAnswer(key, proven), filed))
    throw unproven('it contains something that the proof does not cover')
  return stateOf(proven)
}

/** Verifies a response and returns it in the form that is stored in files, which omits the responding replica's id. */
export function fileAnswer(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  key: string,
  answer: Record<string, unknown>,
): VerifiedState & { readonly document: Readonly<Record<string, unknown>> } {
  const proven = proveAnswer(light, sha256, key, answer as unknown as StateDocument)
  return { ...stateOf(proven), document: filedAnswer(key, proven) }
}

function proveAnswer(
  light: LightClient,
  sha256: CryptoSuite['sha256'],
  key: string,
  document: StateDocument,
): ProvenAnswer {
  const bytes = (text: string | null): Uint8Array | undefined => (text === null ? undefined : fromBase64(text))
  const header = bytes(document.header)
  const sealed = header && decodeHeader(sha256, header)
  if (sealed === undefined) throw unproven('the header cannot be read')
  const value = bytes(document.value)
  const finality = finalityOf(sha256, document, sealed)
  if ((finality?.certificate.view ?? 0) > light.newestView) throw new UnknownView()
  const proof = proofOf(document)
  const problem = light.stateProblem(sealed, finality, key, value, proof)
  if (problem !== undefined) throw unproven(problem)
  return { sealed, finality, value, proof }
}

function stateOf({ sealed, value }: ProvenAnswer): VerifiedState {
  const json = value && fromUtf8(value)
  return { height: sealed.header.height, value: json === undefined ? undefined : JSON.parse(json) }
}

function filedAnswer(key: string, { sealed, finality, value, proof }: ProvenAnswer): Readonly<Record<string, unknown>> {
  const { other } = proof
  return {
    height: sealed.header.height,
    key,
    value: value === undefined ? null : toBase64(value),
    proof: {
      siblings: proof.siblings.map((sibling) => (sibling === undefined ? null : toHex(sibling))),
      ...(other === undefined ? {} : { other: { keyHash: toHex(other.keyHash), valueHash: toHex(other.valueHash) } }),
    },
    header: toBase64(sealed.bytes),
    ...(finality === undefined ? { certificate: null } : finalityDocument(finality)),
  }
}

function finalityOf(
  sha256: CryptoSuite['sha256'],
  { certificate, ...document }: StateDocument,
  sealed: SealedHeader,
): Finality | undefined {
  if (certificate === null) return undefined
  const finality = readFinalityDocument(sha256, { ...document, certificate }, sealed)
  if (finality === undefined) throw unproven('a header that leads to the certificate cannot be read')
  return finality
}

function proofOf({ proof }: StateDocument): StateProof {
  const bytes = (hex: string): Uint8Array => fromHex(hex, 32) ?? new Uint8Array()
  const siblings = cutAfter(proof.siblings, TREE_DEPTH).map((hex) => (hex === null ? undefined : bytes(hex)))
  if (proof.other === undefined) return { siblings }
  return { siblings, other: { keyHash: bytes(proof.other.keyHash), valueHash: bytes(proof.other.valueHash) } }
}

export const unproven = (problem: string): EtalonError => new EtalonError('client/unproven', problem)
