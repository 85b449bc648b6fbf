import {
  CIPHERTEXT_DIGITS,
  fromDigits,
  greatestCommonDivisor,
  MODULUS_DIGITS,
  type PaillierSecret,
  paillierEncrypt,
  paillierOpen,
  proveModulus,
  toDigits,
} from '../../base/crypto/paillier.ts'
import type { CryptoSuite } from '../../base/crypto/suite.ts'

/**
 * The client side of the `privacy` contract (docs/explanation/contracts/privacy.md): meters encrypt readings, and key
 * owners register their keys and decrypt sums. Keys are generated in src/base/crypto/native-paillier.ts.
 */

/**
 * Returns the arguments of `privacy.registerKey`, except the name. Takes about 0.2 s.
 * @example
 * await client.submit('privacy', 'registerKey', { key: 'grid-2026', ...paillierPublicPart(sha256, secret) })
 */
export function paillierPublicPart(
  sha256: CryptoSuite['sha256'],
  secret: PaillierSecret,
): { readonly n: string; readonly roots: string[] } {
  const n = toDigits(secret.p * secret.q, MODULUS_DIGITS)
  return { n, roots: proveModulus(sha256, secret).map((root) => toDigits(root, MODULUS_DIGITS)) }
}

/**
 * Encrypts a reading for the owner of a key.
 * @param n modulus from the key's record
 * @param value a non-negative value in the cohort's unit
 * @returns the ciphertext in lower-case hexadecimal
 * @example
 * const ciphertext = encryptReading(n, 17_300)
 */
export function encryptReading(n: string, value: number | bigint): string {
  const modulus = fromDigits(n)
  return toDigits(paillierEncrypt(modulus, BigInt(value), randomUnit(modulus)), CIPHERTEXT_DIGITS)
}

/**
 * Decrypts a product of ciphertexts and proves the result. Returns arguments for `privacy.openCohort`.
 * @param product from the cohort's record
 * @example
 * await client.submit('privacy', 'openCohort', { cohort: 'street-5', ...openProduct(secret, product) })
 */
export function openProduct(
  secret: PaillierSecret,
  product: string,
): { readonly sum: string; readonly randomness: string } {
  const { m, r } = paillierOpen(secret, fromDigits(product))
  return { sum: m.toString(), randomness: toDigits(r, MODULUS_DIGITS) }
}

/**
 * Returns a uniformly random element of Z*_N. It draws 128 bits more than N has, so that the modulo bias is negligible.
 */
function randomUnit(n: bigint): bigint {
  for (;;) {
    let value = 0n
    for (const byte of crypto.getRandomValues(new Uint8Array(MODULUS_DIGITS / 2 + 16)))
      value = (value << 8n) | BigInt(byte)
    const unit = value % n
    if (unit !== 0n && greatestCommonDivisor(n, unit) === 1n) return unit
  }
}
