import { createPublicKey, type KeyObject, verify } from 'node:crypto'
import { createRequire } from 'node:module'
import type sodiumNative from 'sodium-native'
import type { EcdsaCurve } from './curve-names.ts'
import { setDefaultSuite } from './default-suite.ts'
import { compactSignature, type EcdsaScheme, isPointForm } from './ecdsa.ts'
import { passesGate } from './ed25519-gate.ts'
import { KeyCache } from './key-cache.ts'
import { type GoodSignature, goodSignature } from './known-answers.ts'
import { sha256 } from './native-sha256.ts'
import { generateX25519 } from './native-x25519.ts'
import { nobleSuite } from './noble.ts'
import { isLowSignature } from './p256.ts'
import type { CryptoSuite } from './suite.ts'

type SodiumNative = typeof sodiumNative

/** Default per-thread memory budget for imported keys, enough for about 24,000 keys. `resizeKeyCache` overrides it. */
const KEY_CACHE_BYTES_MAX = 64 * 1024 * 1024
/** Estimated memory per imported key, including its cache name. Most of it is allocated by OpenSSL. */
const KEY_BYTES = 2_800

/** The names that OpenSSL has for curves, where they differ from ours. */
const OPENSSL_NAMES: Partial<Record<EcdsaCurve, string>> = {
  p256: 'prime256v1',
  p384: 'secp384r1',
  p521: 'secp521r1',
  secp192r1: 'prime192v1',
}

let keys = new KeyCache<KeyObject>(Math.floor(KEY_CACHE_BYTES_MAX / KEY_BYTES))

/** Replaces this thread's key cache with an empty one of the given size. */
export function resizeKeyCache(bytesMax: number): void {
  keys = new KeyCache(Math.floor(bytesMax / KEY_BYTES))
}

/** Imports an Ed25519 key, or a point in the encoding of SEC 1. Returns `undefined` if OpenSSL rejects it. */
export function importKey(curve: EcdsaCurve | 'ed25519', key: Uint8Array): KeyObject | undefined {
  try {
    if (curve === 'ed25519') return createPublicKey({ key, format: 'raw-public', asymmetricKeyType: curve })
    const namedCurve = OPENSSL_NAMES[curve] ?? curve
    return createPublicKey({ key, format: 'raw-public', asymmetricKeyType: 'ec', namedCurve })
  } catch {
    return undefined
  }
}

/** Like `importKey`, through the cache. */
function keyOf(curve: EcdsaCurve | 'ed25519', point: Uint8Array): KeyObject | undefined {
  const bytes = Buffer.from(point.buffer, point.byteOffset, point.length)
  return keys.get(`${curve} ${bytes.toString('latin1')}`, () => importKey(curve, point))
}

const ecdsaKey = (curve: EcdsaCurve, point: Uint8Array): KeyObject | undefined =>
  isPointForm(curve, point) ? keyOf(curve, point) : undefined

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
  if (compactSignature(scheme, signature) === undefined) return false
  const key = ecdsaKey(scheme.curve, publicKey)
  if (key === undefined) return false
  return verify(scheme.hash, message, scheme.encoding === 'der' ? key : { key, dsaEncoding: 'ieee-p1363' }, signature)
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
  const key = keyOf('ed25519', publicKey)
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
    return { sha256, verifyEd25519: verifyEd25519OpenSsl, verifyP256, verifyEcdsa, generateX25519 }
  }
  return {
    sha256,
    verifyEd25519(publicKey, message, signature) {
      if (publicKey.length !== 32 || signature.length !== 64) return false
      return native.crypto_sign_verify_detached(signature, message, publicKey)
    },
    verifyP256,
    verifyEcdsa,
    generateX25519,
  }
}

/**
 * The node's crypto suite. It verifies Ed25519 with libsodium if its prebuilt binary loads, and otherwise with OpenSSL.
 * ECDSA uses OpenSSL, or noble for a curve that OpenSSL lacks.
 */
export const nativeSuite: CryptoSuite = suiteOf(sodium)
setDefaultSuite(nativeSuite)
