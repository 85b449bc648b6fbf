import type { Answer } from '../../contracts/index.ts'
import type { Counters } from '../../protocol/ports.ts'
import { TimeShare } from './time-share.ts'

/**
 * Maximum number of pending queries per deployed contract on one replica.
 * @limit queries. Beyond the limit: `replica/busy` for that contract only
 */
const WAITING_MAX = 64

const STOPPING: Answer = { ok: false, code: 'replica/stopping', detail: 'the node is stopping' }

/**
 * Schedules the queries of deployed code. Any reader may send them, and each one may burn all its fuel, so the
 * contracts share a limited part of the time.
 */
export class QueryScheduler {
  readonly #counters: Counters
  readonly #share: TimeShare

  constructor(counters: Counters) {
    this.#counters = counters
    this.#share = new TimeShare(() => counters.add('code-queries-delayed'))
  }

  async run(query: () => Promise<Answer>, contract: string): Promise<Answer> {
    const share = this.#share
    if (share.isClosed) return STOPPING
    if (share.pending(contract) >= WAITING_MAX) {
      this.#counters.add('refused.replica/busy')
      return { ok: false, code: 'replica/busy', detail: `too many queries to ${contract} are waiting here` }
    }
    return await share.run(contract, async () => (share.isClosed ? STOPPING : await share.measure(contract, query)))
  }

  /** Refuses all queries that have not started, so that they do not delay shutdown. */
  close(): void {
    this.#share.close()
  }
}
