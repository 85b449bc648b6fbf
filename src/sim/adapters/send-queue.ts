import { DEFAULT_LIMITS } from '../../p2p/limits.ts'
import type { TrafficClass } from '../../protocol/ports.ts'

export type BytesByClass = Record<TrafficClass, number>

interface Queued {
  readonly traffic: TrafficClass
  /** A consensus frame can start only after the connection has sent this many bytes of bulk data in total. */
  readonly afterBytes: number
  readonly onSent: () => void
  readonly bytes: number
  leftBytes: number
}

/**
 * The unsent frames of one connection, in one direction. Batches and transfers (bulk data) leave in order. A consensus
 * frame overtakes queued bulk data, except for the data that TCP has already accepted, which is up to one stream
 * window.
 */
export class SendQueue {
  readonly #consensus: Queued[] = []
  readonly #bulk: Queued[] = []
  #bulkQueuedBytes = 0
  #bulkSentBytes = 0

  get isEmpty(): boolean {
    return this.#consensus.length === 0 && this.#bulk.length === 0
  }

  /** Number of bytes already sent of the transfer frame that is in progress, or 0 if there is none. */
  get partialTransferBytes(): number {
    const [frame] = this.#bulk
    return frame?.traffic === 'transfer' ? frame.bytes - frame.leftBytes : 0
  }

  push(traffic: TrafficClass, bytes: number, onSent: () => void): void {
    const afterBytes = Math.min(this.#bulkQueuedBytes, this.#bulkSentBytes + DEFAULT_LIMITS.streamWindowBytesMax)
    const frame = { traffic, afterBytes, onSent, bytes, leftBytes: bytes }
    if (traffic === 'consensus') this.#consensus.push(frame)
    else {
      this.#bulk.push(frame)
      this.#bulkQueuedBytes += bytes
    }
  }

  /** Sends up to `budgetBytes`, adds the bytes to `tally` by traffic class, and returns how many it sent. */
  drain(budgetBytes: number, tally: BytesByClass): number {
    let usedBytes = 0
    while (usedBytes < budgetBytes) {
      const aheadBytes = (this.#consensus[0]?.afterBytes ?? Infinity) - this.#bulkSentBytes
      const isBulk = aheadBytes > 0
      const queue = isBulk ? this.#bulk : this.#consensus
      const frame = queue[0]
      if (frame === undefined) break
      const bytes = Math.min(frame.leftBytes, budgetBytes - usedBytes, isBulk ? aheadBytes : Infinity)
      usedBytes += bytes
      frame.leftBytes -= bytes
      tally[frame.traffic] += bytes
      if (isBulk) this.#bulkSentBytes += bytes
      if (frame.leftBytes > 0) continue
      queue.shift()
      frame.onSent()
    }
    return usedBytes
  }

  clear(): void {
    this.#consensus.length = 0
    this.#bulk.length = 0
    this.#bulkQueuedBytes = this.#bulkSentBytes
  }
}
