import { assert } from '../../base/assert.ts'
import { HASH_LENGTH, hashPairs, PAIR_LENGTH, type Sha256 } from '../../base/crypto/hash-parts.ts'

interface Destination {
  readonly hash: Uint8Array
  readonly target: Uint8Array
  readonly at: number
}

/**
 * Collects independent tree nodes, so that they can be hashed in a single call.
 *
 * Invariant: node i's input is the i-th 64-byte slot of `pairs`, and no destination is written until `hash` is called.
 */
export class NodeBatch {
  /** The hash input of each node, 64 bytes per node. */
  readonly pairs: Uint8Array
  readonly #tag: number
  readonly #hashes: Uint8Array
  /** For each node, a view of its hash in `#hashes`, created on first use. */
  readonly #views: Uint8Array[] = []
  #destinations: Destination[] = []
  #count = 0

  constructor(tag: number, capacity: number) {
    this.#tag = tag
    this.pairs = new Uint8Array(capacity * PAIR_LENGTH)
    this.#hashes = new Uint8Array(capacity * HASH_LENGTH)
  }

  /**
   * Adds a node whose hash will be written to `target` at offset `at`. Returns the offset in `pairs` at which the
   * caller must put its input.
   */
  add(target: Uint8Array, at: number): number {
    const inputAt = this.#count * PAIR_LENGTH
    assert(inputAt < this.pairs.length, 'a batch must have room for its nodes')
    this.#count += 1
    this.copyLastTo(target, at)
    return inputAt
  }

  /** Registers an additional destination for the most recently added node's hash. */
  copyLastTo(target: Uint8Array, at: number): void {
    const node = this.#count - 1
    this.#views[node] ??= this.#hashes.subarray(node * HASH_LENGTH, (node + 1) * HASH_LENGTH)
    this.#destinations.push({ hash: this.#views[node], target, at })
  }

  /** Writes all hashes to their destinations. The inputs must be complete. */
  hash(sha256: Sha256): void {
    if (this.#count === 0) return
    hashPairs(sha256, this.#tag, this.pairs.subarray(0, this.#count * PAIR_LENGTH), this.#hashes, 0)
    for (const { hash, target, at } of this.#destinations) target.set(hash, at)
  }

  clear(): void {
    if (this.#count > 0) this.#destinations = []
    this.#count = 0
  }
}
