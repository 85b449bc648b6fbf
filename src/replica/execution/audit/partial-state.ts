import { concatBytes, equalBytes, toHex } from '../../../base/bytes.ts'
import { bitAt, EMPTY_HASH, LEAF_TAG, NODE_TAG, stateKeyHash, VALUE_TAG } from '../../../base/crypto/sparse-merkle.ts'
import { digestBytes, type Sha256 } from '../../../protocol/codec/statements.ts'
import type { Ledger, StagedState, StateChange, StateReader } from '../../../protocol/ports.ts'
import type { Digest } from '../../../protocol/types/index.ts'

const isEmpty = (hash: Uint8Array): boolean => equalBytes(hash, EMPTY_HASH)

/**
 * A subset of the state tree, sufficient to re-execute a few blocks offline. It stores inner nodes, leaves and values
 * as hash preimages.
 *
 * Invariants:
 * - Every preimage is keyed by its own hash, so a forged one is never used.
 * - An operation that needs a missing preimage throws and sets `isIncomplete`. It never reports the key as absent.
 */
export class PartialState implements StateReader {
  /** The preimages that were given, or read from the ledger. */
  readonly preimages = new Map<Digest, Uint8Array>()
  /** Whether a needed preimage was missing. It stays set even if a contract catches the error. */
  isIncomplete = false
  /** Root hash of the state that `get` reads. The caller may advance it to a root returned by `stage`. */
  root: Digest
  readonly #computed = new Map<Digest, Uint8Array>()
  readonly #sha256: Sha256
  readonly #ledger: Pick<Ledger, 'get' | 'path'> | undefined

  /** @param ledger supplies missing preimages. Its tip must have this root */
  constructor(sha256: Sha256, root: Digest, given: readonly Uint8Array[], ledger?: Pick<Ledger, 'get' | 'path'>) {
    this.#sha256 = sha256
    this.root = root
    this.#ledger = ledger
    for (const bytes of given) this.#keep(this.preimages, bytes)
  }

  get(key: string): Uint8Array | undefined {
    const keyHash = stateKeyHash(this.#sha256, key)
    for (let hash = digestBytes(this.root), depth = 0; !isEmpty(hash); depth++) {
      const { isLeaf, halves } = this.#node(hash, keyHash)
      if (isLeaf && !equalBytes(halves[0], keyHash)) return undefined
      if (isLeaf) return this.#open(halves[1], () => this.#readValue(key)).subarray(1)
      hash = halves[bitAt(keyHash, depth)]
    }
    return undefined
  }

  /** Computes the root after the changes. */
  stage(changes: readonly StateChange[]): StagedState {
    let root = digestBytes(this.root)
    for (const { key, value } of changes) {
      const keyHash = stateKeyHash(this.#sha256, key)
      const valueHash = value && this.#keep(this.#computed, VALUE_TAG, value)
      const leaf = valueHash && this.#keep(this.#computed, Uint8Array.of(LEAF_TAG), keyHash, valueHash)
      root = this.#put(root, 0, keyHash, leaf ?? EMPTY_HASH)
    }
    return { root: toHex(root) }
  }

  /**
   * Replaces a key's leaf in the subtree `hash`, and returns the subtree's new hash. An empty `leaf` removes the key.
   */
  #put(hash: Uint8Array, depth: number, keyHash: Uint8Array, leaf: Uint8Array): Uint8Array {
    if (isEmpty(hash)) return leaf
    const { isLeaf, halves } = this.#node(hash, keyHash)
    if (isLeaf && equalBytes(halves[0], keyHash)) return leaf
    if (isLeaf && isEmpty(leaf)) return hash
    const child = (bit: 0 | 1): Uint8Array => {
      if (!isLeaf) return halves[bit]
      return bitAt(halves[0], depth) === bit ? hash : EMPTY_HASH
    }
    const isLeft = bitAt(keyHash, depth) === 0
    const own = this.#put(child(isLeft ? 0 : 1), depth + 1, keyHash, leaf)
    const sibling = child(isLeft ? 1 : 0)
    // A subtree with a single leaf collapses into that leaf.
    if (isEmpty(sibling) && this.#node(own, keyHash).isLeaf) return own
    const towardSibling = () => keyHash.map((byte, i) => (i === depth >> 3 ? byte ^ (0x80 >> (depth & 7)) : byte))
    if (isEmpty(own) && this.#node(sibling, towardSibling()).isLeaf) return sibling
    return this.#keep(this.#computed, Uint8Array.of(NODE_TAG), ...(isLeft ? [own, sibling] : [sibling, own]))
  }

  /** @param route a key hash whose path leads through the node */
  #node(hash: Uint8Array, route: Uint8Array) {
    const bytes = this.#open(hash, () => this.#readPath(route))
    return { isLeaf: bytes[0] === LEAF_TAG, halves: [bytes.subarray(1, 33), bytes.subarray(33)] as const }
  }

  #open(hash: Uint8Array, read: () => void): Uint8Array {
    const name = toHex(hash)
    if (!this.#computed.has(name) && !this.preimages.has(name)) read()
    const bytes = this.#computed.get(name) ?? this.preimages.get(name)
    if (bytes !== undefined) return bytes
    this.isIncomplete = true
    throw new Error(`the preimage of ${name} is missing`)
  }

  #readValue(key: string): void {
    const value = this.#ledger?.get(key)
    if (value !== undefined) this.#keep(this.preimages, VALUE_TAG, value)
  }

  #readPath(route: Uint8Array): void {
    const { siblings = [], leaf } = this.#ledger?.path(route) ?? {}
    let hash = leaf === undefined ? EMPTY_HASH : this.#keep(this.preimages, Uint8Array.of(LEAF_TAG), leaf)
    for (let depth = siblings.length - 1; depth >= 0; depth--) {
      const pair = [hash, siblings[depth] ?? EMPTY_HASH]
      if (bitAt(route, depth) === 1) pair.reverse()
      hash = this.#keep(this.preimages, Uint8Array.of(NODE_TAG), ...pair)
    }
  }

  /** Stores a preimage, and returns its hash. */
  #keep(map: Map<Digest, Uint8Array>, ...parts: readonly Uint8Array[]): Uint8Array {
    const bytes = concatBytes(...parts)
    const hash = this.#sha256(bytes)
    map.set(toHex(hash), bytes)
    return hash
  }
}
