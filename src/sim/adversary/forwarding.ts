import type { Actor, MakeActor, Tools } from '../../adversary/actor.ts'
import type { Random } from '../../base/random.ts'
import { encodeFrame } from '../../protocol/codec/frame.ts'
import type { Piece } from '../../protocol/codec/packed-frames.ts'
import { codeOf, cutFrame, forwardersOf } from '../../replica/ordering/flow/spreading/pieces.ts'

/** Strategies that fail other authors who spread their batches (rule L11). */

export const muteForwarder: MakeActor = ({ acted, self }): Actor => ({
  other: (frame, _, bytes) => {
    if (frame?.kind !== 'piece' || frame.piece.author === self) return [bytes]
    acted()
    return []
  },
})

export function withFlippedBit(bytes: Uint8Array, random: Random): Uint8Array {
  const changed = new Uint8Array(bytes)
  const at = random.below(changed.length)
  changed[at] = (changed[at] ?? 0) ^ (1 << random.below(8))
  return changed
}

const LIES: readonly ((piece: Piece, tools: Tools) => Piece)[] = [
  (piece, { random }) => ({ ...piece, data: withFlippedBit(piece.data, random) }),
  (piece, { random }) => ({ ...piece, path: piece.path.map((hash) => withFlippedBit(hash, random)) }),
  (piece) => ({ ...piece, length: piece.length - 1 }),
  underOwnRoot,
]

/** Returns a piece that passes every check, but belongs to a frame that its alleged author never sent. */
function underOwnRoot(piece: Piece, { codec, self, views }: Tools): Piece {
  const view = views()?.byId(piece.view)?.view
  const code = view && codeOf(view)
  if (view === undefined || code === undefined) return piece
  const frame = new Uint8Array(piece.length)
  frame.set(piece.root.subarray(0, piece.length))
  return (
    cutFrame(codec.sha256, code, { author: piece.author, view: piece.view }, frame)[
      forwardersOf(view, piece.author).indexOf(self)
    ] ?? piece
  )
}

export const falsePieces: MakeActor = (tools): Actor => {
  // All peers get the same lie, as they would get the same piece.
  let last: { readonly bytes: Uint8Array; readonly lie: Uint8Array } | undefined
  return {
    other: (frame, _, bytes) => {
      if (frame?.kind !== 'piece' || frame.piece.author === tools.self) return [bytes]
      tools.acted()
      if (last?.bytes !== bytes)
        last = { bytes, lie: encodeFrame({ ...frame, piece: tools.random.pick(LIES)(frame.piece, tools) }) }
      return [last.lie]
    },
  }
}
