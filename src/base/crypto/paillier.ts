import { utf8 } from '../bytes.ts'
import type { CryptoSuite } from './suite.ts'

/**
 * Paillier's additively homomorphic encryption (EUROCRYPT 1999) with G = N + 1: E(m; r) = (1 + m N) r^N mod N².
 * Multiplying ciphertexts adds their plaintexts. Contracts verify and multiply; clients supply all randomness.
 */

/** The exact length of N, in bits. */
export const PAILLIER_BITS = 2_048
/** Number of hexadecimal digits in N. A ciphertext is a number modulo N², so it has twice as many. */
export const MODULUS_DIGITS = PAILLIER_BITS / 4
export const CIPHERTEXT_DIGITS = PAILLIER_BITS / 2
/**
 * N must have no prime factor below this bound. Each root in the proof that `verifyModulus` checks then contributes 16
 * bits of soundness.
 */
export const SMALL_FACTOR_MAX = 65_536
/** Number of roots that prove gcd(N, φ(N)) = 1: 80 bits of soundness together. */
export const MODULUS_ROOTS = 5

const WINDOW_BITS = 5

/**
 * Returns base^exponent mod modulus, with windows of five bits. Not constant-time: use it for public values, and for
 * secret values only on the owner's machine.
 */
export function modPow(base: bigint, exponent: bigint, modulus: bigint): bigint {
  const powers = [1n, base % modulus]
  for (let i = 2; i < 1 << WINDOW_BITS; i++) powers.push(((powers[i - 1] ?? 1n) * (powers[1] ?? 1n)) % modulus)
  const bits = exponent.toString(2)
  const padded = bits.padStart(Math.trunc((bits.length + WINDOW_BITS - 1) / WINDOW_BITS) * WINDOW_BITS, '0')
  let result = 1n
  for (let at = 0; at < padded.length; at += WINDOW_BITS) {
    for (let i = 0; i < WINDOW_BITS; i++) result = (result * result) % modulus
    const window = Number.parseInt(padded.slice(at, at + WINDOW_BITS), 2)
    if (window !== 0) result = (result * (powers[window] ?? 1n)) % modulus
  }
  return result
}

export function greatestCommonDivisor(a: bigint, b: bigint): bigint {
  let [x, y] = [a, b]
  while (y !== 0n) [x, y] = [y, x % y]
  return x
}

/** Returns the modular inverse. @throws RangeError when there is none */
export function modInverse(a: bigint, modulus: bigint): bigint {
  let [r0, r1, s0, s1] = [modulus, ((a % modulus) + modulus) % modulus, 0n, 1n]
  while (r1 !== 0n) {
    const quotient = r0 / r1
    ;[r0, r1, s0, s1] = [r1, r0 - quotient * r1, s1, s0 - quotient * s1]
  }
  if (r0 !== 1n) throw new RangeError('the number has no inverse')
  return ((s0 % modulus) + modulus) % modulus
}

/** Lower-case hexadecimal of fixed length. */
export const toDigits = (value: bigint, digits: number): string => value.toString(16).padStart(digits, '0')
/** @param hex at least one hexadecimal digit */
export const fromDigits = (hex: string): bigint => BigInt(`0x${hex}`)

let smallPrimes: readonly bigint[] | undefined

function primesBelow(limit: number): readonly bigint[] {
  const composite = new Uint8Array(limit)
  const primes: bigint[] = []
  for (let i = 2; i < limit; i++) {
    if (composite[i] === 1) continue
    primes.push(BigInt(i))
    for (let j = i * i; j < limit; j += i) composite[j] = 1
  }
  return primes
}

/** Describes what is wrong with N if it has the wrong size or is even. Otherwise returns `undefined`. */
export function modulusProblem(n: bigint): string | undefined {
  const bits = n.toString(2).length
  if (bits !== PAILLIER_BITS) return `N must have ${PAILLIER_BITS} bits, got ${bits}`
  return n % 2n === 0n ? 'N is even' : undefined
}

/**
 * Returns a prime factor of N below `SMALL_FACTOR_MAX`, or `undefined` if there is none. A full search takes about
 * 6,500 divisions.
 */
export function smallFactorOf(n: bigint): bigint | undefined {
  smallPrimes ??= primesBelow(SMALL_FACTOR_MAX)
  return smallPrimes.find((prime) => n % prime === 0n)
}

/**
 * Derives a challenge below N that the prover cannot choose. It hashes N with a counter, concatenates the SHA-256
 * hashes until the result is 256 bits longer than N, and reduces that modulo N.
 */
function challenge(sha256: CryptoSuite['sha256'], n: bigint, index: number): bigint {
  let value = 0n
  for (let block = 0; block < PAILLIER_BITS / 256 + 1; block++) {
    const hash = sha256(utf8(`etalon privacy modulus 1\n${toDigits(n, MODULUS_DIGITS)}\n${index}\n${block}`))
    for (const byte of hash) value = (value << 8n) | BigInt(byte)
  }
  return value % n
}

/**
 * Verifies the proof that N is square-free and gcd(N, φ(N)) = 1. The proof consists of N-th roots of hash-derived
 * numbers (Gennaro, Micciancio and Rabin, CCS 1998, section 3.1). Without it, the owner of a malformed N could open one
 * ciphertext to several sums.
 *
 * Fermat's test to base 2 also rejects a prime N, with which anyone could decrypt. Verification costs six
 * exponentiations modulo N, plus a search for small factors, because the proof is sound only if N has none.
 * @param roots result of `proveModulus`
 */
export function verifyModulus(sha256: CryptoSuite['sha256'], n: bigint, roots: readonly bigint[]): boolean {
  if (roots.length !== MODULUS_ROOTS || smallFactorOf(n) !== undefined || modPow(2n, n - 1n, n) === 1n) return false
  return roots.every((root, i) => root > 0n && root < n && modPow(root, n, n) === challenge(sha256, n, i))
}

/**
 * Encrypts m with the public key n.
 * @param m the plaintext, from 0 to n - 1
 * @param r a random number from 1 to n - 1 that is coprime to n
 */
export function paillierEncrypt(n: bigint, m: bigint, r: bigint): bigint {
  const squared = n * n
  return ((1n + m * n) * modPow(r, n, squared)) % squared
}

/** Describes what is wrong with a ciphertext, which must be in Z*_N². */
export function ciphertextProblem(n: bigint, c: bigint): 'out-of-range' | 'not-a-unit' | undefined {
  if (c <= 0n || c >= n * n) return 'out-of-range'
  return greatestCommonDivisor(n, c % n) === 1n ? undefined : 'not-a-unit'
}

/**
 * Returns whether a ciphertext encrypts m, which anyone can check once r is known. Costs one exponentiation modulo N².
 */
export function verifyOpening(n: bigint, c: bigint, m: bigint, r: bigint): boolean {
  if (m < 0n || m >= n || r <= 0n || r >= n) return false
  return paillierEncrypt(n, m, r) === c
}

/** The factors of N, known only to the owner. */
export interface PaillierSecret {
  readonly p: bigint
  readonly q: bigint
}

const lambdaOf = ({ p, q }: PaillierSecret): bigint => ((p - 1n) * (q - 1n)) / greatestCommonDivisor(p - 1n, q - 1n)

/** Decrypts a ciphertext. Returns the plaintext m, and the randomness r with which anyone can verify it. */
export function paillierOpen(secret: PaillierSecret, c: bigint): { readonly m: bigint; readonly r: bigint } {
  const n = secret.p * secret.q
  const lambda = lambdaOf(secret)
  const m = (((modPow(c, lambda, n * n) - 1n) / n) * modInverse(lambda, n)) % n
  return { m, r: modPow(c % n, modInverse(n, lambda), n) }
}

/** Computes the roots for `verifyModulus`. */
export function proveModulus(sha256: CryptoSuite['sha256'], secret: PaillierSecret): readonly bigint[] {
  const n = secret.p * secret.q
  const exponent = modInverse(n, lambdaOf(secret))
  return Array.from({ length: MODULUS_ROOTS }, (_, i) => modPow(challenge(sha256, n, i), exponent, n))
}
