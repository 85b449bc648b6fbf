import { evictOldest } from '../../base/evict-oldest.ts'
import type { Batch, Digest, ReplicaId, Verified, ViewId } from '../../protocol/types/index.ts'
import type { FrameClass } from '../options.ts'
import { signaturesMs, transportMs } from '../peering/index.ts'
import type { CurrentCore } from './current-core.ts'
import type { Dependencies } from './dependencies.ts'
import type { EvidenceLog } from './evidence-log.ts'
import { LaneGaps } from './lane-gaps.ts'
import { COSTLY_BATCH_MS } from './timing.ts'

/**
 * No further batch starts verification while this many transactions are being verified. That is enough to keep several
 * workers busy, but few enough that other lanes wait only briefly.
 */
const VERIFYING_MAX = 4_096
/** Like `VERIFYING_MAX`, but for a single lane. It equals two full batches. */
const LANE_VERIFYING_MAX = 1_024
/** Bytes of unverified batches per lane at which this replica pauses reading from the lane's author (rule P2). */
const LANE_AHEAD_BYTES_MAX = 4 * 1024 * 1024
/**
 * Fraction of the CPU cost that a peer is charged for forwarding another author's batch (rule P3). The forwarder
 * charges the author the full cost, so it throttles a faulty author before that author can use up the forwarder's
 * budget at this replica.
 */
const FORWARDER_SHARE = 0.5
/** Maximum number of batches whose verdict is remembered. */
const VERDICTS_MAX = 4_096

export interface BatchIntakeModules extends Pick<Dependencies, 'context' | 'execution' | 'peering' | 'report'> {
  readonly cores: Pick<CurrentCore, 'changing' | 'core' | 'wantsBatch'>
  readonly evidence: Pick<EvidenceLog, 'add'>
}

interface Incoming {
  readonly batch: Batch
  /** View in which the batch arrived. */
  readonly view: ViewId
  readonly from: ReplicaId
  /** Charges the sender for CPU time, in ms. The charge is refunded if the batch becomes final. */
  readonly pay: (ms: number) => void
}

/** Unverified batches of one author. */
interface IncomingLane {
  /** Sorted in lane order: by incarnation, then by number. */
  readonly waiting: Incoming[]
  waitingBytes: number
  verifying: number
  /** Callbacks that resume reading from the paused author. */
  readers: (() => void)[]
}

/**
 * Verifies the client signatures in peers' batches (rule P2). Lanes are served round-robin, and each lane has its
 * own limit, so one author cannot starve the others however much it sends.
 *
 * Invariants:
 * - A batch is reported only after it has been verified, and only in the view in which it arrived.
 * - A batch is never queued twice at the same time.
 * - A lane's backlog pauses only its own author.
 */
export class BatchIntake {
  readonly #modules: BatchIntakeModules
  /** Digests of the batches that are queued or being verified. */
  readonly #digests = new Set<Digest>()
  readonly #lanes = new Map<ReplicaId, IncomingLane>()
  readonly #verdicts = new Map<Digest, boolean>()
  readonly #gaps = new LaneGaps()
  /**
   * CPU time already charged to the author for each skipped batch, in ms. Each resend adds to the amount, and the total
   * is refunded if the batch becomes final.
   */
  readonly #skipped = new Map<Digest, number>()
  #verifying = 0
  /** The lane that was served last. */
  #lastAuthor: ReplicaId = -1

  constructor(modules: BatchIntakeModules) {
    this.#modules = modules
  }

  /** Returns whether a batch is queued or being verified, in which case there is no need to fetch it. */
  isUnderWay(digest: Digest): boolean {
    return this.#digests.has(digest)
  }

  /**
   * Queues a peer's batch for verification.
   * @param spentMs CPU time that inflating or restoring the batch has taken, which is charged and refunded with the rest
   * @returns a promise if the peer is the author and its backlog is too large. Reading from it must pause until the
   * promise settles
   */
  take(from: ReplicaId, bytes: Uint8Array, of: FrameClass = 'batches', spentMs = 0): void | Promise<void> {
    const { peering } = this.#modules
    const elapsedMs = peering.time.stopwatch()
    let copy: Batch | undefined
    const batch = peering.ingress.openBatch(bytes, {
      wants: (one) => {
        if (one.lane === from) this.#gaps.note(one)
        if (!this.#isNew(one)) copy = one
        return copy === undefined
      },
      forged: (author) => {
        if (author === from) peering.budgets.ban(from)
      },
    })
    const openedMs = spentMs + elapsedMs(bytes.length) + transportMs(bytes.length)
    if (copy?.lane === from) return peering.time.chargeCopy(copy, of, openedMs)
    if (batch === undefined || !this.#hasRoom(from, batch)) return peering.time.charge(from, of, openedMs)
    const prepaidMs = from === batch.lane ? this.#skipped.get(batch.digest) : undefined
    const pay = this.#payer(from, of, batch, prepaidMs)
    const incoming = { batch, from, view: this.#modules.context.views.current.view.id, pay }
    incoming.pay(openedMs)
    if (this.#verdicts.get(batch.digest) === true) return this.#judge(incoming, peering.ingress.ownBatch(batch))
    const lane = this.#lane(batch.lane)
    const priceMs = signaturesMs(batch)
    const isSkipped = priceMs >= COSTLY_BATCH_MS && this.#isBehindGap(from, batch)
    // Charge for the signatures when a batch is first skipped, and again when it is actually verified. If the first
    // charge were enough, an author could prepay unlimited work with skipped batches, and then trigger it all at once.
    if (!isSkipped || prepaidMs === undefined) pay(priceMs)
    if (isSkipped) return remember(this.#skipped, batch.digest, (prepaidMs ?? priceMs) + openedMs)
    this.#skipped.delete(batch.digest)
    peering.budgets.charge(from, 'batches', { checks: peering.ingress.signaturesOf(batch) })
    this.#digests.add(batch.digest)
    insert(lane.waiting, incoming)
    lane.waitingBytes += batch.bytes.length
    this.#pump()
    if (from !== batch.lane || lane.waitingBytes < LANE_AHEAD_BYTES_MAX) return
    return new Promise((resolve) => lane.readers.push(resolve))
  }

  /** Resumes reading from all authors. */
  release(): void {
    for (const { readers } of this.#lanes.values()) for (const proceed of readers.splice(0)) proceed()
  }

  /**
   * Returns whether to queue a batch. If a lane is backlogged, forwarded copies are dropped rather than pausing the
   * forwarder, unless a proposal needs them. They will be resent or fetched.
   */
  #hasRoom(from: ReplicaId, { lane, digest }: Batch): boolean {
    const { waiting, waitingBytes } = this.#lane(lane)
    if (from === lane || waitingBytes < LANE_AHEAD_BYTES_MAX || this.#verdicts.has(digest)) return true
    const forwarded = waiting.reduce((sum, one) => sum + (one.from === from ? one.batch.bytes.length : 0), 0)
    return forwarded < 2 * LANE_AHEAD_BYTES_MAX && this.#modules.cores.core.namesBatch(digest)
  }

  /**
   * Returns whether an author's batch follows a gap in its lane, and so can be skipped. It will be resent once the gap
   * closes, or fetched if it is proposed.
   */
  #isBehindGap(from: ReplicaId, batch: Batch): boolean {
    const { changing, core } = this.#modules.cores
    if (from !== batch.lane || changing !== undefined || core.namesBatch(batch.digest)) return false
    return this.#gaps.isBehindGap(batch, core.heldPosition(batch.lane))
  }

  #payer(from: ReplicaId, of: FrameClass, { lane, digest }: Batch, prepaidMs = 0): Incoming['pay'] {
    const { peering } = this.#modules
    const share = from === lane ? 1 : FORWARDER_SHARE
    let paidMs = prepaidMs
    return (ms) => {
      paidMs += share * ms
      peering.time.charge(from, of, share * ms)
      peering.time.deposit(from, of, digest, paidMs)
    }
  }

  #isNew(batch: Batch): boolean {
    const { digest } = batch
    const { cores, execution } = this.#modules
    if (execution.store.has(digest) || this.#digests.has(digest) || this.#verdicts.get(digest) === false) return false
    return cores.wantsBatch(batch)
  }

  #lane(author: ReplicaId): IncomingLane {
    const known = this.#lanes.get(author)
    if (known !== undefined) return known
    const lane: IncomingLane = { waiting: [], waitingBytes: 0, verifying: 0, readers: [] }
    this.#lanes.set(author, lane)
    return lane
  }

  /** Starts verifications up to the limit. */
  #pump(): void {
    while (this.#verifying < VERIFYING_MAX) {
      const next = this.#next()
      if (next === undefined) return
      const [author, lane] = next
      this.#lastAuthor = author
      const incoming = lane.waiting.shift()
      if (incoming === undefined) return
      lane.waitingBytes -= incoming.batch.bytes.length
      if (lane.waitingBytes < LANE_AHEAD_BYTES_MAX) for (const proceed of lane.readers.splice(0)) proceed()
      this.#verify(incoming, lane)
    }
  }

  /** Returns the next lane, in round-robin order, that has a queued batch and is below its limit. */
  #next(): readonly [ReplicaId, IncomingLane] | undefined {
    const ready = [...this.#lanes]
      .filter(([, { waiting, verifying }]) => waiting.length > 0 && verifying < LANE_VERIFYING_MAX)
      .sort(([a], [b]) => a - b)
    return ready.find(([author]) => author > this.#lastAuthor) ?? ready[0]
  }

  #verify(incoming: Incoming, lane: IncomingLane): void {
    const { batch } = incoming
    const { length } = batch.transactions
    this.#verifying += length
    lane.verifying += length
    this.#modules.peering.ingress
      .verifyBatch(batch)
      .then((verified) => {
        this.#verifying -= length
        lane.verifying -= length
        this.#digests.delete(batch.digest)
        remember(this.#verdicts, batch.digest, verified !== undefined)
        this.#judge(incoming, verified)
        this.#pump()
      })
      .catch((error: unknown) => this.#modules.report({ kind: 'failed', error }))
  }

  #judge({ batch, from, view, pay }: Incoming, verified: Verified<Batch> | undefined): void {
    const { cores, evidence, peering, report } = this.#modules
    if (verified === undefined) {
      const { lane } = batch
      this.#forget(lane)
      evidence.add({ replica: lane, reason: 'bad-batch', messages: [new Uint8Array(batch.bytes)] })
      peering.budgets.ban(lane)
      return
    }
    const ended = cores.changing !== undefined || this.#modules.context.views.current.view.id !== view
    const elapsedMs = peering.time.stopwatch()
    if (ended) peering.ingress.reject('ended-view')
    else report({ kind: 'batch-verified', batch: verified, from })
    pay(elapsedMs(0))
  }

  /**
   * Drops the waiting batches of an author that signed an invalid batch. If any of the dropped batches is valid, other
   * replicas can still provide it.
   */
  #forget(author: ReplicaId): void {
    const lane = this.#lane(author)
    for (const { batch } of lane.waiting.splice(0)) this.#digests.delete(batch.digest)
    lane.waitingBytes = 0
    for (const proceed of lane.readers.splice(0)) proceed()
  }
}

function remember<T>(byBatch: Map<Digest, T>, digest: Digest, value: T): void {
  byBatch.set(digest, value)
  evictOldest(byBatch, VERDICTS_MAX)
}

function insert(waiting: Incoming[], incoming: Incoming): void {
  const { incarnation, number } = incoming.batch
  const isBefore = ({ batch }: Incoming): boolean =>
    batch.incarnation < incarnation || (batch.incarnation === incarnation && batch.number <= number)
  waiting.splice(waiting.findLastIndex(isBefore) + 1, 0, incoming)
}
