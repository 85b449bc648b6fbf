import { concatBytes, equalBytes, fromBase64, fromHex, toHex } from '../../../base/bytes.ts'
import { ECDSA_CURVES, type EcdsaCurve } from '../../../base/crypto/curve-names.ts'
import { CURVES } from '../../../base/crypto/curves.ts'
import { curvePoint } from '../../../base/crypto/ecdsa.ts'
import { passesGate } from '../../../base/crypto/ed25519-gate.ts'
import { isRsaModulus } from '../../../base/crypto/rsa.ts'
import { fromBase58, toBase58 } from './base58.ts'
import { fromBase64Url } from './base64url.ts'
import { isJsonObject, type JsonObject, parseJsonText } from './json-text.ts'
import { isProblem, type Problem } from './problem.ts'

/**
 * Parses instrument public keys in these forms:
 * - a SubjectPublicKeyInfo (RFC 5280, RFC 5480, RFC 8410) as PEM, base64, base64url or hexadecimal, optionally with the
 *   OCPP prefix (`oca:base16:asn1:`)
 * - a JWK (RFC 7517, RFC 8037)
 * - a `did:key` (W3C CCG, with multicodec numbers)
 * - a bare point, for which the caller must name the curve
 *
 * A parsed key includes its algorithm and curve. RSA keys must have the exponent 65537.
 */

export const KEY_CURVES = [...ECDSA_CURVES, 'ed25519'] as const
/** A public key's curve, including Ed25519. */
export type KeyCurve = (typeof KEY_CURVES)[number]

/** A key that the `pki` contract can register. */
export type CurveKey =
  | { readonly algorithm: 'ecdsa'; readonly curve: EcdsaCurve; readonly key: string; readonly compressed: string }
  | { readonly algorithm: 'ed25519'; readonly curve: 'ed25519'; readonly key: string; readonly compressed: string }

/** An RSA key. Both `key` and `compressed` hold the modulus. */
export type RsaKey = {
  readonly algorithm: 'rsa'
  readonly curve: 'rsa'
  readonly key: string
  readonly compressed: string
}

export type PublicKey = CurveKey | RsaKey

/**
 * Maximum length of a public key in any encoding.
 *
 * An RSA key of 4,096 bits has 1,100 characters in hexadecimal.
 * @limit characters. Beyond the limit: `runtime/invalid-arguments`
 */
export const PEM_LENGTH_MAX = 1_500

const LABELLED = /^-----BEGIN PUBLIC KEY-----([^-]*)-----END PUBLIC KEY-----$/
const ED25519_SPKI = fromHex('302a300506032b6570032100') as Uint8Array

/** The prefix that OCPP puts before a key (Open Charge Alliance, application note on signed meter values in OCPP). */
const OCA_PREFIX = /^oca:base(?:16|64):asn1:/

/** Names of the curves in a JWK (RFC 7518, RFC 8037, RFC 8812). */
const JWK_CURVES: ReadonlyMap<unknown, KeyCurve> = new Map([
  ['P-256', 'p256'],
  ['P-384', 'p384'],
  ['P-521', 'p521'],
  ['secp256k1', 'secp256k1'],
  ['Ed25519', 'ed25519'],
])

/** Multicodec prefixes by curve, as varints in hexadecimal. Curves that are not listed have no prefix. */
const MULTICODEC = [
  ['ed25519', 'ed01'],
  ['secp256k1', 'e701'],
  ['p256', '8024'],
  ['p384', '8124'],
  ['p521', '8224'],
] as const

/**
 * Parses a key. Never throws.
 * @param curve required for a bare point; if the form names the curve itself, both must match
 */
export function parsePublicKey(text: string, curve?: KeyCurve): PublicKey | Problem {
  if (text.length > PEM_LENGTH_MAX) return { problem: `the key has more than ${PEM_LENGTH_MAX} characters` }
  const trimmed = text.trim()
  const key = trimmed.startsWith('did:')
    ? parseDidKey(trimmed)
    : trimmed.startsWith('{')
      ? parseJwk(trimmed)
      : parseEncoded(trimmed.replace(OCA_PREFIX, ''), curve)
  if (isProblem(key) || curve === undefined || key.curve === curve) return key
  return { problem: `the key is of the curve ${key.curve}, not ${curve}` }
}

function parseEncoded(text: string, curve: KeyCurve | undefined): PublicKey | Problem {
  const body = text.startsWith('-----') ? LABELLED.exec(text)?.[1] : text
  if (body === undefined) return { problem: 'the key is not PEM with the label PUBLIC KEY' }
  const packed = body.replaceAll(/[ \t\r\n]/g, '')
  const bytes = fromHex(packed.toLowerCase()) ?? fromBase64(packed) ?? fromBase64Url(packed)
  if (bytes === undefined || bytes.length === 0) return { problem: 'the key is neither base64 nor hexadecimal' }
  const known = fromSpki(bytes)
  if (known !== undefined) return known
  if (curve === undefined)
    return { problem: 'the key is not a SubjectPublicKeyInfo of a known curve; of a bare point say the curve' }
  // Some manufacturers omit the tag of an uncompressed point.
  const untagged = curve !== 'ed25519' && bytes.length === 2 * CURVES[curve].bytes
  return publicKeyOf(curve, untagged ? concatBytes(Uint8Array.of(4), bytes) : bytes)
}

/** Builds a key from its curve and point (for Ed25519, its 32 bytes). */
export function publicKeyOf(curve: KeyCurve, bytes: Uint8Array): CurveKey | Problem {
  if (curve === 'ed25519') {
    if (bytes.length !== 32 || !passesGate(bytes)) return { problem: 'the key is not a canonical Ed25519 key' }
    const key = toHex(bytes)
    return { algorithm: 'ed25519', curve, key, compressed: key }
  }
  const point = curvePoint(curve, bytes)
  if (point === undefined) return { problem: `the key is not a point of ${curve}` }
  return { algorithm: 'ecdsa', curve, key: point.uncompressed, compressed: point.compressed }
}

const rsaKeyOf = (modulus: Uint8Array): RsaKey | Problem => {
  if (!isRsaModulus(modulus)) return { problem: 'the modulus of the RSA key does not have 2048 to 4096 bits' }
  const key = toHex(modulus)
  return { algorithm: 'rsa', curve: 'rsa', key, compressed: key }
}

/** Returns `undefined` if the bytes are not a SubjectPublicKeyInfo of a supported algorithm. */
function fromSpki(der: Uint8Array): PublicKey | Problem | undefined {
  if (startsWith(der, ED25519_SPKI)) return publicKeyOf('ed25519', der.subarray(ED25519_SPKI.length))
  for (const curve of ECDSA_CURVES) {
    const { spki, bytes } = CURVES[curve]
    for (const [prefix, length] of [
      [spki.uncompressed, 1 + 2 * bytes],
      [spki.compressed, 1 + bytes],
    ] as const) {
      if (der.length === prefix.length + length && startsWith(der, prefix)) {
        return publicKeyOf(curve, der.subarray(prefix.length))
      }
    }
  }
  const modulus = der.subarray(RSA_MODULUS_AT, -RSA_EXPONENT.length)
  return equalBytes(der, rsaSpki(modulus)) ? rsaKeyOf(modulus) : undefined
}

/** The DER encoding of the RSA exponent: INTEGER 65537. */
const RSA_EXPONENT = fromHex('0203010001') as Uint8Array
/** The DER encoding of the RSA algorithm identifier: SEQUENCE { rsaEncryption, NULL } (RFC 3279, section 2.3.1). */
const RSA_ALGORITHM = fromHex('300d06092a864886f70d0101010500') as Uint8Array
/** Position of the modulus in a SubjectPublicKeyInfo. */
const RSA_MODULUS_AT = 33

/** Returns the SubjectPublicKeyInfo of an RSA key whose modulus has at least 256 bytes. */
function rsaSpki(modulus: Uint8Array): Uint8Array {
  const node = (tag: number, ...parts: readonly Uint8Array[]) => {
    const content = concatBytes(...parts)
    return concatBytes(Uint8Array.of(tag, 0x82, content.length >> 8, content.length), content)
  }
  const zero = Uint8Array.of(0)
  const key = node(0x30, node(0x02, zero, modulus), RSA_EXPONENT)
  return node(0x30, RSA_ALGORITHM, node(0x03, zero, key))
}

const startsWith = (bytes: Uint8Array, prefix: Uint8Array): boolean =>
  equalBytes(bytes.subarray(0, prefix.length), prefix)

function parseJwk(text: string): PublicKey | Problem {
  const read = parseJsonText(text)
  const jwk: JsonObject = !isProblem(read) && isJsonObject(read.value) ? read.value : new Map()
  const curve = JWK_CURVES.get(jwk.get('crv'))
  const part = (name: string) => {
    const value = jwk.get(name)
    return typeof value === 'string' ? fromBase64Url(value) : undefined
  }
  const [x, y, n] = [part('x'), part('y'), part('n')]
  if (jwk.get('kty') === 'RSA' && jwk.get('e') === 'AQAB' && n !== undefined) return rsaKeyOf(n)
  if (curve === undefined || x === undefined) return { problem: 'the key is not a JWK of a known curve' }
  if (curve === 'ed25519') return publicKeyOf(curve, x)
  return publicKeyOf(curve, concatBytes(Uint8Array.of(4), x, y ?? new Uint8Array()))
}

function parseDidKey(text: string): PublicKey | Problem {
  const bytes = text.startsWith('did:key:z') ? fromBase58(text.slice('did:key:z'.length)) : undefined
  if (bytes === undefined) return { problem: 'the key is not a did:key in base58btc' }
  for (const [curve, code] of MULTICODEC) {
    if (startsWith(bytes, fromHex(code) as Uint8Array)) return publicKeyOf(curve, bytes.subarray(2))
  }
  return { problem: 'the did:key is not of Ed25519, secp256k1, P-256, P-384 or P-521' }
}

/**
 * Returns a key as the `publicKeyMultibase` of a Multikey (W3C Controlled Identifiers 1.0): its multicodec prefix and
 * its bytes, in base58btc. Returns `undefined` if the curve has no prefix.
 */
export function multikeyOf({ curve, compressed }: Pick<PublicKey, 'curve' | 'compressed'>): string | undefined {
  const code = MULTICODEC.find(([name]) => name === curve)?.[1]
  const bytes = fromHex(compressed)
  if (code === undefined || bytes === undefined) return undefined
  return `z${toBase58(concatBytes(fromHex(code) as Uint8Array, bytes))}`
}
