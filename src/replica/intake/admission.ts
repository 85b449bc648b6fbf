import { nextBackoff } from '../../base/backoff.ts'
import { evictOldest } from '../../base/evict-oldest.ts'
import type { Clock } from '../../protocol/ports.ts'
import type { Digest } from '../../protocol/types/index.ts'
import { RETRY_AFTER_MS } from '../common/timing.ts'
import { QUEUE_MS_MAX, RETRY_AFTER_MS_MAX, THROUGHPUT_PERIOD_MS_MIN } from './timing.ts'

/**
 * Maximum number of transactions that clients are waiting for at one replica.
 * @limit transactions. Beyond the limit: `replica/busy`
 */
export const WAITING_MAX = 32_768
/**
 * Minimum capacity in transactions, whatever the measured throughput, so that a burst after an idle period is accepted.
 */
const WAITING_MIN = 1_024

/**
 * Fraction of the capacity that new transactions may use while refused ones are expected to retry. The rest is reserved
 * for those retries.
 */
const NEW_SHARE = 0.5
/** Maximum number of refused transactions that are remembered. */
const REFUSED_MAX = 16_384

/**
 * Admission control: limits the accepted transactions to what the replica can finish in `QUEUE_MS_MAX` at its current
 * throughput (Little's law).
 *
 * Callers that cannot wait in the `Backlog` are refused. The more refusals there are, the longer they are told to wait.
 * Part of the capacity is reserved for their retries, which would otherwise always lose to new callers.
 *
 * Invariant: `capacity` stays between `WAITING_MIN` and `WAITING_MAX`, and at most `REFUSED_MAX` refusals are
 * remembered.
 */
export class Admission {
  readonly #clock: Pick<Clock, 'monotonicMs'>
  readonly #travelMs: () => number
  /** Moving average of the throughput, in finished transactions per ms. */
  #speed = 0
  #retryMs = RETRY_AFTER_MS
  #sinceMs: number
  /** Counters for the current measurement interval. */
  #finished = 0
  #equalShare = 0
  #refused = 0
  readonly #returning = new Set<Digest>()

  /** @param travelMs the time that transactions spend on a slow line rather than waiting, which is allowed in addition */
  constructor(clock: Pick<Clock, 'monotonicMs'>, travelMs: () => number = () => 0) {
    this.#travelMs = travelMs
    this.#clock = clock
    this.#sinceMs = clock.monotonicMs()
  }

  /**
   * Updates the throughput estimate for a final block.
   * @param count the block's transactions that were submitted to this replica
   * @param equalShare the block's transactions divided by the number of voters, used as a floor. Under overload, a low
   * capacity causes a low throughput, which in turn keeps the capacity low. Without the floor, a replica that fell
   * behind the others would never recover
   */
  finished(count: number, equalShare = 0): void {
    this.#finished += count
    this.#equalShare += equalShare
    const nowMs = this.#clock.monotonicMs()
    const passedMs = nowMs - this.#sinceMs
    if (passedMs < THROUGHPUT_PERIOD_MS_MIN) return
    this.#speed = (this.#speed + Math.max(this.#finished, this.#equalShare) / passedMs) / 2
    if (this.#refused > this.#finished / 2) this.#retryMs = nextBackoff(this.#retryMs, RETRY_AFTER_MS_MAX)
    else if (this.#refused < this.#finished / 8) this.#retryMs = Math.max(this.#retryMs / 2, RETRY_AFTER_MS)
    if (this.#refused === 0) this.#returning.clear()
    this.#sinceMs = nowMs
    this.#finished = 0
    this.#equalShare = 0
    this.#refused = 0
  }

  /**
   * Number of transactions that the replica can finish within `QUEUE_MS_MAX`, clamped to the range from `WAITING_MIN`
   * to `WAITING_MAX`.
   */
  get capacity(): number {
    return Math.min(WAITING_MAX, Math.max(WAITING_MIN, Math.ceil(this.#speed * (QUEUE_MS_MAX + this.#travelMs()))))
  }

  /** Counts a refusal. Returns the time after which the client may retry, in ms. */
  refuse(): number {
    this.#refused += 1
    return this.#retryMs
  }

  /**
   * Decides whether to admit a transaction.
   * @param waiting the number of transactions already pending
   * @param uplinkShare the size of the pending transactions, as a fraction of the uplink's limit for them
   * @returns the retry delay in ms, or `undefined` if the transaction is admitted
   */
  refusal(id: Digest, waiting: number, uplinkShare = 0): number | undefined {
    // Asking a set interns the id (see `DigestMap`), and this one is usually empty.
    const isReturning = this.#returning.size > 0 && this.#returning.delete(id)
    const hasPriority = isReturning || this.#returning.size === 0
    if (Math.max(waiting / this.capacity, uplinkShare) < (hasPriority ? 1 : NEW_SHARE)) return undefined
    this.#returning.add(id)
    evictOldest(this.#returning, REFUSED_MAX)
    return this.refuse()
  }
}
