import type { Digest, ReplicaId } from '../../protocol/types/index.js'

/** The search for one missing batch. */
interface Search {
  /** Time of the first try, on the patience clock. */
  readonly sinceMs: number
  /** In the order of their first tries. */
  readonly asked: Set<ReplicaId>
  tries: number
  /** Time until the next try, ms. */
  waitMs: number
}

/** The pause between tries doubles after the third try, up to this limit, ms. */
const BACKOFF_MS_MAX = 500

/**
 * What this replica fetches from its peers, and from whom.
 *
 * Invariants:
 * - At most one timer for fetches is pending.
 * - Tries are counted only for batches that were missing at the last timeout.
 */
export class Fetches {
  /** Number of fetches of values so far. */
  turn = 0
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

  /**
   * Returns the holder to ask for a batch: another one with each try. Returns nothing while it backs off, because on a
   * congested link the earlier answers are still on their way.
   * @param periodMs interval at which this is called
   */
  nextHolder(
    batch: Digest,
    holders: readonly ReplicaId[],
    periodMs: number,
    patienceMs: number,
  ): ReplicaId | undefined {
    const search: Search = this.#searches.get(batch) ?? { sinceMs: patienceMs, asked: new Set(), tries: 0, waitMs: 0 }
    this.#searches.set(batch, search)
    search.waitMs -= periodMs
    if (search.waitMs > 0) return undefined
    const { tries } = search
    search.waitMs = Math.min(periodMs * 2 ** (tries - 1), BACKOFF_MS_MAX)
    search.tries += 1
    const holder = holders[tries % holders.length]
    if (holder !== undefined) search.asked.add(holder)
    return holder
  }

  /** Returns when `first` was asked for a batch, if the search began with it and later moved on to `other`. */
  askedBeforeMs(batch: Digest, first: ReplicaId, other: ReplicaId): number | undefined {
    const search = this.#searches.get(batch)
    if (search === undefined) return undefined
    const [askedFirst, ...askedLater] = search.asked
    return askedFirst === first && askedLater.includes(other) ? search.sinceMs : undefined
  }

  /** Returns the peers, beginning with another one each time. */
  inTurn(peers: readonly ReplicaId[]): readonly ReplicaId[] {
    if (peers.length === 0) return peers
    const first = this.turn % peers.length
    this.turn += 1
    return [...peers.slice(first), ...peers.slice(0, first)]
  }
}
