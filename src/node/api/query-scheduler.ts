import type { Answer } from '../../contracts/index.ts'
import type { Counters } from '../../protocol/ports.ts'

/**
 * Maximum share of a replica's time that is spent on queries to deployed code.
 * @limit percent. Beyond the limit: Further queries wait.
 */
const TIME_PERCENT_MAX = 20
/**
 * Maximum number of pending queries per deployed contract on one replica.
 * @limit queries. Beyond the limit: `replica/busy` for that contract only
 */
const WAITING_MAX = 64
/** How much idle time can be banked, in ms, so that a burst of cheap queries runs without pauses. */
const SAVED_MS_MAX = 250

const STOPPING: Answer = { ok: false, code: 'replica/stopping', detail: 'the node is stopping' }

interface Waiting {
  readonly query: () => Promise<Answer>
  readonly resolve: (answer: Answer | Promise<Answer>) => void
}

/** The queries of one contract. */
interface Queue {
  /** The pending queries, oldest first. A query stays here until it has ended. */
  readonly queries: Waiting[]
  /** Total run time charged to the contract, in ms. */
  usedMs: number
}

/**
 * Schedules the queries of deployed code. Any reader may send them, and each one may burn all its fuel, so they run one
 * at a time, with pauses for everything else. The contract that has used the least time goes next (start-time fair
 * queuing).
 */
export class QueryScheduler {
  readonly #counters: Counters
  /** The queues by contract name. The map is empty while no query is waiting or running. */
  readonly #queues = new Map<string, Queue>()
  /**
   * The `usedMs` of the contract whose query started last. Other contracts are raised to this value, so that an idle
   * contract cannot bank time.
   */
  #floorMs = 0
  /** The earliest time at which the next query may start, in ms on the monotonic clock. */
  #freeMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  constructor(counters: Counters) {
    this.#counters = counters
  }

  async run(query: () => Promise<Answer>, contract: string): Promise<Answer> {
    if (this.#isClosed) return STOPPING
    const queue = this.#queues.get(contract) ?? { queries: [], usedMs: 0 }
    if (queue.queries.length >= WAITING_MAX) {
      this.#counters.add('refused.replica/busy')
      return { ok: false, code: 'replica/busy', detail: `too many queries to ${contract} are waiting here` }
    }
    const wasIdle = this.#queues.size === 0
    this.#queues.set(contract, queue)
    queue.usedMs = Math.max(queue.usedMs, this.#floorMs)
    const answer = new Promise<Answer>((resolve) => queue.queries.push({ query, resolve }))
    if (wasIdle) void this.#drain()
    return await answer
  }

  /** Refuses all queries that have not started, so that they do not delay shutdown. */
  close(): void {
    this.#isClosed = true
  }

  async #drain(): Promise<void> {
    while (this.#next() !== undefined) {
      // Pause before choosing, so that a query that arrives during the pause can go first.
      await this.#pause()
      await this.#runFirst(this.#next() as Queue)
    }
    this.#queues.clear()
  }

  #next(): Queue | undefined {
    let next: Queue | undefined
    for (const queue of this.#queues.values()) {
      if (queue.queries.length > 0 && (next === undefined || queue.usedMs < next.usedMs)) next = queue
    }
    return next
  }

  async #pause(): Promise<void> {
    const pauseMs = this.#freeMs - performance.now()
    if (pauseMs <= 0 || this.#isClosed) return
    this.#counters.add('code-queries-delayed')
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }

  async #runFirst(queue: Queue): Promise<void> {
    const { query, resolve } = queue.queries[0] as Waiting
    this.#floorMs = queue.usedMs
    const startMs = performance.now()
    const answer = this.#isClosed ? Promise.resolve(STOPPING) : query()
    // The caller receives any error through `answer`.
    await answer.catch(() => undefined)
    const tookMs = performance.now() - startMs
    this.#freeMs = Math.max(this.#freeMs, startMs - SAVED_MS_MAX) + (tookMs * 100) / TIME_PERCENT_MAX
    queue.usedMs += tookMs
    queue.queries.shift()
    resolve(answer)
  }
}
