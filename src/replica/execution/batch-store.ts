import { assert } from '../../base/assert.ts'
import { renewed } from '../../base/renewed.ts'
import { type CodecContext, decodeBatch } from '../../protocol/codec/transaction.ts'
import type { Batch, Digest, ReplicaId, Transaction } from '../../protocol/types/index.ts'

/**
 * Once a lane has this many transactions in decoded form, which takes more memory than the bytes, its further batches
 * are stored encoded and decoded again at execution (rule N1a). A correct author reaches this limit only under very
 * high load, or at a lagging replica.
 */
const LANE_DECODED_MAX = 8_192
/**
 * Maximum number of recently dropped batches that are still served. Peers may fetch them late, because they first wait
 * for the author's copy (rule L6).
 */
const DROPPED_MAX = 512
/** Maximum total size of the recently dropped batches that are still served. */
const DROPPED_BYTES_MAX = 4 * 1024 * 1024

/**
 * Holds verified batches in memory by digest, and tracks which are in the write-ahead log. The core decides when they
 * are dropped.
 *
 * Invariants: `bytes` is the total encoded size of the stored batches, and `toLog` never returns a batch that is
 * already marked as logged.
 */
export class BatchStore {
  readonly #context: CodecContext
  #batches = new Map<Digest, Batch>()
  readonly #logged = new Set<Digest>()
  /** The batches that were kept in decoded form, and the number of their transactions in each lane. */
  readonly #decoded = new Set<Digest>()
  readonly #decodedOf = new Map<ReplicaId, number>()
  #bytes = 0
  readonly #dropped = new Map<Digest, Uint8Array>()
  #droppedBytes = 0

  constructor(context: CodecContext) {
    this.#context = context
  }

  has(digest: Digest): boolean {
    return this.#batches.has(digest)
  }

  get(digest: Digest): Batch | undefined {
    return this.#batches.get(digest)
  }

  /** Returns an encoded batch for a peer. A recently dropped batch is still available if it was logged. */
  encoded(digest: Digest): Uint8Array | undefined {
    return this.#batches.get(digest)?.bytes ?? this.#dropped.get(digest)
  }

  add(batch: Batch): void {
    if (this.#batches.has(batch.digest)) return
    const fits = (this.#decodedOf.get(batch.lane) ?? 0) < LANE_DECODED_MAX
    this.#batches.set(batch.digest, fits ? batch : decodedOnDemand(this.#context, batch))
    this.#bytes += batch.bytes.length
    if (!fits) return
    this.#decoded.add(batch.digest)
    this.#count(batch, 1)
  }

  #count({ lane, transactions }: Batch, sign: 1 | -1): void {
    this.#decodedOf.set(lane, (this.#decodedOf.get(lane) ?? 0) + sign * transactions.length)
  }

  /** Returns the digests of the oldest batches, at most `max` of them. */
  digests(max: number): readonly Digest[] {
    return [...this.#batches.keys()].slice(0, max)
  }

  all(): readonly Batch[] {
    return [...this.#batches.values()]
  }

  /** Returns the requested batches that are stored but not yet logged, and marks them as logged. */
  toLog(digests: readonly Digest[]): readonly Batch[] {
    const batches: Batch[] = []
    for (const digest of digests) {
      const batch = this.#batches.get(digest)
      if (batch === undefined || this.#logged.has(digest)) continue
      this.#logged.add(digest)
      batches.push(batch)
    }
    return batches
  }

  /** Replaces the set of logged batches, after the log was rewritten. */
  logHolds(digests: ReadonlySet<Digest>): void {
    this.#logged.clear()
    for (const digest of digests) this.#logged.add(digest)
  }

  drop(digests: readonly Digest[]): void {
    for (const digest of digests) {
      const batch = this.#batches.get(digest)
      if (batch === undefined) continue
      this.#batches.delete(digest)
      // Keep serving only logged batches. They belong to accepted values, so a flood of junk cannot displace the ones
      // that peers need.
      const wasLogged = this.#logged.delete(digest)
      const wasDecoded = this.#decoded.delete(digest)
      if (wasDecoded) this.#count(batch, -1)
      this.#bytes -= batch.bytes.length
      if (wasLogged) this.#keepServing(batch)
    }
    assert(this.#batches.size > 0 || this.#bytes === 0, 'an empty store must count no bytes')
    assert(this.#decoded.size <= this.#batches.size, 'only stored batches may count as decoded')
    this.#batches = renewed(this.#batches)
  }

  #keepServing({ digest, bytes }: Batch): void {
    if (this.#dropped.has(digest)) return
    this.#dropped.set(digest, bytes)
    this.#droppedBytes += bytes.length
    for (const [oldest, { length }] of this.#dropped) {
      if (this.#dropped.size <= DROPPED_MAX && this.#droppedBytes <= DROPPED_BYTES_MAX) return
      this.#dropped.delete(oldest)
      this.#droppedBytes -= length
    }
  }

  clear(): void {
    this.drop([...this.#batches.keys()])
    this.#dropped.clear()
    this.#droppedBytes = 0
    this.#logged.clear()
  }

  /** Total encoded size of the stored batches, excluding the dropped ones that are still served. */
  get bytes(): number {
    return this.#bytes
  }

  get size(): number {
    return this.#batches.size
  }
}

function decodedOnDemand(context: CodecContext, { digest, lane, incarnation, number, bytes }: Batch): Batch {
  let transactions: readonly Transaction[] | undefined
  return {
    digest,
    lane,
    incarnation,
    number,
    bytes,
    get transactions() {
      if (transactions !== undefined) return transactions
      const carried = decodeBatch(context, bytes)
      assert('batch' in carried, 'expected a batch that was decoded before')
      transactions = carried.batch.transactions
      return transactions
    },
  }
}
