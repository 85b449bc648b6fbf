import { evictOldest } from '../base/evict-oldest.js'
import type { Frame } from '../protocol/codec/frame.js'
import { decodeBatch, isRefused } from '../protocol/codec/transaction.js'
import type { Digest, ReplicaId } from '../protocol/types/index.js'
import type { Tools } from './actor.js'

/** Maximum number of batches to remember. The oldest are forgotten first. */
const REMEMBERED_MAX = 500

/** Remembers the most recently seen batches, and the lane of each. */
export class KnownBatches {
  readonly #tools: Tools
  readonly #lanes = new Map<Digest, ReplicaId>()

  constructor(tools: Tools) {
    this.#tools = tools
  }

  note(frame: Frame | undefined): void {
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
}
