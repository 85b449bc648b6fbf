import { createECDH } from 'node:crypto'
import { fromHex, toHex, utf8 } from '../../base/bytes.ts'
import { hashParts } from '../../base/crypto/hash-parts.ts'
import type { CryptoSuite } from '../../base/crypto/index.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import type { Signer } from '../../protocol/ports.ts'

const { sha256 } = nativeSuite

/** A simulated key pair. Code outside this file can sign with it, but cannot read its secret. */
export interface SimKey extends Signer {
  /** The public key in hexadecimal. It has the same length as a real key. */
  readonly publicKey: string
}

/**
 * Cheap signatures (1 µs) that only the holder of the secret can create: a hash of secret and message. The suite knows
 * the secret of every public key and can therefore verify them. Hashes are real.
 */
export class SimCrypto {
  readonly #secrets = new Map<string, Uint8Array>()
  readonly #keys = new Map<string, SimKey>()
  /**
   * Caches the secret for each public key array. Replicas pass the same arrays repeatedly, so this saves converting
   * them to hexadecimal.
   */
  readonly #known = new WeakMap<Uint8Array, Uint8Array>()

  readonly suite: CryptoSuite = {
    sha256,
    verifyEd25519: (key, message, signature) => key.length === 32 && this.#verify(key, message, signature),
    verifyP256: (key, message, signature) => key.length === 33 && this.#verify(key, message, signature),
    verifyEcdsa: (_, key, message, signature) => this.#verify(key, message, signature),
  }

  /** Derives an Ed25519 key from a name. The same name always yields the same key. */
  ed25519(name: string): SimKey {
    return this.#keys.get(name) ?? this.#make(name, () => toHex(sha256(utf8(`sim public ${name}`))))
  }

  /** Derives a P-256 key from a name. The public key is a real uncompressed point, because contracts validate it. */
  p256(name: string): SimKey {
    return this.#keys.get(name) ?? this.#make(name, pointOf)
  }

  #make(name: string, publicKeyOf: (secret: Uint8Array) => string): SimKey {
    const secret = sha256(utf8(`sim secret ${name}`))
    const publicKey = publicKeyOf(secret)
    const key = { publicKey, sign: (message: Uint8Array) => seal(secret, message) }
    this.#secrets.set(publicKey, secret)
    this.#keys.set(name, key)
    return key
  }

  #verify(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
    if (signature.length !== SIGNATURE_LENGTH) return false
    const secret = this.#known.get(key) ?? this.#lookUp(key)
    if (secret === undefined) return false
    const expected = seal(secret, message)
    for (let i = 0; i < SIGNATURE_LENGTH; i++) if (expected[i] !== signature[i]) return false
    return true
  }

  #lookUp(key: Uint8Array): Uint8Array | undefined {
    const secret = this.#secrets.get(toHex(key))
    if (secret !== undefined) this.#known.set(key, secret)
    return secret
  }
}

function pointOf(secret: Uint8Array): string {
  const ecdh = createECDH('prime256v1')
  ecdh.setPrivateKey(Buffer.from(secret))
  return ecdh.getPublicKey('hex')
}

const SIGNATURE_LENGTH = 64

function seal(secret: Uint8Array, message: Uint8Array): Uint8Array {
  const signature = new Uint8Array(SIGNATURE_LENGTH)
  signature.set(hashParts(sha256, secret, message))
  return signature
}

export const keyBytes = (publicKey: string): Uint8Array => fromHex(publicKey) ?? new Uint8Array()
