import { copyWords, equalBytes, wordsOf } from '../bytes.ts'
import { HASH_LENGTH, hashEach, hashPairs, PAIR_LENGTH, type Sha256 } from './hash-parts.ts'
import { isPosition, LEAF, leafHash, NODE_TAG, verifyInclusion, widthAbove } from './merkle.ts'

/** The claim that a leaf has this data and position. */
export interface Inclusion {
  readonly data: Uint8Array
  readonly index: number
  readonly path: readonly Uint8Array[]
}

/** The state of one inclusion claim as verification moves up the tree, level by level. */
interface Climber {
  readonly path: readonly Uint8Array[]
  /** Position in the current level. */
  index: number
  /** The number of hashes consumed from the audit path so far. */
  step: number
  /** Offset of the current node's hash. */
  at: number
}

/**
 * Returns whether every claim is valid. It is equivalent to calling `verifyInclusion` for each, but several times as
 * fast, because it hashes a whole level of the tree at once. Where the audit paths of neighbouring claims meet, it
 * checks that their remaining hashes are equal, and continues with only one of the paths.
 * @param size number of leaves of the tree
 */
export function verifyInclusions(
  sha256: Sha256,
  claims: readonly Inclusion[],
  size: number,
  root: Uint8Array,
): boolean {
  if (root.length !== HASH_LENGTH || !claims.every(({ index }) => isPosition(index, size))) return false
  const [only] = claims
  if (only !== undefined && claims.length === 1)
    return verifyInclusion(sha256, leafHash(sha256, only.data), only.index, size, only.path, root)
  const hashes = new Uint8Array(claims.length * HASH_LENGTH)
  const pairs = new Uint8Array(claims.length * PAIR_LENGTH)
  const parents = new Uint8Array(hashes.length)
  const [hashWords, pairWords, parentWords] = [wordsOf(hashes), wordsOf(pairs), wordsOf(parents)]
  hashEach(
    sha256,
    LEAF,
    claims.map(({ data }) => data),
    hashes,
  )
  let climbers = claims.map(({ index, path }, i): Climber => ({ path, index, step: 0, at: i * HASH_LENGTH }))
  for (let width = size; width > 1; width = widthAbove(width)) {
    const hashed: Climber[] = []
    /** Claims whose node is the last one of an odd-sized level. Such a node has no sibling, and moves up unchanged. */
    const lifted: Climber[] = []
    for (const climber of climbers) {
      const { index } = climber
      climber.index >>= 1
      if ((index ^ 1) >= width) {
        lifted.push(climber)
        continue
      }
      const sibling = climber.path[climber.step++]
      if (sibling?.length !== HASH_LENGTH) return false
      const at = hashed.length * PAIR_LENGTH
      const side = (index & 1) * HASH_LENGTH
      copyWords(hashWords, climber.at, HASH_LENGTH, pairWords, at + side)
      pairs.set(sibling, at + HASH_LENGTH - side)
      const previous = hashed.at(-1)
      if (previous?.index !== climber.index) hashed.push(climber)
      else if (!repeatsPair(pairWords, at) || !haveSameRest(previous, climber)) return false
    }
    hashPairs(sha256, NODE_TAG, pairs.subarray(0, hashed.length * PAIR_LENGTH), parents, 0)
    for (const [i, { at }] of hashed.entries()) copyWords(parentWords, i * HASH_LENGTH, HASH_LENGTH, hashWords, at)
    climbers = hashed.concat(lifted)
  }
  return climbers.every(
    ({ path, step, at }) => step === path.length && equalBytes(hashes.subarray(at, at + HASH_LENGTH), root),
  )
}

function repeatsPair(pairs: Int32Array, at: number): boolean {
  const words = PAIR_LENGTH >> 2
  for (let i = at >> 2; i < (at >> 2) + words; i++) if (pairs[i] !== pairs[i - words]) return false
  return true
}

function haveSameRest(a: Climber, b: Climber): boolean {
  const rest = a.path.length - a.step
  if (rest !== b.path.length - b.step) return false
  for (let i = 0; i < rest; i++) {
    if (!equalBytes(a.path[a.step + i] as Uint8Array, b.path[b.step + i] as Uint8Array)) return false
  }
  return true
}
