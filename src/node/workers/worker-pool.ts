import { Worker } from 'node:worker_threads'
import { nativeSuite } from '../../base/crypto/native.ts'
import type { Contract } from '../../contracts/index.ts'
import { tasksOf } from '../../contracts/tasks.ts'
import type { Logger, SignatureJob, SignatureVerifier, TaskJob, TaskWorkers } from '../../protocol/ports.ts'
import { inlineVerifier } from './inline-verifier.ts'
import { packJobs } from './signature-frame.ts'

/** Number of signatures below which moving them to a worker costs more than it saves. */
const WORKER_JOBS_MIN = 4
/**
 * Size of a worker's young generation, in MiB. It is small so that garbage collection runs often, because imported keys
 * hold native memory until they are collected.
 */
const YOUNG_MIB = 8
/**
 * Timeout for a worker thread to exit when its replica stops.
 * @bound ms. Beyond the limit: It is terminated.
 */
const WORKER_END_MS_MAX = 10_000

/** A message to a worker. Workers reply in order. Tasks are identified by their index in `tasksOf`. */
export type WorkerOrder =
  | { readonly kind: 'end' }
  | { readonly kind: 'signatures'; readonly packed: Uint8Array<ArrayBuffer> }
  | {
      readonly kind: 'tasks'
      readonly tasks: readonly number[]
      readonly args: readonly string[]
      readonly inputs: readonly string[]
    }

/** The loaded contracts, and the module paths from which workers can load them too. */
export interface LoadedContracts {
  readonly modules: readonly string[]
  readonly contracts: readonly Contract[]
}

interface Thread {
  readonly worker: Worker
  /** Callbacks that await a reply, oldest first. They get `undefined` if the worker exits first. */
  readonly pending: ((answer: unknown) => void)[]
}

const WORKER_LOST =
  'a worker thread failed, so other threads do its work, which is slower. If this program is bundled, leave etalon outside the bundle'

/**
 * Worker threads that verify client signatures and run contract tasks. They are only an optimization, so a job never
 * fails because its worker died. Its signatures are then verified on the calling thread, and its tasks run during
 * execution.
 */
export class WorkerPool implements SignatureVerifier, TaskWorkers {
  readonly count: number
  /** The workers that are still running. */
  #threads: readonly Thread[] = []
  readonly #numbers: ReadonlyMap<unknown, number>
  readonly #inline = inlineVerifier(nativeSuite)
  readonly #logger: Logger | undefined

  constructor(
    count: number,
    { modules, contracts }: LoadedContracts = { modules: [], contracts: [] },
    logger?: Logger,
  ) {
    this.count = count
    this.#numbers = new Map(tasksOf(contracts).map((task, number) => [task, number]))
    this.#logger = logger
    try {
      for (let i = 0; i < count; i++) this.#start(modules)
    } catch (error) {
      this.#warn(String(error))
    }
  }

  async verify(jobs: readonly SignatureJob[]): Promise<readonly boolean[]> {
    if (jobs.length < WORKER_JOBS_MIN || this.#threads.length === 0) return this.#inline.verify(jobs)
    const verdicts = await this.#send<readonly boolean[]>({ kind: 'signatures', packed: packJobs(jobs) })
    return verdicts ?? this.#inline.verify(jobs)
  }

  async run(jobs: readonly TaskJob[]): Promise<readonly (string | undefined)[]> {
    if (this.#threads.length === 0) return []
    const outputs = await this.#send<readonly (string | undefined)[]>({
      kind: 'tasks',
      tasks: jobs.map(({ task }) => this.#numbers.get(task) ?? -1),
      args: jobs.map(({ args }) => args),
      inputs: jobs.map(({ input }) => input),
    })
    return outputs ?? []
  }

  #start(modules: readonly string[]): void {
    const options = { workerData: { modules }, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_MIB } }
    // The file name is deliberately specific. In a bundle, this path resolves to the application's folder, which may
    // have its own `worker.js`.
    const worker = new Worker(new URL('./signature-worker.js', import.meta.url), options)
    const thread: Thread = { worker, pending: [] }
    worker.on('message', (answer) => {
      thread.pending.shift()?.(answer)
      if (thread.pending.length === 0) worker.unref()
    })
    let problem: string | undefined
    worker.on('error', (error) => {
      problem = String(error)
    })
    worker.on('exit', (status) => this.#onExit(thread, status, problem))
    worker.unref()
    this.#threads = [...this.#threads, thread]
  }

  #send<T>(order: WorkerOrder): Promise<T | undefined> {
    const { worker, pending } = this.#threads.reduce((a, b) => (b.pending.length < a.pending.length ? b : a))
    return new Promise((resolve) => {
      worker.postMessage(order, order.kind === 'signatures' ? [order.packed.buffer] : [])
      pending.push((answer) => resolve(answer as T | undefined))
      worker.ref()
    })
  }

  #onExit(thread: Thread, status: number, problem = `it ended with status ${status}`): void {
    const wasAsked = !this.#threads.includes(thread)
    this.#threads = this.#threads.filter((other) => other !== thread)
    for (const answer of thread.pending.splice(0)) answer(undefined)
    if (status !== 0 || !wasAsked) this.#warn(problem)
  }

  #warn(problem: string): void {
    this.#logger?.warn({ problem, workers: this.#threads.length }, WORKER_LOST)
  }

  async close(): Promise<void> {
    const threads = this.#threads
    this.#threads = []
    await Promise.all(threads.map(({ worker }) => end(worker)))
  }
}

/**
 * Asks a worker to exit, and only terminates it after a timeout. Terminating a worker while it loads modules would leak
 * their file descriptors.
 */
async function end(worker: Worker): Promise<void> {
  const timer = setTimeout(() => void worker.terminate(), WORKER_END_MS_MAX)
  const exit = new Promise((resolve) => worker.once('exit', resolve))
  worker.ref()
  worker.postMessage({ kind: 'end' } satisfies WorkerOrder)
  await exit
  clearTimeout(timer)
}
