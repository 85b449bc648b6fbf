import { Worker } from 'node:worker_threads'
import { type Judged, type Judging, judgeAll } from './judge.ts'

/**
 * Size of the cache of imported public keys in each gateway thread that checks signatures. It holds about 36,000 keys.
 * @bound bytes. Beyond the limit: Other instruments' keys are imported for every record, which costs more than checking
 * its signature.
 */
export const GATEWAY_KEY_BYTES_MAX = 96 * 1024 * 1024

type Rows = readonly (string | undefined)[]

/**
 * A message to a worker. With `judging` it starts a job, with `rows` it supplies the rows that the job requested, and
 * with neither it discards the job.
 */
export interface JudgeRequest {
  readonly job: number
  readonly judging?: Judging
  readonly rows?: Rows
}

/**
 * A worker's response: either the keys of the rows that the job needs, or the job's result as JSON. Parsing JSON is
 * faster than receiving the objects in a message.
 */
export type JudgeAnswer = readonly string[] | string

interface Thread {
  readonly worker: Worker
  /** The requests that await a response. A worker responds in order. */
  readonly pending: { resolve(answer: JudgeAnswer): void; reject(error: unknown): void }[]
  jobs: number
  failure?: Error
}

/** Runs `judgeAll` in worker threads that start on demand. If a thread dies, its jobs fail and it is replaced. */
export class JudgePool {
  readonly #count: number
  readonly #read: (keys: readonly string[]) => Promise<Rows>
  readonly #threads = new Set<Thread>()
  #jobs = 0

  /** @param count maximum number of worker threads. With 0, jobs run on the calling thread */
  constructor(count: number, read: (keys: readonly string[]) => Promise<Rows>) {
    this.#count = count
    this.#read = read
  }

  async judge(judging: Judging): Promise<readonly (readonly Judged[])[]> {
    if (this.#count === 0) {
      const steps = judgeAll(judging)
      let step = steps.next()
      while (!step.done) step = steps.next(await this.#read(step.value))
      return step.value
    }
    const thread = this.#leastBusy()
    const job = this.#jobs++
    thread.jobs += 1
    try {
      let answer = await send(thread, { job, judging })
      while (typeof answer !== 'string') answer = await send(thread, { job, rows: await this.#read(answer) })
      return JSON.parse(answer)
    } finally {
      thread.jobs -= 1
      thread.worker.postMessage({ job } satisfies JudgeRequest)
    }
  }

  /** Returns the thread with the fewest jobs. Starts a new one if all are busy and more are allowed. */
  #leastBusy(): Thread {
    const [thread] = [...this.#threads].sort((a, b) => a.jobs - b.jobs)
    if (thread === undefined) return this.#start()
    return thread.jobs > 0 && this.#threads.size < this.#count ? this.#start() : thread
  }

  #start(): Thread {
    const thread: Thread = { worker: new Worker(new URL('./judge-worker.js', import.meta.url)), pending: [], jobs: 0 }
    thread.worker.on('message', (answer: JudgeAnswer) => thread.pending.shift()?.resolve(answer))
    thread.worker.on('error', (error: Error) => {
      thread.failure = error
      this.#threads.delete(thread)
      for (const { reject } of thread.pending.splice(0)) reject(error)
    })
    this.#threads.add(thread)
    return thread
  }

  async close(): Promise<void> {
    await Promise.all([...this.#threads].map(({ worker }) => worker.terminate()))
  }
}

const send = ({ worker, pending, failure }: Thread, request: JudgeRequest): Promise<JudgeAnswer> =>
  new Promise((resolve, reject) => {
    if (failure !== undefined) throw failure
    pending.push({ resolve, reject })
    worker.postMessage(request)
  })
