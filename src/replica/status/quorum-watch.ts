import type { Clock, Logger } from '../../protocol/ports.js'
import type { TimeMs } from '../../protocol/types/index.js'
import type { NetworkView } from './status-types.js'

/** Time after the start in which a replica may not have heard from all others, ms. */
export const FIRST_STATUSES_MS = 10_000

/** Logs when too few members vote for blocks to become final, why, and when enough vote again. */
export class QuorumWatch {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #startedMs: TimeMs
  #hadQuorum = false
  #sinceMs: TimeMs | undefined

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock
    this.#startedMs = clock.monotonicMs()
    this.#logger = logger
  }

  /** Since when no block can become final. Undefined while a quorum votes, and while this replica cannot tell. */
  get sinceMs(): TimeMs | undefined {
    return this.#sinceMs
  }

  /** Returns whether this replica has just started, so that silence of the others means nothing yet. */
  get isStarting(): boolean {
    return !this.#hadQuorum && this.#clock.monotonicMs() - this.#startedMs < FIRST_STATUSES_MS
  }

  /** Called periodically. */
  check({ quorum, voting, needed, advice }: NetworkView): void {
    const isPresent = quorum === 'present'
    this.#hadQuorum ||= isPresent
    if (!isPresent && this.isStarting) return
    if (isPresent === (this.#sinceMs === undefined)) return
    if (isPresent) {
      this.#logger.info({ voting, needed }, 'enough replicas vote again: blocks become final')
      this.#sinceMs = undefined
    } else {
      this.#logger.warn({ voting, needed, advice }, 'too few replicas vote: no block can become final')
      this.#sinceMs = this.#clock.nowMs()
    }
  }
}
