import { equalBytes } from '../../base/bytes.ts'
import {
  type Base,
  type Certificate,
  LIMITS,
  type Lock,
  type Message,
  type MessageKind,
  type Propose,
  type Signed,
  type Stop,
  type StopData,
  type StopReason,
  type Sync,
  type ViewId,
} from '../types/index.ts'
import { certificateFromWire, certificateToWire, decodeValue } from './block.ts'
import {
  bodyDigest,
  digestBytes,
  isCount,
  kindNumber,
  kindOfNumber,
  type Sha256,
  type Statement,
  statementBytes,
  toDigest,
} from './statements.ts'
import type { CodecContext } from './transaction.ts'
import { decodeVote } from './vote.ts'
import { decodeWire, encodeWire, FIELDS_MAX, wire } from './wire.ts'

/** A decoded message with the bytes that its signature must cover. */
export interface CarriedMessage {
  readonly signed: Signed
  readonly statement: Uint8Array
}

/** Placeholder body for votes, whose signatures cover their fields rather than their encoding. */
const NO_BODY = new Uint8Array(0)

const REASONS: readonly StopReason[] = ['unserved', 'barred', 'resign']

/** Encodes the body of a message. */
export function encodeMessageBody(message: Message): Uint8Array {
  switch (message.kind) {
    case 'write':
      return encodeWire(wire.Vote, {
        height: message.height,
        regency: message.regency,
        digest: digestBytes(message.digest),
      })
    case 'accept': {
      const { digest, header } = message
      return encodeWire(wire.Vote, {
        height: message.height,
        regency: message.regency,
        digest: digestBytes(digest),
        header: digestBytes(header),
      })
    }
    case 'propose':
      return encodeWire(wire.Propose, { height: message.height, regency: message.regency, value: message.value.bytes })
    case 'stop': {
      const { regency, reason, start, number } = message
      return encodeWire(wire.Stop, { regency, reason: REASONS.indexOf(reason), start, number })
    }
    case 'stop-data':
      return encodeStopData(message)
    case 'sync':
      return encodeWire(wire.Sync, {
        regency: message.regency,
        stopData: message.stopData.map(withoutProofs),
        proofs: message.proofs.map(certificateToWire),
      })
  }
}

function encodeStopData({ regency, base, locks }: StopData): Uint8Array {
  return encodeWire(wire.StopData, {
    regency,
    baseHeight: base.height,
    baseRegency: base.regency,
    baseDigest: digestBytes(base.digest),
    baseHeader: digestBytes(base.header),
    locks: locks.map((lock) => ({ height: lock.height, regency: lock.regency, digest: digestBytes(lock.digest) })),
  })
}

/**
 * Strips the attached certificates from a STOPDATA, for embedding in a SYNC. The SYNC carries the certificates that it
 * needs in a list of its own, so that none is repeated.
 */
function withoutProofs({ bytes, proofs = [] }: Signed<StopData>): Uint8Array {
  const envelope = proofs.length === 0 ? undefined : decodeWire(wire.Envelope, bytes, FIELDS_MAX.lists)
  return envelope === undefined ? bytes : encodeWire(wire.Envelope, { ...envelope, proofs: [] })
}

/** Returns the bytes that the sender of a message signs. */
export function messageStatement(context: CodecContext, view: ViewId, message: Message, body: Uint8Array): Uint8Array {
  return statementBytes(context.networkId, statementOf(context.sha256, view, message, body))
}

function statementOf(sha256: Sha256, view: ViewId, message: Message, body: Uint8Array): Statement {
  const { kind, regency } = message
  switch (message.kind) {
    case 'write':
      return { view, kind, regency, height: message.height, digest: message.digest }
    case 'accept':
      return { view, kind, regency, height: message.height, digest: message.digest, header: message.header }
    case 'propose':
      return { view, kind, regency, height: message.height, digest: message.value.digest }
    case 'stop':
    case 'stop-data':
    case 'sync':
      return { view, kind, regency, height: 0, digest: bodyDigest(sha256, body) }
  }
}

/** @param proofs certificates attached to a STOPDATA, which the signature does not cover */
export function encodeEnvelope(
  kind: MessageKind,
  sender: number,
  view: ViewId,
  body: Uint8Array,
  signature: Uint8Array,
  proofs: readonly Certificate[] = [],
): Uint8Array {
  const beside = proofs.map(certificateToWire)
  return encodeWire(wire.Envelope, { kind: kindNumber(kind), sender, view, body, signature, proofs: beside })
}

/**
 * Decodes a consensus message and checks its bounds. Returns `undefined` if it is malformed, or not in the canonical
 * encoding that `encodeEnvelope` produces. Does not verify signatures.
 */
export function decodeEnvelope(context: CodecContext, bytes: Uint8Array): CarriedMessage | undefined {
  if (bytes.length > LIMITS.envelopeBytesMax) return undefined
  const vote = decodeVote(bytes)
  if (vote !== undefined)
    return { signed: vote, statement: messageStatement(context, vote.view, vote.message, NO_BODY) }
  const envelope = decodeWire(wire.Envelope, bytes, FIELDS_MAX.lists)
  if (envelope === undefined || envelope.signature.length !== 64) return undefined
  const kind = kindOfNumber(envelope.kind)
  if (kind === undefined || kind === 'batch' || kind === 'write' || kind === 'accept') return undefined
  const message = decodeBody(context, kind, envelope.body)
  const proofs = certificatesFromWire(envelope.proofs)
  if (message === undefined || proofs === undefined || (kind !== 'stop-data' && proofs.length > 0)) return undefined
  const { sender, view, signature } = envelope
  // Require the canonical encoding, because correct replicas embed each other's messages. A single padded STOPDATA
  // could make a SYNC too large (rule R6).
  const canonical = encodeEnvelope(kind, sender, view, encodeMessageBody(message), signature, proofs)
  if (!equalBytes(bytes, canonical)) return undefined
  return {
    signed: { sender, view, message, signature, bytes, ...(proofs.length === 0 ? {} : { proofs }) },
    statement: messageStatement(context, view, message, envelope.body),
  }
}

/** Decodes a message's certificates. There can be at most one per height in the window, plus one for the base. */
function certificatesFromWire(carried: readonly wire.Certificate.$Properties[]): readonly Certificate[] | undefined {
  if (carried.length > LIMITS.windowMax + 1) return undefined
  const certificates: Certificate[] = []
  for (const one of carried) {
    const certificate = certificateFromWire(one)
    if (certificate === undefined) return undefined
    certificates.push(certificate)
  }
  return certificates
}

function decodeBody(
  context: CodecContext,
  kind: Exclude<MessageKind, 'write' | 'accept'>,
  body: Uint8Array,
): Message | undefined {
  switch (kind) {
    case 'propose':
      return decodePropose(context, body)
    case 'stop':
      return decodeStop(body)
    case 'stop-data':
      return decodeStopData(body)
    case 'sync':
      return decodeSync(context, body)
  }
}

function decodePropose(context: CodecContext, body: Uint8Array): Propose | undefined {
  const carried = decodeWire(wire.Propose, body)
  if (carried === undefined || !isCount(carried.height) || !isCount(carried.regency)) return undefined
  const value = decodeValue(context.sha256, carried.value)
  return value && { kind: 'propose', height: carried.height, regency: carried.regency, value }
}

function decodeStop(body: Uint8Array): Stop | undefined {
  const carried = decodeWire(wire.Stop, body)
  const reason = carried && REASONS[carried.reason]
  if (carried === undefined || reason === undefined) return undefined
  const { regency, start, number } = carried
  if (!isCount(regency) || !isCount(start) || !isCount(number)) return undefined
  return { kind: 'stop', regency, reason, start, number }
}

function decodeStopData(body: Uint8Array): StopData | undefined {
  const carried = decodeWire(wire.StopData, body)
  const base = carried && decodeBase(carried)
  if (carried === undefined || base === undefined || !isCount(carried.regency)) return undefined
  if (carried.locks.length > LIMITS.windowMax) return undefined
  const locks: Lock[] = []
  for (const nested of carried.locks) {
    const { height = 0, regency = 0 } = nested as { height?: number; regency?: number }
    const digest = toDigest(nested.digest ?? new Uint8Array())
    if (digest === undefined || !isCount(height) || !isCount(regency)) return undefined
    locks.push({ height, regency, digest })
  }
  return { kind: 'stop-data', regency: carried.regency, base, locks }
}

function decodeBase({ baseHeight, baseRegency, baseDigest, baseHeader }: wire.StopData): Base | undefined {
  const digest = toDigest(baseDigest)
  const header = toDigest(baseHeader)
  if (digest === undefined || header === undefined || !isCount(baseHeight) || !isCount(baseRegency)) return undefined
  return { height: baseHeight, regency: baseRegency, digest, header }
}

function decodeSync(context: CodecContext, body: Uint8Array): Sync | undefined {
  const carried = decodeWire(wire.Sync, body, FIELDS_MAX.lists)
  const proofs = carried && certificatesFromWire(carried.proofs)
  if (carried === undefined || proofs === undefined || !isCount(carried.regency)) return undefined
  if (carried.stopData.length > LIMITS.replicasMax) return undefined
  const stopData: Signed<StopData>[] = []
  for (const bytes of carried.stopData) {
    const nested = decodeNested(context, bytes)
    if (nested === undefined) return undefined
    stopData.push(nested)
  }
  return { kind: 'sync', regency: carried.regency, stopData, proofs }
}

function decodeNested(context: CodecContext, bytes: Uint8Array): Signed<StopData> | undefined {
  // The kind is checked before the body is decoded, so that a SYNC cannot nest another SYNC.
  if (decodeWire(wire.Envelope, bytes, FIELDS_MAX.lists)?.kind !== kindNumber('stop-data')) return undefined
  const signed = decodeEnvelope(context, bytes)?.signed
  if (signed?.message.kind !== 'stop-data' || signed.proofs !== undefined) return undefined
  return signed as Signed<StopData>
}

/** Returns the bytes that the sender of a nested STOPDATA signed, so that its signature can be verified. */
export function signedStatement(context: CodecContext, signed: Signed): Uint8Array | undefined {
  const envelope = decodeWire(wire.Envelope, signed.bytes, FIELDS_MAX.lists)
  return envelope && messageStatement(context, signed.view, signed.message, envelope.body)
}
