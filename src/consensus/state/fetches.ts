import { assert } from '../../base/assert.js'
import type { Digest, ReplicaId } from '../../protocol/types/index.js'

/** The search for one missing batch or value. */
interface Search {
  /** When the batch was first found missing, on the patience clock. */
  readonly sinceMs: number
  /** In the order of their first tries. */
  readonly asked: Set<ReplicaId>
  tries: number
  /** Earliest time of the next try. */
  dueMs: number
}

/** The pause between tries doubles after the second try, up to this limit or two round trips, ms. */
const BACKOFF_MS_MAX = 500

/**
 * What this replica fetches from its peers, and from whom.
 *
 * Invariants:
 * - At most one timer for fetches is pending.
 * - Tries are counted only for batches that were missing at the last timeout.
 */
export class Fetches {
  /** When an author last delivered a batch after a proposal had named it, on the patience clock. */
  lateArrivalMs = Number.NEGATIVE_INFINITY
  #isTimerSet = false
  readonly #searches = new Map<Digest, Search>()

  /** @returns false if the timer is set already */
  setTimer(): boolean {
    const wasSet = this.#isTimerSet
    this.#isTimerSet = true
    return !wasSet
  }

  /** Notes that the timer has fired, and which batches are still missing. */
  noteTimeout(missing: readonly Digest[]): void {
    this.#isTimerSet = false
    for (const digest of this.#searches.keys()) if (!missing.includes(digest)) this.#searches.delete(digest)
  }

  noteLateArrival(patienceMs: number): void {
    this.lateArrivalMs = patienceMs
  }

  /** Notes that a batch or value is missing, and returns for how long that has been known, ms. */
  noteMissing(digest: Digest, patienceMs: number): number {
    const search: Search = this.#searches.get(digest) ?? { sinceMs: patienceMs, asked: new Set(), tries: 0, dueMs: 0 }
    this.#searches.set(digest, search)
    return patienceMs - search.sinceMs
  }

  /**
   * Returns the holder to ask: another one with each try. Returns `undefined` while the last answer may be on its way.
   * @param answerMs time that an answer normally takes at most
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

  /** Returns since when a batch was missing, if the search began with `first` and later moved on to `other`. */
  askedBeforeMs(batch: Digest, first: ReplicaId, other: ReplicaId): number | undefined {
    const search = this.#searches.get(batch)
    if (search === undefined) return undefined
    const [askedFirst, ...askedLater] = search.asked
    return askedFirst === first && askedLater.includes(other) ? search.sinceMs : undefined
  }
}
