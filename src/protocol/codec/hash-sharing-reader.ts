import './protobuf.ts'
import protobuf from 'protobufjs/minimal.js'
import { HASH_LENGTH } from '../../base/crypto/hash-parts.ts'

/**
 * A protobuf reader that returns the same view for a hash that it has recently read. The Merkle proofs of neighbouring
 * receipts repeat most of their hashes, so this saves allocations, and lets a verifier compare them by identity.
 *
 * Invariant: a cached view is returned only if all its bytes match.
 */
export class HashSharingReader extends protobuf.Reader {
  readonly #words: DataView
  /** For each possible first byte, the most recent hash that started with it, and its offset in the message. */
  readonly #recent = new Array<{ readonly hash: Uint8Array; readonly start: number } | undefined>(256)

  constructor(bytes: Uint8Array) {
    super(bytes)
    this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  }

  override raw(start: number, end: number): Uint8Array {
    if (end - start !== HASH_LENGTH) return super.raw(start, end)
    const slot = this.buf[start] as number
    const recent = this.#recent[slot]
    if (recent !== undefined && this.#isSameHash(recent.start, start)) return recent.hash
    const hash = super.raw(start, end)
    this.#recent[slot] = { hash, start }
    return hash
  }

  #isSameHash(a: number, b: number): boolean {
    const words = this.#words
    for (let i = 0; i < HASH_LENGTH; i += 4) if (words.getInt32(a + i) !== words.getInt32(b + i)) return false
    return true
  }
}
