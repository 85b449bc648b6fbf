import { memoize } from '../../base/memoize.ts'
import { TokenBucket } from '../../base/token-bucket.ts'
import { quorumOf } from '../../consensus/index.ts'
import type { ReplicaId } from '../../protocol/types/index.ts'
import {
  type Replica,
  type ReplicaContext,
  type ReplicaModules,
  SAVED_MS_MAX,
  WASTE_MS_PER_SECOND,
} from '../../replica/index.ts'

/**
 * Maximum burst of hinted addresses that a replica dials for one configured source. After that, it dials one every two
 * seconds. A voter's hints get 1/f of this budget, and so do those of all non-voting peers together.
 *
 * The limit is needed because all hints could lead to the same correct voter, which bans a replica that connects too
 * often (rule P4).
 * @bound addresses. Beyond the limit: The rest are tried in later searches.
 */
export const HINT_DIALS_MAX = 16
const HINT_DIALS_PER_SECOND = 0.5
/** Minimum interval between two log lines about the same source, in ms. */
const LOG_INTERVAL_MS = 60_000

/** A CPU time budget for processing one source's responses. */
export interface TimeAccount {
  /** Returns whether there is budget left. If not, the skipped request is reported. */
  mayAsk(): boolean
  charge(ms: number): void
}

export interface AccountModules extends Pick<ReplicaModules, 'clock' | 'counters' | 'logger'> {
  readonly replica: Pick<Replica, 'peerTime'>
}

/** Limits how much CPU time and how many dials each source can cause during voter discovery. */
export class SourceAccounts {
  readonly #context: ReplicaContext
  readonly #modules: AccountModules
  readonly #timeOf = memoize((_: string) => new TokenBucket(WASTE_MS_PER_SECOND.views, SAVED_MS_MAX.views, this.#nowMs))
  readonly #dialsOf = memoize((_: string) => new TokenBucket(HINT_DIALS_PER_SECOND, HINT_DIALS_MAX, this.#nowMs))
  readonly #loggedMs = new Map<string, number>()

  constructor(context: ReplicaContext, modules: AccountModules) {
    this.#context = context
    this.#modules = modules
  }

  ofPeer(peer: ReplicaId): TimeAccount {
    const { peerTime } = this.#modules.replica
    return { mayAsk: () => peerTime.mayWork(peer, 'views'), charge: (ms) => peerTime.charge(peer, 'views', ms) }
  }

  /** Returns the account for a configured address or URL, which has the same budget as a peer. */
  ofAddress(source: string): TimeAccount {
    const time = this.#timeOf(source)
    return {
      mayAsk: () => this.#isInCredit(time, source, 'answers'),
      charge: (ms) => void time.spend(ms, this.#nowMs),
    }
  }

  /**
   * Returns the account shared by all unknown listeners found through a source's hints. It is separate from the
   * source's own account, because the source may have reported them in good faith.
   */
  ofHints(source: string): TimeAccount {
    return this.ofAddress(`hints of ${this.#payerOf(source)}`)
  }

  /**
   * Deducts one dial from the budget for a source's hints.
   * @returns false if the budget is used up, so the dial must wait for a later search
   */
  payDial(source: string): boolean {
    const payer = this.#payerOf(source)
    const dials = this.#dialsOf(payer)
    if (!this.#isInCredit(dials, payer, 'hints')) return false
    const { f } = quorumOf(this.#context.views.newest.replicas.length)
    dials.spend(isConfigured(source) ? 1 : Math.max(1, f), this.#nowMs)
    return true
  }

  /**
   * Returns the name of the account to charge. All non-voting peers share one, because a single organization can have
   * many candidates.
   */
  #payerOf(source: string): string {
    const isVoter = this.#context.views.newest.replicas.some(({ peerId }) => peerId === source)
    return isVoter || isConfigured(source) ? source : 'non-voters'
  }

  #isInCredit(budget: TokenBucket, source: string, skipped: 'answers' | 'hints'): boolean {
    if (budget.left(this.#nowMs) > 0) return true
    const { counters, logger } = this.#modules
    counters.add(`search.${skipped}-skipped`)
    if (this.#nowMs - (this.#loggedMs.get(source) ?? Number.NEGATIVE_INFINITY) < LOG_INTERVAL_MS) return false
    this.#loggedMs.set(source, this.#nowMs)
    logger.warn({ source, skipped }, 'the search for voters skipped a source: over its budget')
    return false
  }

  get #nowMs(): number {
    return this.#modules.clock.monotonicMs()
  }
}

/**
 * Returns whether a source comes from the config. Such sources are named by address or URL, and all others by peer id.
 */
const isConfigured = (source: string): boolean => source.includes('/')
