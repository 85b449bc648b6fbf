import type { Runtime, TransactionAhead } from '../../contracts/index.js'
import type { Clock, Counters, StateReader, TaskWorkers } from '../../protocol/ports.js'
import type { Height, Transaction } from '../../protocol/types/index.js'

/** Transactions that go to a worker together. Execution of a block begins when its first ones are back. */
const CHUNK_TRANSACTIONS = 32
/** Number of transactions below which moving them to a worker costs more than it saves. */
const TRANSACTIONS_MIN = 4
/** Chunks that one worker has at a time: enough to stay busy, and few enough that client signatures wait briefly. */
const CHUNKS_PER_WORKER = 4
/** Chunks that wait for a worker. Further transactions have no first stage. */
const QUEUED_CHUNKS_MAX = 512
/** Time for which the execution of one block waits for workers in all, ms. It computes the rest itself. */
const WAIT_MS_MAX = 250

export interface FirstStageModules {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>
  readonly counters: Counters
  readonly runtime: Pick<Runtime, 'ahead'>
  readonly workers: TaskWorkers
  /** Reads these keys of the state together, so that the next reads of them are fast. Never rejects. */
  readonly prefetch: (keys: readonly string[]) => Promise<void>
}

interface Chunk {
  /** Empty once its results are in the runtime, or execution has passed it. */
  transactions: readonly TransactionAhead[]
  readonly state: StateReader
  onDone?: () => void
}

/**
 * The first stage of execution (rule N4). It reads the state keys of transactions that are not ordered yet, and runs
 * their tasks in worker threads. It only saves time: the ordered stage uses a result if it has the same input, and
 * otherwise runs the task itself.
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
   * Begins with those of the transactions that have a task and were not begun before.
   * @param state the newest one; it may change in the meantime
   * @param height of the next block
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

  /** Returns the function that the execution of one block calls before each transaction. It must await a promise. */
  waiter(): (transaction: Transaction | undefined) => Promise<void> | undefined {
    const { clock, counters } = this.#modules
    let leftMs = WAIT_MS_MAX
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

  /** Drops the transactions that wait for a worker. */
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
      // Whatever fails here fails again in the ordered stage, which reports it.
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
