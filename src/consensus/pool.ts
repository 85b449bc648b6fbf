import { continues, isBehind, NO_PLACE } from '../protocol/chain/index.ts'
import type { Batch, Digest, HeldLane, LanePlace, Regency, ReplicaId } from '../protocol/types/index.ts'
import type { BatchCosts } from './interface.ts'

/** The core's metadata for a batch. The runtime holds the bytes. */
export interface PooledBatch extends LanePlace, Required<BatchCosts> {
  readonly digest: Digest
  readonly lane: ReplicaId
  readonly transactions: number
  /** Size of the encoded batch, in bytes. */
  readonly bytes: number
  readonly receivedMs: number
  /** The newest regency in which the batch is known to have been proposed, or 0. */
  proposedIn: Regency
  /**
   * When this replica, as leader, forwarded the batch because peers had to fetch too many of its lane's batches
   * (rule L5, see standing.ts).
   */
  forwardedMs: number | undefined
  /**
   * How many times this replica has resent the batch, and when it last did. Until the first resend, `handedMs` is the
   * batch's arrival time.
   */
  handed: number
  handedMs: number
  /** While a resend is due: the height that must be executed and final first (rule L3). */
  handedAfter: number | undefined
  /** Members that had to fetch the batch after this replica proposed it as leader (rule L5). */
  readonly fetchedBy: Set<ReplicaId>
}

export type Heads = ReadonlyMap<ReplicaId, LanePlace>

interface Lane {
  readonly batches: Set<PooledBatch>
  /** Batches by incarnation and number. If an author reuses a position, the first batch wins. */
  readonly slots: Map<string, PooledBatch>
}

const keyOf = ({ incarnation, number }: LanePlace): string => `${incarnation}/${number}`

/**
 * Indexes the verified batches that this replica holds, by digest and by lane position. The leader builds proposals
 * from the pool, and voters use it to check that they have a proposal's data.
 *
 * Invariants:
 * - Every batch is in both the digest index and its lane, and no lane is empty.
 * - A lane grows beyond `laneMax` only for a batch that is `wanted`, or that directly follows the head.
 * - Making room never evicts a wanted batch, or one from the gapless run that follows the head.
 */
export class BatchPool {
  /** Whether any batch has ever called deployed code. While false, callers can skip summing code costs. */
  hasSeenCode = false
  readonly #laneMax: number
  readonly #batches = new Map<Digest, PooledBatch>()
  readonly #lanes = new Map<ReplicaId, Lane>()
  #evicted: Digest[] = []

  constructor(laneMax: number) {
    this.#laneMax = laneMax
  }

  has(digest: Digest): boolean {
    return this.#batches.has(digest)
  }

  get(digest: Digest): PooledBatch | undefined {
    return this.#batches.get(digest)
  }

  get size(): number {
    return this.#batches.size
  }

  /** Lanes with batches in the pool, ascending. */
  lanes(): readonly ReplicaId[] {
    return [...this.#lanes.keys()].sort((a, b) => a - b)
  }

  /**
   * Adds a batch.
   * @param head the current head of the batch's lane
   * @param wanted returns whether a batch must be kept, for example because an open instance refers to it. Such a batch
   * is always accepted, and is never evicted
   * @returns false if the batch is rejected, because it is at or below the head, or its lane is full and no room can be
   * made
   */
  add(batch: Batch, costs: BatchCosts, nowMs: number, head: LanePlace, wanted: (digest: Digest) => boolean): boolean {
    if (this.#batches.has(batch.digest)) return true
    const isWanted = wanted(batch.digest)
    if (!isWanted && isBehind(head, batch)) return false
    const lane = this.#lanes.get(batch.lane) ?? { batches: new Set(), slots: new Map() }
    if (!isWanted && lane.batches.size >= this.#laneMax && !this.#makeRoom(lane, batch, head, wanted)) return false
    const { digest, incarnation, number } = batch
    const pooled: PooledBatch = {
      digest,
      lane: batch.lane,
      incarnation,
      number,
      transactions: batch.transactions.length,
      bytes: batch.bytes.length,
      cost: costs.cost,
      expectedCost: costs.expectedCost ?? costs.cost,
      codeCost: costs.codeCost ?? 0,
      receivedMs: nowMs,
      proposedIn: 0,
      forwardedMs: undefined,
      handed: 0,
      handedMs: nowMs,
      handedAfter: undefined,
      fetchedBy: new Set(),
    }
    if (pooled.codeCost > 0) this.hasSeenCode = true
    lane.batches.add(pooled)
    if (!lane.slots.has(keyOf(pooled))) lane.slots.set(keyOf(pooled), pooled)
    this.#lanes.set(batch.lane, lane)
    this.#batches.set(digest, pooled)
    return true
  }

  /**
   * Tries to make room in a full lane by evicting a batch that is stuck behind a gap. The new batch must either extend
   * the lane's gapless run, or have a newer incarnation than the evicted one. The gapless run itself is never evicted,
   * because voters expect a leader to propose every batch that it has reported (rule L3).
   */
  #makeRoom(lane: Lane, batch: Batch, head: LanePlace, wanted: (digest: Digest) => boolean): boolean {
    const held = this.gapless(batch.lane, head)
    const isNext = continues(held.at(-1) ?? head, batch)
    for (const other of lane.batches) {
      if ((!isNext && other.incarnation >= batch.incarnation) || held.includes(other) || wanted(other.digest)) continue
      this.remove(other.digest)
      this.#evicted.push(other.digest)
      return true
    }
    // No batch can be evicted. If this one directly follows the head, admit it anyway, so that the lane can advance.
    return isNext && held.length === 0
  }

  /**
   * Returns the batches that exceed a lane's limit. They were admitted because a proposal referred to them, but no
   * proposal refers to them any longer.
   */
  surplus(lane: ReplicaId, head: LanePlace, wanted: (digest: Digest) => boolean): readonly PooledBatch[] {
    const batches = this.#lanes.get(lane)?.batches
    if (batches === undefined || batches.size <= this.#laneMax) return []
    const heldFirst = new Set([...this.gapless(lane, head), ...batches])
    return [...heldFirst].filter(({ digest }) => !wanted(digest)).slice(this.#laneMax)
  }

  /** Returns the batches that were evicted since the last call. */
  takeEvicted(): readonly Digest[] {
    const evicted = this.#evicted
    this.#evicted = []
    return evicted
  }

  remove(digest: Digest): void {
    const batch = this.#batches.get(digest)
    if (batch === undefined) return
    this.#batches.delete(digest)
    const lane = this.#lanes.get(batch.lane)
    if (lane === undefined) return
    lane.batches.delete(batch)
    // If another pooled batch has the same position, index it in place of the removed one. Otherwise it would stay
    // unindexed, because adding a batch that is already in the pool has no effect.
    const heir = [...lane.batches].find(
      ({ incarnation, number }) => number === batch.number && incarnation === batch.incarnation,
    )
    if (heir === undefined) lane.slots.delete(keyOf(batch))
    else lane.slots.set(keyOf(batch), heir)
    if (lane.batches.size === 0) this.#lanes.delete(batch.lane)
  }

  all(): IterableIterator<PooledBatch> {
    return this.#batches.values()
  }

  /**
   * Returns the batch that follows `head` in a lane: the one with the next number or, failing that, batch 1 of a later
   * incarnation (the newest, if there are several).
   */
  next(lane: ReplicaId, head: LanePlace): PooledBatch | undefined {
    const held = this.#lanes.get(lane)
    if (held === undefined) return undefined
    const next = held.slots.get(keyOf({ incarnation: head.incarnation, number: head.number + 1 }))
    if (next !== undefined) return next
    let first: PooledBatch | undefined
    for (const batch of held.batches) {
      if (batch.number !== 1 || batch.incarnation <= head.incarnation) continue
      if (first === undefined || batch.incarnation > first.incarnation) first = batch
    }
    return first
  }

  /**
   * Returns the last position up to which the pool holds the lane without gaps (rule L2), or `head` if the next batch
   * is missing.
   */
  held(lane: ReplicaId, head: LanePlace): LanePlace {
    const { incarnation, number } = this.gapless(lane, head).at(-1) ?? head
    return { incarnation, number }
  }

  /** Returns the batches that continue a lane from this head, in order. */
  gapless(lane: ReplicaId, head: LanePlace): readonly PooledBatch[] {
    const batches: PooledBatch[] = []
    for (let next = this.next(lane, head); next !== undefined; next = this.next(lane, next)) batches.push(next)
    return batches
  }

  /** Returns the "held vector": for each lane in the pool, the last position up to which it is held without gaps. */
  heldVector(heads: Heads): readonly HeldLane[] {
    return this.lanes().map((lane) => ({ lane, ...this.held(lane, heads.get(lane) ?? NO_PLACE) }))
  }

  /** Returns the batches at or below their lane's head, which can no longer be ordered. */
  behind(heads: Heads): readonly PooledBatch[] {
    return [...this.#batches.values()].filter((batch) => isBehind(heads.get(batch.lane) ?? NO_PLACE, batch))
  }
}
