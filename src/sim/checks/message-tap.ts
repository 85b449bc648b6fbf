import { decodeEnvelope } from '../../protocol/codec/consensus.ts'
import { decodeFrame } from '../../protocol/codec/frame.ts'
import type { CodecContext } from '../../protocol/codec/transaction.ts'
import type { Signed } from '../../protocol/types/index.ts'
import type { Address } from '../network.ts'

export type MessageListener = (from: Address, signed: Signed) => void

/**
 * Reports each consensus message that a machine sends. Consecutive sends of the same frame, as in a broadcast, are
 * reported only once.
 */
export class MessageTap {
  readonly codec: CodecContext
  readonly #listeners: MessageListener[] = []
  #last: Uint8Array | undefined

  constructor(codec: CodecContext) {
    this.codec = codec
  }

  listen(listener: MessageListener): void {
    this.#listeners.push(listener)
  }

  heard(from: Address, frame: Uint8Array): void {
    if (frame === this.#last) return
    this.#last = frame
    const decoded = decodeFrame(this.codec.sha256, frame)
    if (decoded?.kind !== 'envelope') return
    const signed = decodeEnvelope(this.codec, decoded.bytes)?.signed
    if (signed === undefined) return
    for (const listener of this.#listeners) listener(from, signed)
  }
}
