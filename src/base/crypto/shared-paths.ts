import { copyWords, equalBytes, wordsOf } from '../bytes.ts'
import { HASH_LENGTH, hashEach, hashPairs, PAIR_LENGTH, type Sha256 } from './hash-parts.ts'
import { isPosition, LEAF, NODE_TAG, widthAbove } from './merkle.ts'

/**
 * Proves many leaves of one Merkle tree at once. In a run of consecutive leaves, only the first and the last need an
 * audit path. The paths of the others follow from those two, and from the run's own hashes.
 */

/** The claim that a leaf has this data and position. */
export interface Inclusion {
  readonly data: Uint8Array
  readonly index: number
  readonly path: readonly Uint8Array[]
}

/** Returns a function that tells which of these leaves need their audit path. */
export function needingPaths(indices: readonly number[]): (index: number) => boolean {
  const all = new Set(indices)
  return (index) => !all.has(index - 1) || !all.has(index + 1)
}

/** A claim, and the part of its audit path that has been worked out so far. */
interface Leaf {
  readonly claim: Inclusion
  readonly path: Uint8Array[]
}

/** A node above the sorted leaves from `from` up to but excluding `to`. */
interface Node {
  readonly index: number
  readonly from: number
  to: number
}

/** The nodes of one level that have claimed leaves below them, from left to right, and their hashes in that order. */
interface Level {
  readonly nodes: readonly Node[]
  readonly hashes: Uint8Array
}

/**
 * Verifies all claims, and returns the complete audit path of each, or `undefined` if any is false. A claim inside
 * a run may have an empty path.
 * @param size number of leaves of the tree
 */
export function completePaths(
  sha256: Sha256,
  claims: readonly Inclusion[],
  size: number,
  root: Uint8Array,
): (readonly Uint8Array[])[] | undefined {
  if (!claims.every(({ index }) => isPosition(index, size))) return undefined
  if (claims.length === 0) return []
  const leaves = claims.map((claim): Leaf => ({ claim, path: [] }))
  const sorted = leaves.toSorted((a, b) => a.claim.index - b.claim.index)
  let level = lowestLevel(sha256, sorted)
  for (let width = size; width > 1 && level !== undefined; width = widthAbove(width))
    level = levelAbove(sha256, level, width, sorted)
  const isProven = level !== undefined && equalBytes(level.hashes, root) && leaves.every(hasRightPath)
  return isProven ? leaves.map(({ path }) => path) : undefined
}

function hasRightPath({ claim: { path: given }, path }: Leaf): boolean {
  if (given.length === 0) return true
  return given.length === path.length && given.every((hash, at) => equalBytes(hash, path[at] as Uint8Array))
}

/** Returns `undefined` if two claims give one leaf different data. */
function lowestLevel(sha256: Sha256, sorted: readonly Leaf[]): Level | undefined {
  const nodes: Node[] = []
  const data: Uint8Array[] = []
  for (const [at, { claim }] of sorted.entries()) {
    const previous = nodes.at(-1)
    if (previous?.index !== claim.index) {
      nodes.push({ index: claim.index, from: at, to: at + 1 })
      data.push(claim.data)
    } else if (equalBytes(claim.data, data.at(-1) as Uint8Array)) previous.to = at + 1
    else return undefined
  }
  const hashes = new Uint8Array(nodes.length * HASH_LENGTH)
  hashEach(sha256, LEAF, data, hashes)
  return { nodes, hashes }
}

/** Hashes a level of `width` nodes, and extends the leaves' paths. Returns `undefined` if a sibling's hash is missing. */
function levelAbove(
  sha256: Sha256,
  { nodes, hashes }: Level,
  width: number,
  sorted: readonly Leaf[],
): Level | undefined {
  const pairs = new Uint8Array(nodes.length * PAIR_LENGTH)
  const [hashWords, pairWords] = [wordsOf(hashes), wordsOf(pairs)]
  const parents: Node[] = []
  let isLifted = false
  for (const [i, { index, from, to }] of nodes.entries()) {
    if (parents.at(-1)?.index === index >> 1) (parents.at(-1) as Node).to = to
    else parents.push({ index: index >> 1, from, to })
    // The last node of a level of odd width has no sibling, and moves up unchanged.
    isLifted = (index ^ 1) >= width
    if (isLifted) break
    const isLeft = index % 2 === 0
    const pairAt = (parents.length - 1) * PAIR_LENGTH
    const [ownAt, siblingAt] = isLeft ? [pairAt, pairAt + HASH_LENGTH] : [pairAt + HASH_LENGTH, pairAt]
    copyWords(hashWords, i * HASH_LENGTH, HASH_LENGTH, pairWords, ownAt)
    if (nodes[isLeft ? i + 1 : i - 1]?.index !== (index ^ 1)) {
      // No leaf below the sibling is claimed, so the nearest leaf on this side ends a run, and has its path.
      const { claim, path } = sorted[isLeft ? to - 1 : from] as Leaf
      const given = claim.path[path.length]
      if (given?.length !== HASH_LENGTH) return undefined
      pairs.set(given, siblingAt)
    }
    const sibling = pairs.subarray(siblingAt, siblingAt + HASH_LENGTH)
    for (let at = from; at < to; at++) (sorted[at] as Leaf).path.push(sibling)
  }
  const above = new Uint8Array(parents.length * HASH_LENGTH)
  const hashed = isLifted ? parents.length - 1 : parents.length
  hashPairs(sha256, NODE_TAG, pairs.subarray(0, hashed * PAIR_LENGTH), above, 0)
  if (isLifted) above.set(hashes.subarray(-HASH_LENGTH), hashed * HASH_LENGTH)
  return { nodes: parents, hashes: above }
}
