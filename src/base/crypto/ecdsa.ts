import { compareBytes, toHex } from '../bytes.ts'
import { slabBytes } from '../slab.ts'
import type { EcdsaCurve } from './curve-names.ts'
import { CURVES } from './curves.ts'

/**
 * Decides which encodings of points and signatures are accepted, instead of leaving it to OpenSSL and noble. Both
 * implementations of CryptoSuite use these checks, so they differ only in the curve arithmetic.
 */

/** An ECDSA signature scheme. All schemes accept high-S signatures, because no instrument format forbids them. */
export interface EcdsaScheme {
  readonly curve: EcdsaCurve
  readonly hash: 'sha256' | 'sha384' | 'sha512'
  /** `der` is strict ASN.1. `compact` is r || s, each padded to the length of the curve order. */
  readonly encoding: 'der' | 'compact'
}

const ZERO = new Uint8Array(66)

const INTEGER = 0x02
const SEQUENCE = 0x30
/** The maximum length of a DER signature: a SEQUENCE of two INTEGERs of up to 66 bytes each (P-521). */
const DER_BYTES_MAX = 139

/**
 * Returns whether bytes have the SEC 1 form of a compressed (02, 03) or uncompressed (04) point. Hybrid forms (06, 07)
 * and infinity (00) are rejected.
 */
export function isPointForm(curve: EcdsaCurve, point: Uint8Array): boolean {
  const { bytes } = CURVES[curve]
  const tag = point[0]
  return point.length === 1 + bytes ? tag === 2 || tag === 3 : point.length === 1 + 2 * bytes && tag === 4
}

function isScalar(curve: EcdsaCurve, scalar: Uint8Array): boolean {
  const { order, bytes } = CURVES[curve]
  return compareBytes(scalar, ZERO.subarray(0, bytes)) > 0 && compareBytes(scalar, order) < 0
}

/** Returns true when r || s has its fixed width and 0 < r, s < n. */
export function isCompactSignature(curve: EcdsaCurve, compact: Uint8Array): boolean {
  const { bytes } = CURVES[curve]
  if (compact.length !== 2 * bytes) return false
  return isScalar(curve, compact.subarray(0, bytes)) && isScalar(curve, compact.subarray(bytes))
}

/**
 * Parses an ECDSA signature in strict DER (X.690: minimal lengths and integers, no negative values, no trailing bytes).
 * @returns r || s with 0 < r, s < n, or `undefined`
 */
export function signatureFromDer(curve: EcdsaCurve, der: Uint8Array): Uint8Array | undefined {
  const start = der[1] === 0x81 ? 3 : 2
  const length = der.length - start
  if (der.length > DER_BYTES_MAX || der[0] !== SEQUENCE || der[start - 1] !== length) return undefined
  if (length >= 0x80 !== (start === 3)) return undefined // not minimal
  const { bytes } = CURVES[curve]
  const compact = slabBytes(2 * bytes)
  const afterR = readInteger(der, start, compact.subarray(0, bytes))
  if (afterR === undefined) return undefined
  if (readInteger(der, afterR, compact.subarray(bytes)) !== der.length) return undefined
  return isCompactSignature(curve, compact) ? compact : undefined
}

/**
 * Copies the value of a DER INTEGER into `out`, right-aligned. Returns the position after the INTEGER, or `undefined`
 * if it is malformed or does not fit.
 */
function readInteger(der: Uint8Array, at: number, out: Uint8Array): number | undefined {
  const length = der[at + 1]
  if (der[at] !== INTEGER || length === undefined || length === 0 || length > out.length + 1) return undefined
  const end = at + 2 + length
  if (end > der.length) return undefined
  let start = at + 2
  const first = der[start] as number
  if (first >= 0x80) return undefined // negative
  if (first === 0 && length > 1) {
    if ((der[start + 1] as number) < 0x80) return undefined // not minimal
    start += 1
  }
  if (end - start > out.length) return undefined
  out.set(der.subarray(start, end), out.length - (end - start))
  return end
}

/**
 * Parses the signature encodings that some instruments use instead of strict DER: plain r || s, or DER with wrongly
 * padded integers. An integer may lack the leading zero byte that DER requires if its top bit is set, or may have extra
 * leading zeros.
 * @returns r || s with 0 < r, s < n, or `undefined`
 */
export function looseSignature(curve: EcdsaCurve, signature: Uint8Array): Uint8Array | undefined {
  if (isCompactSignature(curve, signature)) return signature
  const { bytes } = CURVES[curve]
  const start = signature[1] === 0x81 ? 3 : 2
  if (signature[0] !== SEQUENCE || signature[start - 1] !== signature.length - start) return undefined
  const compact = new Uint8Array(2 * bytes)
  let at = start
  for (const out of [compact.subarray(0, bytes), compact.subarray(bytes)]) {
    const end = at + 2 + (signature[at + 1] ?? 0)
    if (signature[at] !== INTEGER || end > signature.length) return undefined
    let first = at + 2
    while (first < end && signature[first] === 0) first += 1
    if (end - first > bytes) return undefined
    out.set(signature.subarray(first, end), bytes - (end - first))
    at = end
  }
  return at === signature.length && isCompactSignature(curve, compact) ? compact : undefined
}

/** Returns r || s from a signature in the encoding of a scheme, or `undefined` when it is malformed. */
export function compactSignature(scheme: EcdsaScheme, signature: Uint8Array): Uint8Array | undefined {
  if (scheme.encoding === 'der') return signatureFromDer(scheme.curve, signature)
  return isCompactSignature(scheme.curve, signature) ? signature : undefined
}

/** One point in both encodings, lower-case hexadecimal. */
export interface CurvePoint {
  /** The encoding of members' P-256 keys. Instruments' keys are stored uncompressed, but indexed by this encoding. */
  readonly compressed: string
  readonly uncompressed: string
}

/**
 * Parses a compressed or uncompressed point of a curve. Returns `undefined` if it is malformed or not on the curve. A
 * compressed point takes about 1 ms.
 */
export function curvePoint(curve: EcdsaCurve, encoded: Uint8Array): CurvePoint | undefined {
  if (!isPointForm(curve, encoded)) return undefined
  try {
    const point = CURVES[curve].noble().Point.fromBytes(encoded)
    return { compressed: toHex(point.toBytes(true)), uncompressed: toHex(point.toBytes(false)) }
  } catch {
    return undefined
  }
}
