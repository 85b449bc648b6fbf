import type { Clock, Logger } from '../../protocol/ports.ts'
import type { TimeMs } from '../../protocol/types/index.ts'
import type { NetworkView } from '../common/status-types.ts'
import { FIRST_STATUSES_MS } from './timing.ts'

/**
 * Logs when the network loses its voting quorum, and when it regains it.
 *
 * Invariant: `sinceMs` is set exactly between those two log lines.
 */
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

  /** When the quorum was lost, or `undefined` if there is a quorum or this replica cannot tell. */
  get sinceMs(): TimeMs | undefined {
    return this.#sinceMs
  }

  /** Whether this replica started too recently to draw conclusions from its peers' silence. */
  get isStarting(): boolean {
    return !this.#hadQuorum && this.#clock.monotonicMs() - this.#startedMs < FIRST_STATUSES_MS
  }

  /** Logs when the quorum is lost or regained. A missing quorum is ignored during startup. Called periodically. */
  check({ quorum, voting, needed, advice }: NetworkView): void {
    const isPresent = quorum === 'present'
    this.#hadQuorum ||= isPresent
    if (!isPresent && this.isStarting) return
    if (isPresent === (this.#sinceMs === undefined)) return
    if (isPresent) {
      this.#logger.info({ voting, needed }, 'a quorum is voting again, so blocks can be finalized')
      this.#sinceMs = undefined
    } else {
      this.#logger.warn({ voting, needed, advice }, 'too few replicas vote: no block can become final')
      this.#sinceMs = this.#clock.nowMs()
    }
  }
}
