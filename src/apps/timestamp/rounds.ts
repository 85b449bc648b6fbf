import { type HashName, HashTree } from './age/hash-tree.ts'
import { leafOf, reducedTree, renewedHashes, type StampChain } from './age/record.ts'
import { stampedFile } from './age/stamped-file.ts'
import { damaged, type Round, type Segment, type StoredStamp } from './folder.ts'

/**
 * The Merkle trees of a round. Blocks hash to their segment's root, and segments to the round's root. Only the segment
 * roots are stored, so a block's evidence record is computed on demand from its segment.
 */

export const decoded = (text: string): Buffer => Buffer.from(text, 'base64')
export const encoded = (bytes: Buffer): string => bytes.toString('base64')

/** Returns the stamps of a round, the oldest first. */
export const stampsOf = ({ chains }: Round): readonly StoredStamp[] => chains.flatMap(({ stamps }) => stamps)
export const newestStamp = (round: Round): StoredStamp => stampsOf(round).at(-1) as StoredStamp

/** A stamped file and its evidence record. */
export interface Stamped {
  readonly file: Buffer
  readonly chains: readonly StampChain[]
}

export const unstamped = ({ blocks, links }: Segment): readonly Stamped[] =>
  blocks.map((it) => ({ file: stampedFile(it, links), chains: [] }))

/**
 * Builds the Merkle tree over a segment's files and their existing time stamp chains. The segment's next chain starts
 * from its root.
 */
export const treeOver = (hash: HashName, all: readonly Stamped[]): HashTree =>
  new HashTree(
    hash,
    all.map(({ file, chains }) => leafOf(hash, file, chains)),
  )

/**
 * Returns the evidence records of a segment's blocks.
 * @param index the segment's position in the round
 * @throws EtalonError `timestamp/damaged`
 */
export function recordsOf(round: Round, index: number, segment: Segment): readonly Stamped[] {
  return round.chains.reduce((all, { hash, roots, stamps: stored }) => {
    const tree = treeOver(hash, all)
    if (encoded(tree.root) !== roots[index])
      throw damaged(`segment ${round.segments[index]?.number} is not the one that was stamped`)
    const above = new HashTree(hash, roots.map(decoded)).pathOf(index)
    const stamps = stored.map(({ token, path }) => ({ token: decoded(token), path: path.map(decoded) }))
    const renewals = stamps
      .slice(1)
      .map(({ token, path }, i) => ({ token, tree: reducedTree(renewedHashes(hash, stamps.slice(0, i + 1)), path) }))
    return all.map(({ file, chains }, i) => {
      const first = stamps.slice(0, 1).map(({ token, path }) => ({
        token,
        tree: reducedTree([leafOf(hash, file, chains)], [...tree.pathOf(i), ...above, ...path]),
      }))
      return { file, chains: [...chains, { hash, stamps: [...first, ...renewals] }] }
    })
  }, unstamped(segment))
}
