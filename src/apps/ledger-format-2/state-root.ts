import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import {
  EMPTY_HASH,
  stateKeyHash,
  stateLeafHash,
  stateNodeHash,
  stateValueHash,
} from '../../base/crypto/sparse-merkle.ts'
import type { Digest } from '../../protocol/types/index.ts'

const { sha256 } = nativeSuite

/** Computes the state tree's root from entries added in any order. It keeps two hashes per key, and no values. */
export class StateRoot {
  /** Leaf hashes by key hash, both in hexadecimal. */
  readonly #leaves = new Map<string, string>()

  get keys(): number {
    return this.#leaves.size
  }

  /** Returns false if the key was added before. */
  add(key: string, value: Uint8Array): boolean {
    const keyHash = stateKeyHash(sha256, key)
    const path = toHex(keyHash)
    if (this.#leaves.has(path)) return false
    this.#leaves.set(path, toHex(stateLeafHash(sha256, keyHash, stateValueHash(sha256, value))))
    return true
  }

  root(): Digest {
    return toHex(this.#subtree([...this.#leaves.keys()], 0))
  }

  #subtree(paths: readonly string[], depth: number): Uint8Array {
    const [first] = paths
    if (first === undefined) return EMPTY_HASH
    if (paths.length === 1) return Buffer.from(this.#leaves.get(first) ?? '', 'hex')
    const bitOf = (path: string): number => (Number.parseInt(path.charAt(depth >> 2), 16) >> (3 - (depth & 3))) & 1
    const half = (bit: number): Uint8Array =>
      this.#subtree(
        paths.filter((path) => bitOf(path) === bit),
        depth + 1,
      )
    return stateNodeHash(sha256, half(0), half(1))
  }
}
