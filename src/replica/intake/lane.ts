import { assert } from '../../base/assert.ts'
import { renewed } from '../../base/renewed.ts'
import { batchStatement } from '../../protocol/chain/index.ts'
import { batchDigest } from '../../protocol/codec/statements.ts'
import { encodeBatch, encodeBatchBody } from '../../protocol/codec/transaction.ts'
import {
  type Batch,
  type Digest,
  type LanePlace,
  LIMITS,
  type TimeMs,
  type Transaction,
} from '../../protocol/types/index.ts'
import { CoalescedTask } from '../common/scheduling.ts'
import { readHead } from '../execution/index.ts'
import type { LaneOptions } from '../options.ts'
import type { Dependencies } from './dependencies.ts'

/**
 * Number of incarnation ids reserved for each start of a replica. A process uses one at startup, and another for each
 * new view.
 */
const INCARNATIONS_PER_START = 2 ** 20

/** Framing overhead per transaction in a batch, in bytes. */
const BATCH_OVERHEAD_BYTES = 8

/**
 * Packs the transactions from this replica's clients into signed batches. It packs immediately if no batch is pending,
 * and otherwise once a batch is full or `gatherMs` has passed. The uplink limits how much may be sent (rule L9).
 *
 * Invariants:
 * - Batches are numbered from 1 without gaps within an incarnation (rule L1). A restart or a new view starts a higher
 *   incarnation.
 * - Transactions keep their order, even when they are repacked.
 * - At most `batchesInFlightMax` batches are pending.
 */
export class Lane {
  readonly #options: LaneOptions
  readonly #modules: Dependencies
  /** Pending batches by number. */
  #inFlight = new Map<number, Batch>()
  #gathered: Transaction[] = []
  #gatheredBytes = 0
  #incarnation: number
  #number = 0
  /** Number of transactions at the front of `#gathered` that an earlier incarnation has sent. */
  #repacked = 0
  #isBlocked = false
  /** Deferred until pending events are handled, so that transactions arriving together share a batch. */
  readonly #flushing = new CoalescedTask(() => this.#flush())
  #cancelGather: (() => void) | undefined

  /** @param start counter that increases each time this replica starts */
  constructor(modules: Dependencies, options: LaneOptions, start: number) {
    this.#modules = modules
    this.#options = options
    // Choose an incarnation that no earlier run has used, because peers may still hold that run's batches. The second
    // argument of `Math.max` applies if the start counter was lost. It adds `start` rather than 1 to the head's
    // incarnation, because two runs see the same head if none of the first run's batches was executed.
    this.#incarnation = Math.max(start * INCARNATIONS_PER_START, this.#head().incarnation + start)
  }

  /** Returns the head of this lane as of the written blocks (rule L1). */
  #head(): LanePlace {
    return readHead(this.#modules.ledger, this.#modules.context.self)
  }

  /** @returns false if the lane is full and did not take the transaction */
  add(transaction: Transaction): boolean {
    if (this.#gathered.length >= this.#options.gatheredMax) return false
    this.#gathered.push(transaction)
    this.#gatheredBytes += transaction.bytes.length + BATCH_OVERHEAD_BYTES
    this.#schedule()
    return true
  }

  /** Number of transactions that are not in a batch yet. */
  get gathered(): number {
    return this.#gathered.length
  }

  get isIdle(): boolean {
    return this.#gathered.length === 0 && this.#inFlight.size === 0
  }

  /** Returns whether a block with these batches has moved the lane's head to a batch that this process packed. */
  isOwnHead(head: LanePlace | undefined, batches: readonly Digest[]): boolean {
    const batch = head?.incarnation === this.#incarnation ? this.#inFlight.get(head.number) : undefined
    return batch !== undefined && batches.includes(batch.digest)
  }

  get gatheredBytes(): number {
    return this.#gatheredBytes
  }

  /** Resumes packing if the lane was waiting for room on the uplink. */
  resume(): void {
    if (this.#isBlocked) this.#flushing.schedule(this.#modules.clock)
  }

  /** Removes and returns the transactions that expire before `beforeMs` and have never been sent to a peer. */
  withdraw(beforeMs: TimeMs): readonly Transaction[] {
    const isDue = ({ validUntilMs }: Transaction, i: number): boolean => i >= this.#repacked && validUntilMs < beforeMs
    const due = this.#gathered.filter(isDue)
    this.#gathered = this.#gathered.filter((transaction, i) => !isDue(transaction, i))
    for (const { bytes } of due) this.#gatheredBytes -= bytes.length + BATCH_OVERHEAD_BYTES
    return due
  }

  /** Called when the lane's head has advanced. Removes the pending batches up to the new head. */
  taken({ incarnation, number }: LanePlace): void {
    if (incarnation > this.#incarnation || (incarnation === this.#incarnation && number > this.#number)) {
      // The executed batches came from an earlier run, or from another process with this key. Continue in a higher
      // incarnation.
      this.#begin(incarnation + 1)
      return
    }
    if (incarnation < this.#incarnation) return
    for (const known of this.#inFlight.keys()) if (known <= number) this.#inFlight.delete(known)
    this.#inFlight = renewed(this.#inFlight)
    this.#modules.ordering.uplink.finalized(number)
    this.resume()
    this.#schedule()
  }

  /** Begins a new incarnation for a new view, because batches signed for the previous view are no longer valid. */
  renew(): void {
    this.#begin(Math.max(this.#incarnation, this.#head().incarnation) + 1)
  }

  /**
   * Begins a new incarnation and packs the pending transactions again. Those that were executed already are skipped as
   * duplicates.
   */
  #begin(incarnation: number): void {
    assert(incarnation > this.#incarnation, 'a lane must not use an incarnation twice')
    this.#incarnation = incarnation
    this.#number = 0
    const again = [...this.#inFlight.values()].flatMap(({ transactions }) => transactions)
    this.#inFlight.clear()
    this.#modules.ordering.uplink.reset()
    this.#repacked += again.length
    this.#gathered = [...again, ...this.#gathered]
    for (const { bytes } of again) this.#gatheredBytes += bytes.length + BATCH_OVERHEAD_BYTES
    if (this.#modules.ordering.cores.signer === undefined) this.#dropGathered()
    this.resume()
    this.#schedule()
  }

  stop(): void {
    this.#cancelGather?.()
    this.#cancelGather = undefined
    this.#dropGathered()
  }

  #dropGathered(): void {
    this.#gathered = []
    this.#gatheredBytes = 0
    this.#repacked = 0
  }

  #schedule(): void {
    if (this.#isBlocked || this.#gathered.length === 0 || !this.#mayPack()) return
    const full = this.#gathered.length >= LIMITS.batchTransactionsMax || this.#gatheredBytes >= GATHERED_BYTES_FULL
    if (full || this.#inFlight.size === 0) this.#flushing.schedule(this.#modules.clock)
    else this.#cancelGather ??= this.#modules.clock.after(this.#options.gatherMs, () => this.#flush())
  }

  #mayPack(): boolean {
    return this.#inFlight.size < this.#options.batchesInFlightMax
  }

  #flush(): void {
    const { ordering, report } = this.#modules
    this.#cancelGather?.()
    this.#cancelGather = undefined
    while (this.#gathered.length > 0) {
      if (!this.#mayPack()) return
      const isBackedUp = this.#inFlight.size >= (3 / 4) * this.#options.batchesInFlightMax
      const room = ordering.uplink.room(this.#gatheredBytes, isBackedUp)
      this.#isBlocked = room === 0
      if (this.#isBlocked) return
      report({ kind: 'batch-packed', batch: this.#seal(this.#take(Math.min(room, GATHERED_BYTES_FULL))) })
    }
    this.#isBlocked = false
    ordering.uplink.unblocked()
  }

  /**
   * Removes and returns the transactions for the next batch. Their total cost stays within a block's limit, so that
   * execution skips none of them (rule N1).
   */
  #take(bytesMax: number): Transaction[] {
    const { costMax } = this.#modules.context.views.current.bounds
    const { execution, runtime } = this.#modules
    let [count, bytes, cost] = [0, 0, 0]
    for (const transaction of this.#gathered) {
      bytes += transaction.bytes.length + BATCH_OVERHEAD_BYTES
      cost += Math.max(runtime.highestCostOf(transaction), execution.chain.codeCostOf(transaction))
      const isFull = count >= LIMITS.batchTransactionsMax || bytes > bytesMax || cost > costMax
      if (count > 0 && isFull) break
      count += 1
    }
    const taken = this.#gathered.slice(0, count)
    this.#gathered = this.#gathered.slice(count)
    this.#repacked = Math.max(0, this.#repacked - count)
    for (const { bytes: own } of taken) this.#gatheredBytes -= own.length + BATCH_OVERHEAD_BYTES
    assert(this.#gathered.length > 0 || this.#gatheredBytes === 0, 'an empty lane must count no bytes')
    return taken
  }

  #seal(transactions: readonly Transaction[]): Batch {
    const { networkId, sha256, self, views } = this.#modules.context
    const { view } = views.current
    const signer = this.#modules.ordering.cores.signer
    assert(signer !== undefined, 'expected a key: a lane without one takes no transactions')
    assert(transactions.length > 0, 'a batch must not be empty')
    assert(transactions.length <= LIMITS.batchTransactionsMax, 'a batch must be within the limit of its receivers')
    this.#number += 1
    const place = { incarnation: this.#incarnation, number: this.#number }
    const body = encodeBatchBody(
      self,
      place,
      transactions.map(({ bytes }) => bytes),
    )
    const digest = batchDigest(sha256, networkId, body)
    const statement = batchStatement(networkId, view.id, digest)
    const bytes = encodeBatch(body, view.id, signer.sign(statement))
    const batch = { digest, lane: self, ...place, transactions, bytes }
    this.#inFlight.set(place.number, batch)
    return batch
  }
}

/** A batch counts as full at half of the protocol's size limit, which leaves ample room for encoding overhead. */
const GATHERED_BYTES_FULL = LIMITS.batchBytesMax / 2
