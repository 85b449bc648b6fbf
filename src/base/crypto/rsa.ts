import { sha256, sha384, sha512 } from '@noble/hashes/sha2.js'
import { concatBytes, equalBytes, fromHex, toHex } from '../bytes.ts'
import { fromDigits, modPow, toDigits } from './paillier.ts'

/**
 * An RSA signature scheme used by instruments: RSASSA-PKCS1-v1_5 (RFC 8017, section 8.2.2) with exponent 65537. Nodes
 * and browsers share one implementation, because a 4096-bit modular exponentiation takes only about 1 ms.
 */

export interface RsaScheme {
  readonly curve: 'rsa'
  readonly hash: 'sha256' | 'sha384' | 'sha512'
}

/**
 * Shortest RSA modulus for an instrument: 2,048 bits.
 * @limit bytes. Beyond the limit: The key is rejected.
 */
export const RSA_BYTES_MIN = 256
/**
 * Longest RSA modulus for an instrument: 4,096 bits.
 * @limit bytes. Beyond the limit: The key is rejected.
 */
export const RSA_BYTES_MAX = 512

const EXPONENT = 65_537n

const hex = (text: string): Uint8Array => fromHex(text) as Uint8Array

/** Hash function, and DER of DigestInfo up to the digest (RFC 8017, section 9.2). */
const HASHES = {
  sha256: [sha256, hex('3031300d060960864801650304020105000420')],
  sha384: [sha384, hex('3041300d060960864801650304020205000430')],
  sha512: [sha512, hex('3051300d060960864801650304020305000440')],
} as const

/** Returns whether bytes are an acceptable modulus: odd, 2048 to 4096 bits long, and with the top bit set. */
export function isRsaModulus(bytes: Uint8Array): boolean {
  const isSized = bytes.length >= RSA_BYTES_MIN && bytes.length <= RSA_BYTES_MAX
  return isSized && (bytes[0] as number) >= 0x80 && (bytes[bytes.length - 1] as number) % 2 === 1
}

/**
 * Verifies an RSA signature, and never throws. It compares the entire encoded message, so it accepts no alternative
 * padding or digest encoding.
 */
export function verifyRsa(
  { hash }: RsaScheme,
  modulus: Uint8Array,
  message: Uint8Array,
  signature: Uint8Array,
): boolean {
  if (!isRsaModulus(modulus) || signature.length !== modulus.length) return false
  const [n, s] = [fromDigits(toHex(modulus)), fromDigits(toHex(signature))]
  if (s >= n) return false
  const [digest, info] = HASHES[hash]
  const end = concatBytes(Uint8Array.of(0), info, digest(message))
  const padding = new Uint8Array(modulus.length - end.length - 2).fill(0xff)
  const opened = fromHex(toDigits(modPow(s, EXPONENT, n), 2 * modulus.length)) as Uint8Array
  return equalBytes(opened, concatBytes(Uint8Array.of(0, 1), padding, end))
}
