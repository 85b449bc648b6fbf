import type { CryptoSuite } from './suite.js'

/** Enough for a transaction or a receipt. Longer input gets memory of its own. */
const SHARED_LENGTH = 68 * 1024

/** Shared by all calls, because an allocation outside the heap costs more than the hash of a small input. */
const shared = new Uint8Array(SHARED_LENGTH)

/** Returns the hash of the concatenation of the parts. */
export function hashParts(sha256: CryptoSuite['sha256'], ...parts: readonly Uint8Array[]): Uint8Array {
  let length = 0
  for (const part of parts) length += part.length
  const input = length <= SHARED_LENGTH ? shared : new Uint8Array(length)
  let at = 0
  for (const part of parts) {
    input.set(part, at)
    at += part.length
  }
  return sha256(input.subarray(0, length))
}
