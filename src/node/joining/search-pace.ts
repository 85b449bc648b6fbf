import { nextBackoff } from '../../base/backoff.ts'
import { memoize } from '../../base/memoize.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import type { ReplicaModules } from '../../replica/index.ts'

/** Initial delay between searches, in ms. It doubles while nothing changes. */
const PAUSE_MS_MIN = 1_000
/** Maximum delay between searches, in ms. */
export const PAUSE_MS_MAX = 30_000
/** The longest pause between searches while no voter is connected, in ms. */
const CUT_OFF_PAUSE_MS_MAX = 4_000
/**
 * Maximum number of times that a change in one peer's connection can trigger an immediate search for the voters. The
 * allowance refills by one every ten minutes.
 * @bound changes. Beyond the limit: Further changes wait for the next regular search, at most 30 s later.
 */
export const PEER_CHANGES_MAX = 8
const PEER_CHANGES_PER_SECOND = 1 / 600

/**
 * An input to the search that a peer can change at will: the state of that peer's connection, or the newest view that
 * peers claim.
 */
export type Subject = ReplicaId | 'claimed-view'

export interface Situation {
  /** A fingerprint of the inputs that peers cannot manipulate: the configured addresses and the latest proven view. */
  readonly trusted: string
  readonly states: ReadonlyMap<Subject, string>
  readonly isCutOff: boolean
}

type PaceModules = Pick<ReplicaModules, 'clock' | 'counters' | 'logger'>

/** Decides when to search. The pause grows while nothing changes, and a flapping peer soon stops resetting it. */
export class SearchPace {
  readonly #modules: PaceModules
  readonly #changesOf = memoize(
    (_: Subject) => new TokenBucket(PEER_CHANGES_PER_SECOND, PEER_CHANGES_MAX, this.#modules.clock.monotonicMs()),
  )
  readonly #flapping = new Set<Subject>()
  #last: Situation | undefined
  #pauseMs = PAUSE_MS_MIN
  #searchedMs = 0

  constructor(modules: PaceModules) {
    this.#modules = modules
  }

  /** Whether several searches in a row have changed nothing. */
  get hasSettled(): boolean {
    return this.#pauseMs >= CUT_OFF_PAUSE_MS_MAX
  }

  /** Returns whether a search is due. If so, it is recorded as started. */
  isDue(situation: Situation): boolean {
    const nowMs = this.#modules.clock.monotonicMs()
    const hasChanged = this.#hasChanged(situation, nowMs)
    this.#last = situation
    const pauseMsMax = situation.isCutOff ? CUT_OFF_PAUSE_MS_MAX : PAUSE_MS_MAX
    if (!hasChanged && nowMs - this.#searchedMs < Math.min(this.#pauseMs, pauseMsMax)) return false
    this.#pauseMs = hasChanged ? PAUSE_MS_MIN : nextBackoff(this.#pauseMs, pauseMsMax)
    this.#searchedMs = nowMs
    return true
  }

  #hasChanged({ trusted, states }: Situation, nowMs: number): boolean {
    if (trusted !== this.#last?.trusted) return true
    const before = this.#last.states
    const changed = [...states.keys()].filter((it) => before.has(it) && before.get(it) !== states.get(it))
    return changed.map((subject) => this.#spendChange(subject, nowMs)).includes(true)
  }

  #spendChange(peer: Subject, nowMs: number): boolean {
    const { counters, logger } = this.#modules
    const changes = this.#changesOf(peer)
    if (changes.left(nowMs) >= 1) {
      changes.spend(1, nowMs)
      this.#flapping.delete(peer)
      return true
    }
    counters.add('search.changes-ignored')
    if (!this.#flapping.has(peer)) logger.info({ peer }, 'postponed the search for voters: a peer is flapping')
    this.#flapping.add(peer)
    return false
  }
}
