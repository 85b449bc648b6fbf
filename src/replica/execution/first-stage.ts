import type { Runtime, TransactionAhead } from '../../contracts/index.ts'
import type { Clock, Counters, StateReader, TaskWorkers } from '../../protocol/ports.ts'
import type { Height, Transaction } from '../../protocol/types/index.ts'
import { WORKER_WAIT_MS_MAX } from './timing.ts'

/** Number of transactions sent to a worker at once. A block can start executing as soon as its first chunk is done. */
const CHUNK_TRANSACTIONS = 32
/** Number of transactions below which moving them to a worker costs more than it saves. */
const TRANSACTIONS_MIN = 4
/** Chunks in flight per worker: enough to keep it busy, but few enough not to delay client signature checks. */
const CHUNKS_PER_WORKER = 4
/** Maximum number of chunks queued for the workers. Further transactions skip the first stage. */
const QUEUED_CHUNKS_MAX = 512

export interface FirstStageModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly counters: Counters
  readonly runtime: Pick<Runtime, 'ahead'>
  readonly workers: TaskWorkers
  /** Loads these state keys in one batch, so that later reads are fast. Never rejects. */
  readonly prefetch: (keys: readonly string[]) => Promise<void>
}

interface Chunk {
  /** Cleared once the results have been passed to the runtime, or execution has stopped waiting for them. */
  transactions: readonly TransactionAhead[]
  readonly state: StateReader
  onDone?: () => void
}

/**
 * The first, look-ahead stage of execution (rule N4). It prefetches the state that unordered transactions will read,
 * and runs their tasks in worker threads.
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
      this.#queue.push(chunk)
    }
    this.#pump()
  }

  /**
   * Returns a hook that one block's execution calls before each transaction. If the hook returns a promise, the caller
   * must await it.
   */
  waiter(): (transaction: Transaction | undefined) => Promise<void> | undefined {
    const { clock, counters } = this.#modules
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
      return chunk === undefined || chunk.transactions.length === 0 ? undefined : wait(chunk)
    }
  }

  /** Cancels the queued tasks that no worker has started. They run inline if their transactions are executed. */
  clear(): void {
    for (const chunk of this.#queue.splice(0)) finish(chunk)
  }

  #pump(): void {
    while (this.#running < CHUNKS_PER_WORKER * this.#modules.workers.count) {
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
      this.#run(chunk).then(end, end)
    }
  }

  async #run(chunk: Chunk): Promise<void> {
    const { counters, prefetch, workers } = this.#modules
    await prefetch(chunk.transactions.flatMap(({ keys }) => keys))
    const started = chunk.transactions.flatMap((ahead) => {
      const job = ahead.job(chunk.state)
      return job === undefined ? [] : { ahead, job }
    })
    if (started.length === 0) return
    const outputs = await workers.run(started.map(({ job }) => job))
    let done = 0
    for (const [i, { ahead, job }] of started.entries()) {
      const output = outputs[i]
      if (output === undefined) continue
      ahead.done(job, output)
      done += 1
    }
    counters.add('tasks-ahead', done)
  }
}

function finish(chunk: Chunk): void {
  chunk.transactions = []
  chunk.onDone?.()
}
