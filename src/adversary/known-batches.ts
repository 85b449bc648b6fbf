import { toHex } from '../base/bytes.ts'
import { evictOldest } from '../base/evict-oldest.ts'
import type { Frame } from '../protocol/codec/frame.ts'
import type { Piece } from '../protocol/codec/packed-frames.ts'
import { decodeBatch, isRefused } from '../protocol/codec/transaction.ts'
import type { Digest, ReplicaId } from '../protocol/types/index.ts'
import { unpackFrame } from '../replica/common/deflation.ts'
import { restoreData } from '../replica/ordering/flow/spreading/erasure-code.ts'
import { codeOf, forwardersOf, isPieceAt } from '../replica/ordering/flow/spreading/pieces.ts'
import type { Tools } from './actor.ts'

/** Maximum number of batches to remember. The oldest are forgotten first. */
const REMEMBERED_MAX = 500

/**
 * Returns whether an inflated frame pushes a batch, or a piece of one.
 * @internal
 */
export const carriesBatch = (frame: Frame | undefined): boolean => frame?.kind === 'batch' || frame?.kind === 'piece'

/** Remembers the most recently seen batches, and the lane of each. */
export class KnownBatches {
  readonly #tools: Tools
  readonly #lanes = new Map<Digest, ReplicaId>()
  /** The pieces of spread batches, by root and index. */
  readonly #pieces = new Map<string, Map<number, Uint8Array>>()

  constructor(tools: Tools) {
    this.#tools = tools
  }

  /** @param from the sender of a received frame. Without it, pieces are ignored */
  note(frame: Frame | undefined, from?: ReplicaId): void {
    if (frame?.kind === 'piece' && from !== undefined) this.note(this.#restored(frame.piece, from))
    const carried = frame?.kind === 'batch' ? [frame.bytes] : frame?.kind === 'reply' ? frame.reply.batches : []
    for (const bytes of carried) {
      const decoded = decodeBatch(this.#tools.codec, bytes)
      if (!isRefused(decoded)) this.#lanes.set(decoded.batch.digest, decoded.batch.lane)
    }
    evictOldest(this.#lanes, REMEMBERED_MAX)
  }

  laneOf(digest: Digest): ReplicaId | undefined {
    return this.#lanes.get(digest)
  }

  oldestOf(lane: ReplicaId): Digest | undefined {
    return [...this.#lanes.keys()].find((digest) => this.#lanes.get(digest) === lane)
  }

  newest(amount: number): readonly Digest[] {
    return [...this.#lanes.keys()].slice(-amount)
  }

  /** Returns the frame that this piece completes, if any. */
  #restored(piece: Piece, from: ReplicaId): Frame | undefined {
    const { codec, self, views } = this.#tools
    const view = views()?.byId(piece.view)?.view
    const code = view && codeOf(view)
    if (view === undefined || code === undefined) return undefined
    const index = forwardersOf(view, piece.author).indexOf(from === piece.author ? self : from)
    if (index < 0 || !isPieceAt(codec.sha256, code, piece, index)) return undefined
    const held = this.#pieces.getOrInsertComputed(toHex(piece.root), () => new Map()).set(index, piece.data)
    evictOldest(this.#pieces, REMEMBERED_MAX)
    if (held.size !== code.needed) return undefined
    return unpackFrame(codec.sha256, restoreData(code, held, piece.length)).frame
  }
}
