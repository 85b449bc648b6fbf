import type { EcdsaScheme } from './ecdsa.ts'

/** A key pair for one key exchange. */
export interface ExchangeKey {
  readonly publicKey: Uint8Array
  /** @throws if the other key is malformed, or of small order */
  sharedSecret(otherPublicKey: Uint8Array): Uint8Array
}

/**
 * The cryptographic primitives needed for verification. There are two implementations, tested to be equivalent:
 * `native` for nodes, and `noble` for browsers and as the reference.
 */
export interface CryptoSuite {
  /** Returns the 32-byte SHA-256 hash. */
  sha256(data: Uint8Array): Uint8Array

  /**
   * Verifies an Ed25519 signature, with the same rules on every platform: S < L; A and R canonical and not of small
   * order; and the cofactorless equation encode([S]B - [k]A) = R, byte for byte. Returns `false` for malformed lengths
   * and never throws.
   */
  verifyEd25519(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /**
   * Verifies an ECDSA signature over P-256 with SHA-256. The key is a compressed point (33 bytes). The signature is r
   * || s (64 bytes) and must be low-S: s <= n/2.
   */
  verifyP256(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /**
   * Verifies an instrument's ECDSA signature on any supported curve. The key is a compressed or uncompressed point, the
   * signature uses the scheme's encoding, and S may be low or high. Returns `false` for malformed input and never
   * throws.
   */
  verifyEcdsa(scheme: EcdsaScheme, publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /** Generates an X25519 key pair, faster than noble does. @internal */
  generateX25519?(): ExchangeKey
}
