import { equalBytes } from '../bytes.ts'
import { hashParts, joinedText } from './hash-parts.ts'
import type { CryptoSuite } from './suite.ts'

/**
 * Hashing of the state tree: a sparse Merkle tree over 256-bit key hashes (after Dahlberg, Pulls and Peeters 2016, and
 * Diem's Jellyfish tree). A subtree with a single leaf is replaced by that leaf, and an empty one by 32 zero bytes.
 *
 * The path to a key follows the bits of its hash, most significant first, where 0 means left. Every hashed input starts
 * with a tag byte, so that a leaf cannot be confused with an inner node.
 */

type Sha256 = CryptoSuite['sha256']

export const EMPTY_HASH: Uint8Array = new Uint8Array(32)

export const LEAF_TAG = 2
export const NODE_TAG = 3
export const KEY_TAG: Uint8Array = Uint8Array.of(4)
export const VALUE_TAG: Uint8Array = Uint8Array.of(5)

/** SHA-256(0x04 || key). */
export function stateKeyHash(sha256: Sha256, key: string): Uint8Array {
  return sha256(joinedText(KEY_TAG, key))
}

/** SHA-256(0x05 || value). */
export function stateValueHash(sha256: Sha256, value: Uint8Array): Uint8Array {
  return hashParts(sha256, VALUE_TAG, value)
}

/** SHA-256(0x02 || key hash || value hash). */
export function stateLeafHash(sha256: Sha256, keyHash: Uint8Array, valueHash: Uint8Array): Uint8Array {
  return pair(sha256, LEAF_TAG, keyHash, valueHash)
}

/** SHA-256(0x03 || left || right). */
export function stateNodeHash(sha256: Sha256, left: Uint8Array, right: Uint8Array): Uint8Array {
  return pair(sha256, NODE_TAG, left, right)
}

const scratch = new Uint8Array(65)

function pair(sha256: Sha256, tag: number, left: Uint8Array, right: Uint8Array): Uint8Array {
  scratch[0] = tag
  scratch.set(left, 1)
  scratch.set(right, 33)
  return sha256(scratch)
}

/** Returns the bit of a key hash at a depth of the tree: 0 is left, 1 is right. */
export function bitAt(keyHash: Uint8Array, depth: number): 0 | 1 {
  return (((keyHash[depth >> 3] as number) >> (7 - (depth & 7))) & 1) as 0 | 1
}

/**
 * Verifies that a key has a value under a state root, or has none if `value` is `undefined`.
 * @param proof `siblings` are ordered from the root down, with `undefined` for an empty subtree. In a proof of absence,
 * `other` is the leaf at which the key's path ends, if there is one.
 */
export function verifyStateProof(
  sha256: Sha256,
  root: Uint8Array,
  key: string,
  value: Uint8Array | undefined,
  proof: {
    readonly siblings: readonly (Uint8Array | undefined)[]
    readonly other?: { readonly keyHash: Uint8Array; readonly valueHash: Uint8Array }
  },
): boolean {
  if (proof.siblings.length > 256) return false
  if (proof.siblings.some((sibling) => sibling !== undefined && sibling.length !== 32)) return false
  const keyHash = stateKeyHash(sha256, key)
  let hash: Uint8Array
  if (value !== undefined) {
    if (proof.other !== undefined) return false
    hash = stateLeafHash(sha256, keyHash, stateValueHash(sha256, value))
  } else if (proof.other !== undefined) {
    const { other } = proof
    if (other.keyHash.length !== 32 || other.valueHash.length !== 32) return false
    if (equalBytes(other.keyHash, keyHash)) return false
    for (let depth = 0; depth < proof.siblings.length; depth++) {
      if (bitAt(other.keyHash, depth) !== bitAt(keyHash, depth)) return false
    }
    hash = stateLeafHash(sha256, other.keyHash, other.valueHash)
  } else {
    hash = EMPTY_HASH
  }
  for (let depth = proof.siblings.length - 1; depth >= 0; depth--) {
    const sibling = proof.siblings[depth] ?? EMPTY_HASH
    hash = bitAt(keyHash, depth) === 0 ? stateNodeHash(sha256, hash, sibling) : stateNodeHash(sha256, sibling, hash)
  }
  return equalBytes(hash, root)
}
