import { leafHash, MerkleTree, verifyInclusion } from '../../../../base/crypto/index.ts'
import { quorumOf } from '../../../../consensus/index.ts'
import type { Piece } from '../../../../protocol/codec/packed-frames.ts'
import type { Sha256 } from '../../../../protocol/codec/statements.ts'
import type { ReplicaId, View } from '../../../../protocol/types/index.ts'
import { type Code, encodePieces, pieceBytes } from './erasure-code.ts'

/** Cuts a frame into one piece for each of its author's peers, and checks such pieces (rule L11). */

/** Returns a view's code, in which any f forwarders may fail, or `undefined` if it tolerates no faulty replica. */
export function codeOf({ replicas }: View): Code | undefined {
  const { n, f } = quorumOf(replicas.length)
  return f === 0 ? undefined : { pieces: n - 1, needed: n - 1 - f }
}

/** Returns the author's peers, in the order of their pieces. */
export const forwardersOf = ({ replicas }: View, author: ReplicaId): ReplicaId[] =>
  replicas.map(({ id }) => id).filter((id) => id !== author)

export function cutFrame(sha256: Sha256, code: Code, from: Pick<Piece, 'author' | 'view'>, frame: Uint8Array): Piece[] {
  const pieces = encodePieces(code, frame)
  const tree = MerkleTree.ofData(sha256, pieces)
  return pieces.map((data, index) => ({ ...from, length: frame.length, root: tree.root, path: tree.path(index), data }))
}

/** Returns whether a piece has the right size, and is the one at this index under its root. */
export const isPieceAt = (sha256: Sha256, code: Code, { length, root, path, data }: Piece, index: number): boolean =>
  data.length === pieceBytes(code, length) &&
  verifyInclusion(sha256, leafHash(sha256, data), index, code.pieces, path, root)
