import type { Answer } from '../contracts/index.js'
import type { Counters } from '../protocol/ports.js'

/**
 * Share of a replica's time that queries of deployed code may take.
 * @limit percent: Further queries wait.
 */
const TIME_PERCENT_MAX = 20
/**
 * Queries of deployed code that wait at one replica.
 * @limit queries: `replica/busy`
 */
const WAITING_MAX = 64
/** Time that queries may save up while there are none, ms. A burst of cheap ones then needs no timer. */
const SAVED_MS_MAX = 250

/** Anyone may send queries, and each one may burn all its fuel. They run one at a time, with pauses for everything else. */
export class QueryTurns {
  readonly #counters: Counters
  #last: Promise<unknown> = Promise.resolve()
  #waiting = 0
  /** The next query may begin at this monotonic time, ms. */
  #freeMs = Number.NEGATIVE_INFINITY

  constructor(counters: Counters) {
    this.#counters = counters
  }

  async run(query: () => Promise<Answer>): Promise<Answer> {
    if (this.#waiting >= WAITING_MAX) {
      this.#counters.add('refused.replica/busy')
      return { ok: false, code: 'replica/busy', detail: 'too many queries of deployed code are waiting here' }
    }
    this.#waiting += 1
    const answer = this.#last.then(() => this.#inTurn(query))
    this.#last = answer.catch(() => undefined)
    try {
      return await answer
    } finally {
      this.#waiting -= 1
    }
  }

  async #inTurn(query: () => Promise<Answer>): Promise<Answer> {
    const pauseMs = this.#freeMs - performance.now()
    if (pauseMs > 0) {
      this.#counters.add('code-queries-delayed')
      await new Promise((resolve) => setTimeout(resolve, pauseMs))
    }
    const startMs = performance.now()
    try {
      return await query()
    } finally {
      const tookMs = performance.now() - startMs
      this.#freeMs = Math.max(this.#freeMs, startMs - SAVED_MS_MAX) + (tookMs * 100) / TIME_PERCENT_MAX
    }
  }
}
