import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import { createRequire } from 'node:module'
import type sodiumNative from 'sodium-native'
import type { EcdsaCurve } from './curve-names.ts'
import { CURVES } from './curves.ts'
import { setDefaultSuite } from './default-suite.ts'
import { compactSignature, type EcdsaScheme, isPointForm } from './ecdsa.ts'
import { passesGate } from './ed25519-gate.ts'
import { KeyCache } from './key-cache.ts'
import { type GoodSignature, goodSignature } from './known-answers.ts'
import { sha256 } from './native-sha256.ts'
import { nobleSuite } from './noble.ts'
import { isLowSignature } from './p256.ts'
import type { CryptoSuite } from './suite.ts'

type SodiumNative = typeof sodiumNative

/** Default per-thread memory budget for imported keys, enough for about 24,000 keys. `resizeKeyCache` overrides it. */
const KEY_CACHE_BYTES_MAX = 64 * 1024 * 1024
/** Estimated memory per imported key, including its cache name. Most of it is allocated by OpenSSL. */
const KEY_BYTES = 2_800

const ED25519_SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

let keys = new KeyCache<KeyObject>(Math.floor(KEY_CACHE_BYTES_MAX / KEY_BYTES))

/** Replaces this thread's key cache with an empty one of the given size. */
export function resizeKeyCache(bytesMax: number): void {
  keys = new KeyCache(Math.floor(bytesMax / KEY_BYTES))
}

/**
 * Imports a public key, or returns it from the cache. Returns `undefined` if OpenSSL rejects it.
 * @param prefix the DER bytes that precede the point in a SubjectPublicKeyInfo
 */
function keyOf(curve: EcdsaCurve | 'ed25519', point: Uint8Array, prefix: Uint8Array): KeyObject | undefined {
  const bytes = Buffer.from(point.buffer, point.byteOffset, point.length)
  return keys.get(`${curve} ${bytes.toString('latin1')}`, () => {
    try {
      // Import uncompressed P-256 keys as JWK, because OpenSSL 3.0 is slow to find its DER decoder. Other keys use DER,
      // since a JWK is validated with a point multiplication, which is only fast on P-256.
      if (curve !== 'p256' || point.length !== 65)
        return createPublicKey({ key: Buffer.concat([prefix, bytes]), format: 'der', type: 'spki' })
      const [x, y] = [bytes.toString('base64url', 1, 33), bytes.toString('base64url', 33)]
      return createPublicKey({ key: { kty: 'EC', crv: 'P-256', x, y }, format: 'jwk' })
    } catch {
      return undefined
    }
  })
}

function ecdsaKey(curve: EcdsaCurve, point: Uint8Array): KeyObject | undefined {
  if (!isPointForm(curve, point)) return undefined
  const { bytes, spki } = CURVES[curve]
  return keyOf(curve, point, point.length === bytes + 1 ? spki.compressed : spki.uncompressed)
}

const inOpenSsl = new Map<EcdsaCurve, boolean>()

/** Returns whether OpenSSL supports a curve. Some distributions remove curves, and FIPS mode forbids some. */
export function isInOpenSsl(curve: EcdsaCurve): boolean {
  const known = inOpenSsl.get(curve) ?? probe(goodSignature(curve))
  inOpenSsl.set(curve, known)
  return known
}

/**
 * Returns whether OpenSSL can run a verification on this curve. The result of the verification is ignored, because the
 * replica's self-test checks that.
 */
function probe({ scheme, key: point, message, signature }: GoodSignature): boolean {
  const key = ecdsaKey(scheme.curve, point)
  if (key === undefined) return false
  try {
    verify(scheme.hash, message, { key, dsaEncoding: 'ieee-p1363' }, signature)
    return true
  } catch {
    return false
  }
}

function verifyEcdsa(scheme: EcdsaScheme, publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (!isInOpenSsl(scheme.curve)) return nobleSuite.verifyEcdsa(scheme, publicKey, message, signature)
  const compact = compactSignature(scheme, signature)
  if (compact === undefined) return false
  const key = ecdsaKey(scheme.curve, publicKey)
  return key !== undefined && verify(scheme.hash, message, { key, dsaEncoding: 'ieee-p1363' }, compact)
}

const P256_COMPACT: EcdsaScheme = { curve: 'p256', hash: 'sha256', encoding: 'compact' }

function verifyP256(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  return (
    publicKey.length === 33 && isLowSignature(signature) && verifyEcdsa(P256_COMPACT, publicKey, message, signature)
  )
}

/**
 * Verifies Ed25519 with OpenSSL. Combined with `passesGate`, it accepts exactly the same signatures as libsodium, which
 * a test checks on edge-case vectors.
 */
export function verifyEd25519OpenSsl(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== 32 || signature.length !== 64) return false
  if (!passesGate(publicKey) || !passesGate(signature.subarray(0, 32))) return false
  const key = keyOf('ed25519', publicKey, ED25519_SPKI_PREFIX)
  return key !== undefined && verify(null, message, key, signature)
}

function loadSodium(): SodiumNative | undefined {
  try {
    return createRequire(import.meta.url)('sodium-native') as SodiumNative
  } catch {
    return undefined // no prebuilt binary for this platform; OpenSSL is used instead, slightly slower
  }
}

const sodium = loadSodium()

export function suiteOf(native: SodiumNative | undefined): CryptoSuite {
  if (native === undefined) {
    return { sha256, verifyEd25519: verifyEd25519OpenSsl, verifyP256, verifyEcdsa }
  }
  return {
    sha256,
    verifyEd25519(publicKey, message, signature) {
      if (publicKey.length !== 32 || signature.length !== 64) return false
      return native.crypto_sign_verify_detached(signature, message, publicKey)
    },
    verifyP256,
    verifyEcdsa,
  }
}

/**
 * The node's crypto suite. It verifies Ed25519 with libsodium if its prebuilt binary loads, and otherwise with OpenSSL.
 * ECDSA uses OpenSSL, or noble for a curve that OpenSSL lacks.
 */
export const nativeSuite: CryptoSuite = suiteOf(sodium)
setDefaultSuite(nativeSuite)
