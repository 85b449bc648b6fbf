import type { Clock } from '../../protocol/ports.js'
import type { Digest } from '../../protocol/types/index.js'

/**
 * Transactions that clients are waiting for at one replica.
 * @limit transactions: `replica/busy`
 */
export const WAITING_MAX = 32_768
/** Number of waiting transactions that is accepted at any speed, so that a burst after a quiet time is accepted. */
const WAITING_MIN = 1_024
/**
 * Time a replica would need to order its accepted transactions, at its own rate or the voters' average, whichever is higher.
 * @limit ms: Further ones are queued. `replica.submit` and `wait=accepted` get `replica/busy`.
 */
const QUEUE_MS_MAX = 500
/** Minimum period of a measurement of the speed, ms. */
const PERIOD_MS_MIN = 500
/** Shortest time after which a refused client may retry, ms. */
const RETRY_MS_MIN = 250
/** Longest time after which a refused client may retry, ms. */
const RETRY_MS_MAX = 2_000

/** Share of the queue for new transactions while refused ones are to return. The rest is for those. */
const NEW_SHARE = 0.5
/** Maximum number of refused transactions that are remembered. */
const REFUSED_MAX = 16_384

/**
 * Limits the accepted transactions by time. By Little's law, a new transaction waits for as long as the replica needs to
 * finish the ones before it, at its current speed.
 *
 * Callers that cannot wait in the `Backlog` are refused. They retry less often the more of them there are, so that refusals
 * cost little. Part of the capacity is reserved for them, because new callers would always get there first.
 */
export class Admission {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  /** Finished transactions per ms: a moving average. */
  #speed = 0
  #retryMs = RETRY_MS_MIN
  #sinceMs: number
  /** Numbers in this period. */
  #finished = 0
  #equalShare = 0
  #refused = 0
  readonly #returning = new Set<Digest>()

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock
    this.#sinceMs = clock.monotonicMs()
  }

  /**
   * Notes a final block.
   * @param count transactions whose clients got their receipts here
   * @param equalShare transactions of the block per voter. Under overload, a replica's speed follows from its capacity,
   *   so without this floor, one that fell behind the others would never recover.
   */
  finished(count: number, equalShare = 0): void {
    this.#finished += count
    this.#equalShare += equalShare
    const nowMs = this.#clock.monotonicMs()
    const passedMs = nowMs - this.#sinceMs
    if (passedMs < PERIOD_MS_MIN) return
    this.#speed = (this.#speed + Math.max(this.#finished, this.#equalShare) / passedMs) / 2
    if (this.#refused > this.#finished / 2) this.#retryMs = Math.min(this.#retryMs * 2, RETRY_MS_MAX)
    else if (this.#refused < this.#finished / 8) this.#retryMs = Math.max(this.#retryMs / 2, RETRY_MS_MIN)
    if (this.#refused === 0) this.#returning.clear()
    this.#sinceMs = nowMs
    this.#finished = 0
    this.#equalShare = 0
    this.#refused = 0
  }

  /** Number of transactions that the replica can finish in time. */
  get capacity(): number {
    return Math.min(WAITING_MAX, Math.max(WAITING_MIN, Math.ceil(this.#speed * QUEUE_MS_MAX)))
  }

  /** Counts a refusal. Returns the time after which the client may retry, ms. */
  refuse(): number {
    this.#refused += 1
    return this.#retryMs
  }

  /**
   * @param waiting number of transactions that clients await here
   * @param uplinkShare their size, as a share of what the uplink can send in time
   * @returns the time after which the client may retry, ms, or nothing if the transaction is accepted
   */
  refusal(id: Digest, waiting: number, uplinkShare = 0): number | undefined {
    const isReturning = this.#returning.delete(id)
    const hasPriority = isReturning || this.#returning.size === 0
    if (Math.max(waiting / this.capacity, uplinkShare) < (hasPriority ? 1 : NEW_SHARE)) return undefined
    this.#returning.add(id)
    if (this.#returning.size > REFUSED_MAX) {
      const [oldest] = this.#returning
      if (oldest !== undefined) this.#returning.delete(oldest)
    }
    return this.refuse()
  }
}
