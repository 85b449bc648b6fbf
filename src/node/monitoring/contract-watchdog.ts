import { Worker } from 'node:worker_threads'
import type { Watcher } from '../../base/foreign-code.js'

/**
 * Running time of a custom contract's method or query.
 * @limit ms: The replica logs the call, but cannot stop it.
 */
export const RETURN_MS_MAX = 5_000
/** The thread counts its own checks, so that a paused process is not taken for a stuck one. */
const CHECKS = 10

/**
 * The program of the thread. It is a text, so that it also exists in a bundle. `running` holds the number of the call
 * that runs, or 0, and the number of its place. The line has the form of all others in the log.
 */
const PROGRAM = `
const { parentPort, workerData: { running, replica } } = process.getBuiltinModule('node:worker_threads')
const places = []
let call = 0
let checks = 0
parentPort.on('message', (place) => places.push(place))
setInterval(() => {
  const now = Atomics.load(running, 0)
  checks = now === call ? checks + 1 : 0
  call = now
  if (call === 0 || checks !== ${CHECKS}) return
  const problem = 'it has not returned for ${RETURN_MS_MAX} ms, and the replica executes no block until it does'
  const entry = { level: 50, time: Date.now(), replica, ...places[running[1]], problem, msg: 'a contract does not return' }
  try {
    process.getBuiltinModule('node:fs').writeSync(2, JSON.stringify(entry) + '\\n')
  } catch {
    checks = 0
  }
}, ${RETURN_MS_MAX / CHECKS})
`

/**
 * Names a contract that is stuck in a loop. No logger can run then, so a thread writes to standard error itself. The
 * thread starts with the first call, because most replicas run only built-in contracts.
 */
export class ContractWatchdog {
  readonly #replica: number | undefined
  readonly #running = new Int32Array(new SharedArrayBuffer(8))
  readonly #places = new Map<string, Map<string, number>>()
  #placeCount = 0
  #thread: Worker | undefined
  #calls = 0
  #isClosed = false

  constructor(replica?: number) {
    this.#replica = replica
  }

  /** Returns the watcher of a new call. */
  watch(contract: string, method: string): Watcher {
    const place = this.#numberOf(contract, method)
    this.#calls = (this.#calls % 2 ** 30) + 1
    const call = this.#calls
    return (isRunning) => {
      this.#running[1] = place
      Atomics.store(this.#running, 0, isRunning ? call : 0)
    }
  }

  #numberOf(contract: string, method: string): number {
    const methods = this.#places.get(contract) ?? new Map<string, number>()
    const known = methods.get(method)
    if (known !== undefined) return known
    const number = this.#placeCount++
    this.#places.set(contract, methods.set(method, number))
    if (!this.#isClosed) this.#thread ??= this.#start()
    this.#thread?.postMessage({ contract, method })
    return number
  }

  /** A failure of the thread must not become the outcome of a call, which all replicas have to agree on. */
  #start(): Worker | undefined {
    try {
      const workerData = { running: this.#running, replica: this.#replica }
      const thread = new Worker(PROGRAM, { eval: true, workerData, execArgv: [] })
      thread.on('error', () => undefined)
      thread.unref()
      return thread
    } catch {
      return undefined
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#thread?.terminate()
  }
}
