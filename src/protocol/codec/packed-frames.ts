import { concatBytes } from '../../base/bytes.ts'
import { HASH_LENGTH } from '../../base/crypto/hash-parts.ts'
import { KIB, MIB } from '../../base/units.ts'
import { LIMITS, type ReplicaId, type ViewId } from '../types/index.ts'
import type { wire } from './wire.ts'

/** The frames that carry another frame in a form that suits a slow line: compressed, or in erasure-coded pieces. */

/**
 * Maximum size of a compressed frame once it is inflated. A larger frame travels uncompressed.
 * @bound bytes. Beyond the limit: The frame is rejected without being inflated.
 */
export const INFLATED_BYTES_MAX = 8 * MIB
/** Maximum size of a frame with one batch. */
export const BATCH_FRAME_BYTES_MAX = LIMITS.batchBytesMax + KIB

export interface Deflated {
  readonly data: Uint8Array
  /** Size of the encoded frame that `data` inflates to. */
  readonly length: number
}

/** One piece of a frame with a batch (rule L11). Its index is its forwarder's position among the author's peers. */
export interface Piece {
  readonly author: ReplicaId
  readonly view: ViewId
  /** Size of the encoded frame that the pieces restore. */
  readonly length: number
  /** Merkle root over all pieces, and this one's audit path. */
  readonly root: Uint8Array
  readonly path: readonly Uint8Array[]
  readonly data: Uint8Array
}

/** The length of an audit path in the largest view. */
const PATH_HASHES_MAX = Math.ceil(Math.log2(LIMITS.replicasMax))

export function deflatedFromWire({ data, length }: wire.Deflated): Deflated | undefined {
  return length > 0 && length <= INFLATED_BYTES_MAX ? { data, length } : undefined
}

export const pieceToWire = (piece: Piece): wire.Piece.$Properties => ({ ...piece, path: concatBytes(...piece.path) })

export function pieceFromWire({ author, view, length, root, path: joined, data }: wire.Piece): Piece | undefined {
  const hashes = joined.length / HASH_LENGTH
  if (root.length !== HASH_LENGTH || !Number.isInteger(hashes) || hashes > PATH_HASHES_MAX) return undefined
  if (length === 0 || length > BATCH_FRAME_BYTES_MAX) return undefined
  const path = Array.from({ length: hashes }, (_, at) => joined.subarray(at * HASH_LENGTH, (at + 1) * HASH_LENGTH))
  return { author, view, length, root, path, data }
}
