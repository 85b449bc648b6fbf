import { deflateRawSync } from 'node:zlib'
import type { Actor, MakeActor, Tools } from '../../adversary/actor.ts'
import { MerkleTree } from '../../base/crypto/index.ts'
import { memoize } from '../../base/memoize.ts'
import type { Random } from '../../base/random.ts'
import { encodeFrame } from '../../protocol/codec/frame.ts'
import { INFLATED_BYTES_MAX, type Piece } from '../../protocol/codec/packed-frames.ts'
import { decodeBatch, encodeBatch, encodeBatchBody, isRefused } from '../../protocol/codec/transaction.ts'
import type { ReplicaId, View } from '../../protocol/types/index.ts'
import { type Code, encodePieces } from '../../replica/ordering/flow/spreading/erasure-code.ts'
import { codeOf, cutFrame, forwardersOf } from '../../replica/ordering/flow/spreading/pieces.ts'

/** Shortest pause between two lies, in ms. They accompany the replica's own messages, so an idle network gets none. */
const PAUSE_MS = 250
/** Number of frames in one flood, which lasts for one pause, and their possible sizes in bytes. */
const FLOOD_FRAMES = 25
const FLOOD_BYTES = [1, 1, 2_000, 20_000] as const
const GARBAGE_BYTES = 1_000
/** A bad signature gets its author banned for a minute, and an inflating frame is costly. So both are rare. */
const RARE_CHANCE = 0.1
const SIGNATURE_BYTES = 64

interface Liar extends Tools {
  readonly view: View
  readonly code: Code
  /** The author's peers, in the order of their pieces. */
  readonly peers: readonly ReplicaId[]
  /** A valid batch that the replica has received. */
  readonly batch: Uint8Array
}

/** Returns bytes that differ from those of any other call, but are cheap to make. */
function garbage(random: Random, length: number): Uint8Array {
  const bytes = new Uint8Array(length)
  for (let at = 0; at < Math.min(length, 8); at++) bytes[at] = random.below(256)
  return bytes
}

const cut = ({ code, codec, self, view }: Liar, frame: Uint8Array): Piece[] =>
  cutFrame(codec.sha256, code, { author: self, view: view.id }, frame)

function spread({ peers, send }: Liar, pieces: readonly (Piece | undefined)[]): void {
  for (const [index, peer] of peers.entries()) {
    const piece = pieces[index]
    if (piece !== undefined) send(peer, encodeFrame({ kind: 'piece', piece }), 'batch')
  }
}

function sendToAll({ peers, send }: Liar, frame: Uint8Array): void {
  for (const peer of peers) send(peer, frame, 'batch')
}

/** Returns pieces that are all valid, but each under another root, so that they never complete a frame. */
const unrelated = (liar: Liar, length: number): (Piece | undefined)[] =>
  liar.peers.map((_, index) => cut(liar, garbage(liar.random, length))[index])

/** Returns pieces under one root, of which only those without parity restore the batch. */
function ambiguous({ batch, code, codec, random, self, view }: Liar): Piece[] {
  const frame = encodeFrame({ kind: 'batch', bytes: batch })
  const all = encodePieces(code, frame).map((data, index) =>
    index < code.needed ? data : garbage(random, data.length),
  )
  const tree = MerkleTree.ofData(codec.sha256, all)
  const whole = { author: self, view: view.id, length: frame.length, root: tree.root }
  return all.map((data, index) => ({ ...whole, path: tree.path(index), data }))
}

function badlySigned({ batch, codec, random, self, view }: Liar): Uint8Array {
  const carried = decodeBatch(codec, batch)
  const transactions = isRefused(carried) ? [] : carried.batch.transactions.map(({ bytes }) => bytes)
  const body = encodeBatchBody(self, { incarnation: 2 ** 40, number: 1 }, transactions)
  return encodeFrame({ kind: 'batch', bytes: encodeBatch(body, view.id, garbage(random, SIGNATURE_BYTES)) })
}

function flood(liar: Liar, piecesOf: (length: number) => readonly (Piece | undefined)[]): void {
  const length = liar.random.pick(FLOOD_BYTES)
  for (let i = 0; i < FLOOD_FRAMES; i++) liar.after((i * PAUSE_MS) / FLOOD_FRAMES, () => spread(liar, piecesOf(length)))
}

const deflatedZeros = memoize((length: number) => deflateRawSync(new Uint8Array(length)))
/** Returns a frame that inflates to the limit, whatever it declares. */
const bomb = (length: number): Uint8Array =>
  encodeFrame({ kind: 'deflated', data: deflatedZeros(INFLATED_BYTES_MAX), length })

function deflatedMark(): Uint8Array {
  const frame = encodeFrame({ kind: 'mark', sequence: 1 })
  return encodeFrame({ kind: 'deflated', data: deflateRawSync(frame), length: frame.length })
}

type Lies = Readonly<Record<string, (liar: Liar) => void>>

const LIES: Lies = {
  'restores-nothing': (liar) => spread(liar, cut(liar, garbage(liar.random, GARBAGE_BYTES))),
  ambiguous: (liar) => spread(liar, ambiguous(liar)),
  'many-roots': (liar) => spread(liar, unrelated(liar, GARBAGE_BYTES)),
  'incomplete-flood': (liar) => flood(liar, (length) => unrelated(liar, length)),
  'garbage-flood': (liar) => flood(liar, (length) => cut(liar, garbage(liar.random, length))),
  'longer-than-declared': (liar) => sendToAll(liar, bomb(GARBAGE_BYTES)),
  'forbidden-kind': (liar) => sendToAll(liar, deflatedMark()),
}

const RARE_LIES: Lies = {
  'bad-signature': (liar) => spread(liar, cut(liar, badlySigned(liar))),
  'inflates-to-limit': (liar) => sendToAll(liar, bomb(INFLATED_BYTES_MAX)),
  'spread-bomb': (liar) => spread(liar, cut(liar, bomb(INFLATED_BYTES_MAX))),
}

/** The names under which the lies are counted, after `false-author.`. */
export const AUTHOR_LIES = Object.keys({ ...LIES, ...RARE_LIES })

/** Besides its normal work, sends pieces and compressed frames that hold no valid batch (rules L11, P1 and P3). */
export const falseAuthor: MakeActor = (tools): Actor => {
  const { acted, count, random, self, views } = tools
  let batch: Uint8Array | undefined
  let lastMs = 0
  return {
    own: (_, __, bytes, nowMs) => {
      const view = views()?.current.view
      const code = view && codeOf(view)
      // The clock may have jumped ahead, and back again.
      const isDue = Math.abs(nowMs - lastMs) >= PAUSE_MS
      if (!isDue || view === undefined || code === undefined || batch === undefined) return [bytes]
      lastMs = nowMs
      const [name, tell] = random.pick(Object.entries(random.chance(RARE_CHANCE) ? RARE_LIES : LIES))
      acted()
      count(`false-author.${name}`)
      tell({ ...tools, view, code, peers: forwardersOf(view, self), batch })
      return [bytes]
    },
    heard: (frame) => {
      if (frame.kind === 'batch') batch = frame.bytes
      return []
    },
  }
}
