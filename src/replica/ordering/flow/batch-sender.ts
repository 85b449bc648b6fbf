import { assert } from '../../../base/assert.ts'
import { encodeFrame } from '../../../protocol/codec/frame.ts'
import type { Batch, ReplicaId } from '../../../protocol/types/index.ts'
import { Deflater } from '../../common/deflation.ts'
import { sendEncoded, sendFrame } from '../../common/send-frame.ts'
import type { SendingMode } from '../../common/status-types.ts'
import type { Dependencies } from '../dependencies.ts'
import { codeOf, cutFrame, forwardersOf } from './spreading/pieces.ts'

/** Batches are sized as if they never shrank below this share, because the next one may not shrink at all. */
const RATIO_MIN = 1 / 10
/** Weight of the newest batch in the expected ratio. */
const NEW_SHARE = 0.25

export type BatchSenderModules = Pick<Dependencies, 'context' | 'counters' | 'transport'>

export interface Sent {
  /** The peers that will get the batch. */
  readonly to: readonly ReplicaId[]
  /** What it takes on the uplink. */
  readonly bytes: number
  /** The size of one copy. */
  readonly packedBytes: number
}

/** Sends a batch in one of the three modes (rules L9 and L11). */
export class BatchSender {
  readonly #modules: BatchSenderModules
  readonly #deflater = new Deflater()
  /** The expected size of a compressed batch, as a share of its raw size. */
  #ratio = 1

  constructor(modules: BatchSenderModules) {
    this.#modules = modules
  }

  /** Returns how many bytes on the uplink each byte of the lane's next batch is expected to take. */
  costOf(mode: SendingMode): number {
    const { members, view } = this.#modules.context.views.current
    const copies = Math.max(1, members.size - 1)
    if (mode === 'whole') return copies
    const code = mode === 'spread' ? codeOf(view) : undefined
    return code === undefined ? this.#ratio * copies : (this.#ratio * code.pieces) / code.needed
  }

  /** Sends each peer its own copy. The cost is that of a copy for every member, as the window counts it. */
  sendWhole(to: readonly ReplicaId[], { bytes }: Batch, sequence: number | undefined, compresses: boolean): Sent {
    const modules = this.#modules
    const copies = Math.max(1, modules.context.views.current.members.size - 1)
    const frame = encodeFrame({ kind: 'batch', bytes, ...(sequence !== undefined && { sequence }) })
    const isPacked = compresses && to.length > 0
    const sent = isPacked ? this.#pack(frame) : frame
    if (isPacked) modules.counters.add('bytes.saved', (frame.length - sent.length) * to.length)
    const packedBytes = isPacked ? sent.length : bytes.length
    return { to: sendEncoded(modules, to, 'batch', 'batch', sent), bytes: packedBytes * copies, packedBytes }
  }

  /** Sends each of these peers its piece. Each restores the batch from those that the others forward. */
  spread(to: readonly ReplicaId[], { bytes }: Batch, sequence: number): Sent {
    const { context, counters } = this.#modules
    const { view } = context.views.current
    const code = codeOf(view)
    assert(code !== undefined, 'only a view that tolerates a fault spreads')
    const packed = this.#pack(encodeFrame({ kind: 'batch', bytes, sequence }))
    const pieces = cutFrame(context.sha256, code, { author: context.self, view: view.id }, packed)
    const forwarders = forwardersOf(view, context.self)
    let total = 0
    for (const [index, piece] of pieces.entries()) {
      const peer = forwarders[index] as ReplicaId
      if (to.includes(peer)) sendFrame(this.#modules, [peer], 'batch', { kind: 'piece', piece })
      total += piece.data.length
    }
    counters.add('spreading.batches-spread')
    return { to, bytes: total, packedBytes: packed.length }
  }

  #pack(frame: Uint8Array): Uint8Array {
    const packed = this.#deflater.pack(frame)
    this.#ratio += NEW_SHARE * (Math.max(RATIO_MIN, packed.length / frame.length) - this.#ratio)
    return packed
  }
}
