import { HASH_LENGTH, hashEach, hashPairs, hashParts, PAIR_LENGTH, type Sha256 } from './hash-parts.ts'

const EMPTY = new Uint8Array(0)
export const LEAF: Uint8Array = Uint8Array.of(0)
export const NODE_TAG = 1
/** Maximum number of leaves. Positions must fit in a signed 32-bit integer, because they are bit-shifted. */
const LEAVES_MAX = 0x7fff_ffff

/** RFC 6962 section 2.1: leaf hash, SHA-256(0x00 || data). */
export function leafHash(sha256: Sha256, data: Uint8Array): Uint8Array {
  return hashParts(sha256, LEAF, data)
}

/** RFC 6962 section 2.1: node hash, SHA-256(0x01 || left || right). */
function nodeHash(sha256: Sha256, scratch: Uint8Array, left: Uint8Array, right: Uint8Array): Uint8Array {
  scratch[0] = NODE_TAG
  scratch.set(left, 1)
  scratch.set(right, 33)
  return sha256(scratch)
}

export const widthAbove = (width: number): number => (width + 1) >> 1
const nodeCount = (width: number): number => (width <= 1 ? width : width + nodeCount(widthAbove(width)))

/**
 * An RFC 6962 Merkle tree over leaf hashes. It is stored level by level, so audit paths need only look-ups. The last
 * node of an odd-sized level is promoted unchanged, which gives the same tree as the RFC's recursive definition.
 * @example
 * const tree = MerkleTree.ofData(sha256, receipts)
 * const path = tree.path(3)
 */
export class MerkleTree {
  readonly #leafCount: number
  readonly #nodes: Uint8Array
  /** Cached subarrays for the nodes that audit paths have returned. Neighbouring leaves share most of them. */
  #views: (Uint8Array | undefined)[] | undefined
  /** 32 bytes. The root of an empty tree is SHA-256 of the empty string. */
  readonly root: Uint8Array

  /**
   * @param putLeaf writes an item's hash. By default, the items are already 32-byte hashes.
   * @param putLeaves writes the hashes of all items at once, instead of `putLeaf`
   */
  constructor(
    sha256: Sha256,
    leafHashes: readonly Uint8Array[],
    putLeaf = (item: Uint8Array, nodes: Uint8Array, at: number): void => nodes.set(item, at),
    putLeaves = (nodes: Uint8Array): void => {
      for (const [i, item] of leafHashes.entries()) putLeaf(item, nodes, i * HASH_LENGTH)
    },
  ) {
    const { length } = leafHashes
    const nodes = new Uint8Array(nodeCount(length) * HASH_LENGTH)
    putLeaves(nodes)
    for (let start = 0, width = length; width > 1; width = widthAbove(width)) {
      const end = start + width * HASH_LENGTH
      const pairs = nodes.subarray(start, start + (width >> 1) * PAIR_LENGTH)
      hashPairs(sha256, NODE_TAG, pairs, nodes, end)
      if (width % 2 === 1) nodes.copyWithin(end + pairs.length / 2, end - HASH_LENGTH, end)
      start = end
    }
    this.#leafCount = length
    this.#nodes = nodes
    this.root = length === 0 ? sha256(EMPTY) : nodes.slice(-HASH_LENGTH)
  }

  static ofData(sha256: Sha256, data: readonly Uint8Array[]): MerkleTree {
    return new MerkleTree(sha256, data, undefined, (nodes) => hashEach(sha256, LEAF, data, nodes))
  }

  /**
   * Returns a leaf's audit path, starting with its sibling. The hashes are views into the tree's buffer, not copies.
   */
  path(index: number): Uint8Array[] {
    const path: Uint8Array[] = []
    let levelStart = 0
    let at = index
    for (let width = this.#leafCount; width > 1; width = widthAbove(width)) {
      const sibling = at ^ 1
      if (sibling < width) path.push(this.#node(levelStart + sibling))
      levelStart += width
      at >>= 1
    }
    return path
  }

  #node(number: number): Uint8Array {
    this.#views ??= new Array(this.#nodes.length / HASH_LENGTH)
    this.#views[number] ??= this.#nodes.subarray(number * HASH_LENGTH, (number + 1) * HASH_LENGTH)
    return this.#views[number]
  }
}

export const isPosition = (index: number, size: number): boolean =>
  Number.isSafeInteger(index) && Number.isSafeInteger(size) && index >= 0 && index < size && size <= LEAVES_MAX

/**
 * Verifies an audit path (RFC 9162 section 2.1.3.2).
 * @param index position of the leaf, from 0
 * @param size number of leaves of the tree
 */
export function verifyInclusion(
  sha256: Sha256,
  leaf: Uint8Array,
  index: number,
  size: number,
  path: readonly Uint8Array[],
  root: Uint8Array,
): boolean {
  if (!isPosition(index, size)) return false
  const scratch = new Uint8Array(65)
  let node = index
  let last = size - 1
  let hash = leaf
  for (const sibling of path) {
    if (last === 0 || sibling.length !== 32) return false
    if (node % 2 === 1 || node === last) {
      hash = nodeHash(sha256, scratch, sibling, hash)
      while (node % 2 === 0 && node !== 0) {
        node >>= 1
        last >>= 1
      }
    } else {
      hash = nodeHash(sha256, scratch, hash, sibling)
    }
    node >>= 1
    last >>= 1
  }
  if (last !== 0 || hash.length !== root.length) return false
  return hash.every((byte, i) => byte === root[i])
}
