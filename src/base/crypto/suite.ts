import type { EcdsaScheme } from './ecdsa.js'

/**
 * The primitives needed for verification. Tests keep two implementations equal: `native` for nodes, and `noble` for
 * browsers and as the reference.
 */
export interface CryptoSuite {
  /** SHA-256, 32 bytes. */
  sha256(data: Uint8Array): Uint8Array

  /**
   * Ed25519 with one definition everywhere: S < L; A and R canonical and not of small order; and the cofactorless
   * equation encode([S]B - [k]A) = R, byte for byte. Returns `false` for malformed lengths and never throws.
   */
  verifyEd25519(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /**
   * ECDSA over P-256 with SHA-256. The key is a compressed point (33 bytes), the signature r || s (64 bytes) with
   * low S: s <= n/2.
   */
  verifyP256(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean

  /**
   * ECDSA as instruments use it, on any of the curves. The key is an uncompressed or compressed point, the signature
   * has the encoding of the scheme, and S may be low or high. Returns `false` for malformed input and never throws.
   */
  verifyEcdsa(scheme: EcdsaScheme, publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean
}
