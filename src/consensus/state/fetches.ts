import { assert } from '../../base/assert.ts'
import type { Digest, ReplicaId } from '../../protocol/types/index.ts'

/** Retry state for one missing batch or value. */
interface Search {
  /** When the batch or value was first found missing, on the patience clock. */
  readonly sinceMs: number
  /** The peers asked so far, in the order in which they were first asked. */
  readonly asked: Set<ReplicaId>
  tries: number
  /** Earliest time of the next try. */
  dueMs: number
}

/**
 * Cap on the exponential backoff between fetch attempts, in ms. The pause is still never shorter than two round trips.
 */
const BACKOFF_MS_MAX = 500

/**
 * Tracks the fetches of missing batches and values, so that retries back off and rotate through the peers.
 *
 * Invariants:
 * - At most one fetch timer is pending.
 * - Retry state is kept only for data that was still missing when the timer last fired.
 */
export class Fetches {
  /** When a batch last arrived from its author later than the proposal that includes it, on the patience clock. */
  lateArrivalMs = Number.NEGATIVE_INFINITY
  #isTimerSet = false
  readonly #searches = new Map<Digest, Search>()

  /** Marks the fetch timer as pending. @returns false if it already was */
  setTimer(): boolean {
    const wasSet = this.#isTimerSet
    this.#isTimerSet = true
    return !wasSet
  }

  /**
   * Records that the fetch timer has fired, and drops the retry state of every batch or value that is no longer
   * missing.
   */
  noteTimeout(missing: readonly Digest[]): void {
    this.#isTimerSet = false
    for (const digest of this.#searches.keys()) if (!missing.includes(digest)) this.#searches.delete(digest)
  }

  noteLateArrival(patienceMs: number): void {
    this.lateArrivalMs = patienceMs
  }

  /** Notes that a batch or value is missing, and returns for how long that has been known, in ms. */
  noteMissing(digest: Digest, patienceMs: number): number {
    const search: Search = this.#searches.get(digest) ?? { sinceMs: patienceMs, asked: new Set(), tries: 0, dueMs: 0 }
    this.#searches.set(digest, search)
    return patienceMs - search.sinceMs
  }

  /**
   * Returns the next peer to ask, rotating with each attempt, or `undefined` while the previous response may still be
   * in flight.
   * @param answerMs the longest time that a response normally takes
   */
  nextHolder(
    digest: Digest,
    holders: readonly ReplicaId[],
    answerMs: number,
    patienceMs: number,
  ): ReplicaId | undefined {
    const search = this.#searches.get(digest)
    assert(search !== undefined, 'only missing data is fetched')
    if (patienceMs < search.dueMs) return undefined
    const { tries } = search
    search.dueMs = patienceMs + Math.max(answerMs, Math.min(answerMs * 2 ** (tries - 1), BACKOFF_MS_MAX))
    search.tries += 1
    const holder = holders.find((id) => !search.asked.has(id)) ?? holders[tries % holders.length]
    if (holder !== undefined) search.asked.add(holder)
    return holder
  }

  /**
   * Returns when the batch was first found missing, if the peer `first` was asked for it before anyone else and the
   * peer `other` was asked afterwards. Otherwise returns `undefined`.
   */
  askedBeforeMs(batch: Digest, first: ReplicaId, other: ReplicaId): number | undefined {
    const search = this.#searches.get(batch)
    if (search === undefined) return undefined
    const [askedFirst, ...askedLater] = search.asked
    return askedFirst === first && askedLater.includes(other) ? search.sinceMs : undefined
  }
}
