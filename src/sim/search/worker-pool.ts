import { availableParallelism } from 'node:os'
import { Worker } from 'node:worker_threads'

/**
 * Heap sizes of a worker. Most objects in a history are short-lived, so a large young generation makes the garbage
 * collector run less often.
 */
const RESOURCES = { maxYoungGenerationSizeMb: 128, maxOldGenerationSizeMb: 2_048 }

/**
 * Runs tasks in worker threads, one per core. The threads are reused, because V8 needs several seconds to optimize the
 * replica's code, which is longer than most simulations run.
 *
 * @example
 * const pool = new WorkerPool<Task, Done>(new URL('./worker.js', import.meta.url))
 * try {
 *   for (const done of await pool.run(tasks)) console.log(done.result.seed)
 * } finally {
 *   await pool.close()
 * }
 */
export class WorkerPool<Task, Done> {
  readonly #script: URL
  readonly #threads: number
  readonly #workers: Worker[] = []

  /** @param script the worker's module, which must reply to each task message with exactly one message */
  constructor(script: URL, threads = availableParallelism()) {
    this.#script = script
    this.#threads = threads
  }

  /**
   * Runs all tasks, and returns their results in task order.
   * @param onDone called after each task. If it returns true, no further task is started.
   */
  async run(tasks: readonly Task[], onDone: (done: Done) => boolean = () => false): Promise<readonly Done[]> {
    const done = new Map<number, Done>()
    const queue = tasks.entries()
    let isStopped = false
    const work = async (worker: Worker): Promise<void> => {
      for (const [index, task] of queue) {
        const result = await ask<Done>(worker, task)
        done.set(index, result)
        if (onDone(result)) isStopped = true
        if (isStopped) return
      }
    }
    await Promise.all(this.#start(Math.min(tasks.length, this.#threads)).map(work))
    return tasks.flatMap((_, index) => done.get(index) ?? [])
  }

  async close(): Promise<void> {
    await Promise.all(this.#workers.splice(0).map((worker) => worker.terminate()))
  }

  #start(count: number): readonly Worker[] {
    while (this.#workers.length < count) this.#workers.push(new Worker(this.#script, { resourceLimits: RESOURCES }))
    return this.#workers.slice(0, count)
  }
}

function ask<Done>(worker: Worker, task: unknown): Promise<Done> {
  return new Promise((resolve, reject) => {
    worker.once('error', reject)
    worker.once('message', (answer: Done) => {
      worker.off('error', reject)
      resolve(answer)
    })
    worker.postMessage(task)
  })
}
