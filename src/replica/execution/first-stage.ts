import type { Runtime, TransactionAhead } from '../../contracts/index.ts'
import type { Clock, Counters, StateReader, TaskJob, TaskWorkers } from '../../protocol/ports.ts'
import type { Height, Transaction } from '../../protocol/types/index.ts'
import { WORKER_WAIT_MS_MAX } from './timing.ts'

/** Number of transactions whose tasks run together. A block can start executing as soon as its first chunk is done. */
const CHUNK_TRANSACTIONS = 32
/** Number of transactions below which the first stage costs more than it saves. */
const TRANSACTIONS_MIN = 4
/** Chunks in flight per worker: enough to keep it busy, but few enough not to delay client signature checks. */
const CHUNKS_PER_WORKER = 4
/** Maximum number of chunks queued for the workers. Further transactions skip the first stage. */
const QUEUED_CHUNKS_MAX = 512

export interface FirstStageModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly counters: Counters
  readonly runtime: Pick<Runtime, 'ahead'>
  readonly workers?: TaskWorkers | undefined
  /** Loads these state keys in one batch, so that later reads are fast. Never rejects. */
  readonly prefetch: (keys: readonly string[]) => Promise<void>
  /** Returns a promise to await if execution has used up its time slice on this thread. */
  readonly pause: () => Promise<void> | undefined
}

interface Chunk {
  /** Cleared once the results have been passed to the runtime, or execution has stopped waiting for them. */
  transactions: readonly TransactionAhead[]
  readonly state: StateReader
  /** Settles once the state that the transactions will read is in memory. */
  loaded?: Promise<void>
  onDone?: () => void
}

interface Started {
  readonly ahead: TransactionAhead
  readonly job: TaskJob
}

/**
 * The first stage of execution (rule N4). It prefetches the state that transactions will read, and runs their tasks in
 * chunks. Worker threads may start before the transactions are ordered. Without workers, a chunk runs on this thread
 * when execution reaches it, which is faster than alternating between tasks and handlers.
 *
 * Invariants:
 * - It never affects results. Ordered execution reuses a task's output only if the input is the same, and otherwise
 *   runs the task itself.
 * - The queue, the chunks in flight and each block's waiting time are all bounded.
 */
export class FirstStage {
  readonly #modules: FirstStageModules
  readonly #chunks = new WeakMap<Transaction, Chunk>()
  readonly #queue: Chunk[] = []
  #running = 0

  constructor(modules: FirstStageModules) {
    this.#modules = modules
  }

  /**
   * Queues the transactions that have a task and have not been queued before, as far as the queue has room. Does
   * nothing if there are fewer than `TRANSACTIONS_MIN` of them.
   * @param state the latest state, which may change while the tasks run
   * @param height the next block's height
   */
  begin(transactions: readonly Transaction[], state: StateReader, height: Height): void {
    if (transactions.length < TRANSACTIONS_MIN || this.#queue.length >= QUEUED_CHUNKS_MAX) return
    const fresh = transactions.filter((transaction) => !this.#chunks.has(transaction))
    const ahead = this.#modules.runtime.ahead(fresh, state, height)
    if (ahead.length < TRANSACTIONS_MIN) return
    for (let i = 0; i < ahead.length && this.#queue.length < QUEUED_CHUNKS_MAX; i += CHUNK_TRANSACTIONS) {
      const chunk: Chunk = { transactions: ahead.slice(i, i + CHUNK_TRANSACTIONS), state }
      for (const { transaction } of chunk.transactions) this.#chunks.set(transaction, chunk)
      if (this.#modules.workers === undefined) void this.#load(chunk)
      else this.#queue.push(chunk)
    }
    this.#pump()
  }

  /**
   * Returns a hook that one block's execution calls before each transaction. If the hook returns a promise, the caller
   * must await it.
   */
  waiter(): (transaction: Transaction | undefined) => Promise<void> | undefined {
    const { clock, counters, workers } = this.#modules
    let leftMs = WORKER_WAIT_MS_MAX
    const wait = async (chunk: Chunk): Promise<void> => {
      const startMs = clock.monotonicMs()
      if (leftMs > 0) {
        await new Promise<void>((resolve) => {
          const cancel = clock.after(leftMs, resolve)
          chunk.onDone = () => {
            cancel()
            resolve()
          }
        })
      }
      leftMs -= clock.monotonicMs() - startMs
      if (chunk.transactions.length > 0) counters.add('tasks-late', chunk.transactions.length)
      chunk.transactions = []
    }
    return (transaction) => {
      const chunk = transaction && this.#chunks.get(transaction)
      if (chunk === undefined || chunk.transactions.length === 0) return undefined
      return workers === undefined ? this.#runHere(chunk) : wait(chunk)
    }
  }

  /** Cancels the queued tasks that no worker has started. They run inline if their transactions are executed. */
  clear(): void {
    for (const chunk of this.#queue.splice(0)) finish(chunk)
  }

  #pump(): void {
    const { workers } = this.#modules
    while (workers !== undefined && this.#running < CHUNKS_PER_WORKER * workers.count) {
      const chunk = this.#queue.shift()
      if (chunk === undefined) return
      if (chunk.transactions.length === 0) continue
      this.#running += 1
      const end = (): void => {
        this.#running -= 1
        finish(chunk)
        this.#pump()
      }
      // Ignore errors. A task without a result runs inline when the block is executed, and any failure is reported
      // there.
      this.#runIn(workers, chunk).then(end, end)
    }
  }

  #load(chunk: Chunk): Promise<void> {
    // `concat` is many times faster than `flatMap`.
    chunk.loaded ??= this.#modules.prefetch(([] as string[]).concat(...chunk.transactions.map(({ keys }) => keys)))
    return chunk.loaded
  }

  /** Returns the jobs of a chunk's transactions, as far as they have one. */
  async #start(chunk: Chunk): Promise<readonly Started[]> {
    await this.#load(chunk)
    const started: Started[] = []
    for (const ahead of chunk.transactions) {
      const job = ahead.job(chunk.state)
      if (job !== undefined) started.push({ ahead, job })
    }
    return started
  }

  async #runHere(chunk: Chunk): Promise<void> {
    for (const { ahead, job } of await this.#start(chunk)) {
      const pause = this.#modules.pause()
      if (pause !== undefined) await pause
      const output = ahead.run(job)
      if (output !== undefined) ahead.done(job, output)
    }
    finish(chunk)
  }

  async #runIn(workers: TaskWorkers, chunk: Chunk): Promise<void> {
    const started = await this.#start(chunk)
    if (started.length === 0) return
    const outputs = await workers.run(started.map(({ job }) => job))
    let done = 0
    for (const [i, { ahead, job }] of started.entries()) {
      const output = outputs[i]
      if (output === undefined) continue
      ahead.done(job, output)
      done += 1
    }
    this.#modules.counters.add('tasks-ahead', done)
  }
}

function finish(chunk: Chunk): void {
  chunk.transactions = []
  chunk.onDone?.()
}
