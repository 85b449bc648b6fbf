import { Worker } from 'node:worker_threads'
import { nativeSuite } from '../../base/crypto/native.js'
import type { Contract } from '../../contracts/index.js'
import { tasksOf } from '../../contracts/tasks.js'
import type { SignatureJob, SignatureVerifier, TaskJob, TaskWorkers } from '../../protocol/ports.js'
import { inlineVerifier } from './inline-verifier.js'
import { packJobs } from './signature-frame.js'

/** Number of signatures below which moving them to a worker costs more than it saves. */
const WORKER_JOBS_MIN = 4
/** Young generation of a worker, MiB. Imported keys hold memory outside the heap until it is collected. */
const YOUNG_MIB = 8

/** A message to a worker, which answers its messages in order. A task is named by its position in `tasksOf`. */
export type WorkerOrder =
  | { readonly kind: 'signatures'; readonly packed: Uint8Array<ArrayBuffer> }
  | {
      readonly kind: 'tasks'
      readonly tasks: readonly number[]
      readonly args: readonly string[]
      readonly inputs: readonly string[]
    }

/** Contracts that a worker can load too, and the modules from which it does. */
export interface LoadedContracts {
  readonly modules: readonly string[]
  readonly contracts: readonly Contract[]
}

interface Thread {
  readonly worker: Worker
  /** Oldest first. */
  readonly pending: { resolve(answer: never): void; reject(error: unknown): void }[]
}

/** Threads that verify client signatures and run tasks of contracts. Once one has died, every job fails. */
export class WorkerPool implements SignatureVerifier, TaskWorkers {
  readonly count: number
  readonly #threads: readonly Thread[]
  readonly #numbers: ReadonlyMap<unknown, number>
  readonly #inline = inlineVerifier(nativeSuite)
  #failure: Error | undefined

  constructor(count: number, { modules, contracts }: LoadedContracts = { modules: [], contracts: [] }) {
    this.count = count
    this.#numbers = new Map(tasksOf(contracts).map((task, number) => [task, number]))
    this.#threads = Array.from({ length: count }, () => {
      const options = { workerData: { modules }, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB } }
      const thread: Thread = { worker: new Worker(new URL('./worker.js', import.meta.url), options), pending: [] }
      thread.worker.on('message', (answer) => {
        thread.pending.shift()?.resolve(answer as never)
        if (thread.pending.length === 0) thread.worker.unref()
      })
      thread.worker.on('error', (error: Error) => this.#fail(error))
      thread.worker.unref()
      return thread
    })
  }

  verify(jobs: readonly SignatureJob[]): Promise<readonly boolean[]> {
    if (jobs.length < WORKER_JOBS_MIN) return this.#inline.verify(jobs)
    return this.#send({ kind: 'signatures', packed: packJobs(jobs) })
  }

  run(jobs: readonly TaskJob[]): Promise<readonly (string | undefined)[]> {
    return this.#send({
      kind: 'tasks',
      tasks: jobs.map(({ task }) => this.#numbers.get(task) ?? -1),
      args: jobs.map(({ args }) => args),
      inputs: jobs.map(({ input }) => input),
    })
  }

  #send<T>(order: WorkerOrder): Promise<T> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure)
    const { worker, pending } = this.#threads.reduce((a, b) => (b.pending.length < a.pending.length ? b : a))
    return new Promise((resolve, reject) => {
      pending.push({ resolve, reject })
      worker.ref()
      worker.postMessage(order, order.kind === 'signatures' ? [order.packed.buffer] : [])
    })
  }

  #fail(error: Error): void {
    this.#failure ??= error
    for (const { pending } of this.#threads) for (const { reject } of pending.splice(0)) reject(error)
  }

  async close(): Promise<void> {
    await Promise.all(this.#threads.map(({ worker }) => worker.terminate()))
    this.#fail(new Error('the workers are closed'))
  }
}
