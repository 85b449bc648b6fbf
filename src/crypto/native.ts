import { createHash, createPublicKey, hash, type KeyObject, verify } from 'node:crypto'
import { createRequire } from 'node:module'
import type sodiumNative from 'sodium-native'
import { concatBytes, toHex } from '../base/bytes.js'
import { ECDSA_CURVES, type EcdsaCurve } from './curve-names.js'
import { CURVES } from './curves.js'
import { compactSignature, type EcdsaScheme, isPointForm } from './ecdsa.js'
import { passesGate } from './ed25519-gate.js'
import { type GoodSignature, goodSignature } from './known-answers.js'
import { nobleSuite } from './noble.js'
import { isLowSignature } from './p256.js'
import type { CryptoSuite } from './suite.js'

type SodiumNative = typeof sodiumNative

/** Longest input that is hashed in one call, without a `Hash` object. */
const SMALL_HASH_BYTES_MAX = 1_024
/** Imported keys of each curve that are kept. The oldest is imported again when it is needed. */
const KEY_CACHE_SIZE = 4096

const ED25519_SPKI_PREFIX = Buffer.from('302a300506032b6570032100', 'hex')

/** Importing a key costs more than one verification, so imported keys are cached; the oldest is evicted first. */
class KeyCache {
  readonly #keys = new Map<string, KeyObject | undefined>()

  get(point: Uint8Array, prefix: Uint8Array): KeyObject | undefined {
    const id = toHex(point)
    if (this.#keys.has(id)) return this.#keys.get(id)
    const key = importKey(concatBytes(prefix, point))
    if (this.#keys.size >= KEY_CACHE_SIZE) {
      const oldest = this.#keys.keys().next().value
      if (oldest !== undefined) this.#keys.delete(oldest)
    }
    this.#keys.set(id, key)
    return key
  }
}

function importKey(spki: Uint8Array): KeyObject | undefined {
  try {
    return createPublicKey({ key: Buffer.from(spki), format: 'der', type: 'spki' })
  } catch {
    return undefined
  }
}

const ecdsaKeys = Object.fromEntries(ECDSA_CURVES.map((curve) => [curve, new KeyCache()])) as Readonly<
  Record<EcdsaCurve, KeyCache>
>
const ed25519Keys = new KeyCache()

function ecdsaKey(curve: EcdsaCurve, point: Uint8Array): KeyObject | undefined {
  if (!isPointForm(curve, point)) return undefined
  const { bytes, spki } = CURVES[curve]
  return ecdsaKeys[curve].get(point, point.length === bytes + 1 ? spki.compressed : spki.uncompressed)
}

const inOpenSsl = new Map<EcdsaCurve, boolean>()

/** Returns whether OpenSSL computes on a curve. Some distributions remove curves, and FIPS mode forbids some. */
export function isInOpenSsl(curve: EcdsaCurve): boolean {
  const known = inOpenSsl.get(curve) ?? probe(goodSignature(curve))
  inOpenSsl.set(curve, known)
  return known
}

/** A wrong verdict is no missing curve. The self-test of a replica reports it. */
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

/** OpenSSL behind the gate accepts exactly what libsodium accepts. A test over the edge-case vectors ensures this. */
export function verifyEd25519OpenSsl(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (publicKey.length !== 32 || signature.length !== 64) return false
  if (!passesGate(publicKey) || !passesGate(signature.subarray(0, 32))) return false
  const key = ed25519Keys.get(publicKey, ED25519_SPKI_PREFIX)
  return key !== undefined && verify(null, message, key, signature)
}

/**
 * A Latin-1 string is the cheapest input to OpenSSL's hash for small data: it needs no object and no memory outside the
 * heap (0.4 µs for 64 bytes, against 1.1 µs for a buffer). Large inputs are passed without a copy.
 */
function sha256(data: Uint8Array): Uint8Array {
  if (data.length > SMALL_HASH_BYTES_MAX) return createHash('sha256').update(data).digest()
  const text = hash('sha256', data, 'binary')
  const out = new Uint8Array(32)
  for (let i = 0; i < 32; i++) out[i] = text.charCodeAt(i)
  return out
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

/** The node's suite: libsodium if its prebuilt binary loads, otherwise OpenSSL. */
export const nativeSuite: CryptoSuite = suiteOf(sodium)
