/**
 * Maximum share of a replica's time that is spent on queries to deployed code, and on those to each replicated service.
 * @limit percent. Beyond the limit: Further queries wait.
 */
const TIME_PERCENT_MAX = 20
/** How much idle time can be banked, in ms, so that a burst of cheap queries runs without pauses. */
const SAVED_MS_MAX = 250

/** The tasks of one account. */
interface Queue {
  /** The pending tasks, oldest first. A task stays here until it has ended. None of them rejects. */
  readonly tasks: (() => Promise<void>)[]
  /** Total time charged to the account, in ms. */
  usedMs: number
}

/**
 * Runs tasks one at a time, with pauses for everything else. The account that has used the least time goes next
 * (start-time fair queuing).
 */
export class TimeShare {
  readonly #onDelay: () => void
  /** The queues by account. The map is empty while no task is waiting or running. */
  readonly #queues = new Map<string, Queue>()
  /**
   * The `usedMs` of the account whose task started last. Other accounts are raised to this value, so that an idle
   * account cannot bank time.
   */
  #floorMs = 0
  /** The earliest time at which the next task may start, in ms on the monotonic clock. */
  #freeMs = Number.NEGATIVE_INFINITY
  #isClosed = false

  /** @param onDelay called for each pause */
  constructor(onDelay: () => void) {
    this.#onDelay = onDelay
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  /** Returns the number of an account's tasks that wait or run. */
  pending(account: string): number {
    return this.#queues.get(account)?.tasks.length ?? 0
  }

  /** Runs a task in its account's turn. Only what it passes to `measure` or `charge` counts as used time. */
  run<T>(account: string, task: () => Promise<T>): Promise<T> {
    const queue = this.#queues.get(account) ?? { tasks: [], usedMs: 0 }
    const wasIdle = this.#queues.size === 0
    this.#queues.set(account, queue)
    queue.usedMs = Math.max(queue.usedMs, this.#floorMs)
    const result = new Promise<T>((resolve, reject) => queue.tasks.push(() => Promise.try(task).then(resolve, reject)))
    if (wasIdle) void this.#drain()
    return result
  }

  /** Does work at once, and charges its duration to an account. */
  async measure<T>(account: string, work: () => Promise<T>): Promise<T> {
    const startMs = performance.now()
    try {
      return await work()
    } finally {
      this.charge(account, performance.now() - startMs)
    }
  }

  /** Charges an account for work that has just ended. */
  charge(account: string, tookMs: number): void {
    const startMs = performance.now() - tookMs
    this.#freeMs = Math.max(this.#freeMs, startMs - SAVED_MS_MAX) + (tookMs * 100) / TIME_PERCENT_MAX
    const queue = this.#queues.get(account)
    if (queue !== undefined) queue.usedMs += tookMs
  }

  /** Ends the pauses, so that the remaining tasks do not delay shutdown. */
  close(): void {
    this.#isClosed = true
  }

  async #drain(): Promise<void> {
    while (this.#next() !== undefined) {
      // Pause before choosing, so that a task that arrives during the pause can go first.
      await this.#pause()
      const queue = this.#next() as Queue
      this.#floorMs = queue.usedMs
      await queue.tasks[0]?.()
      queue.tasks.shift()
    }
    this.#queues.clear()
  }

  #next(): Queue | undefined {
    let next: Queue | undefined
    for (const [account, queue] of this.#queues) {
      if (queue.tasks.length === 0) {
        if (queue.usedMs < this.#floorMs) this.#queues.delete(account)
      } else if (next === undefined || queue.usedMs < next.usedMs) next = queue
    }
    return next
  }

  async #pause(): Promise<void> {
    const pauseMs = this.#freeMs - performance.now()
    if (pauseMs <= 0 || this.#isClosed) return
    this.#onDelay()
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
}
