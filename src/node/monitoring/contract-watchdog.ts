import { Worker } from 'node:worker_threads'
import type { Watcher } from '../../base/foreign-code.ts'

/**
 * Time after which a trusted module's method or query is reported as stuck.
 * @limit ms. Beyond the limit: The replica logs the call, but cannot stop it.
 */
export const RETURN_MS_MAX = 5_000
/**
 * The number of consecutive checks after which a call is reported. Counting checks instead of time avoids mistaking a
 * suspended process for a stuck call.
 */
const CHECKS = 10

/**
 * Source of the watchdog thread, inlined as a string so that it survives bundling. `running[0]` is the number of the
 * current call, or 0 if there is none. `running[1]` is the index of its contract and method in `callSites`. The output has
 * the same format as other log lines.
 */
const PROGRAM = `
const { parentPort, workerData: { running, replica } } = process.getBuiltinModule('node:worker_threads')
const callSites = []
let call = 0
let checks = 0
parentPort.on('message', (callSite) => callSites.push(callSite))
setInterval(() => {
  const now = Atomics.load(running, 0)
  checks = now === call ? checks + 1 : 0
  call = now
  if (call === 0 || checks !== ${CHECKS}) return
  const problem = 'it has not returned for ${RETURN_MS_MAX} ms, and the replica executes no block until it does'
  const entry = { level: 50, time: Date.now(), replica, ...callSites[running[1]], problem, msg: 'a contract does not return' }
  try {
    process.getBuiltinModule('node:fs').writeSync(2, JSON.stringify(entry) + '\\n')
  } catch {
    checks = 0
  }
}, ${RETURN_MS_MAX / CHECKS})
`

/**
 * Reports a trusted module that is stuck in a loop. The blocked thread cannot log, so a watchdog thread writes directly
 * to standard error. That thread starts on the first watched call, because most replicas run no trusted modules.
 */
export class ContractWatchdog {
  readonly #replica: number | undefined
  readonly #running = new Int32Array(new SharedArrayBuffer(8))
  readonly #callSites = new Map<string, Map<string, number>>()
  #callSiteCount = 0
  #thread: Worker | undefined
  #calls = 0
  #isClosed = false

  constructor(replica?: number) {
    this.#replica = replica
  }

  /** Returns a callback through which a new call reports whether it is running. */
  watch(contract: string, method: string): Watcher {
    const callSite = this.#numberOf(contract, method)
    this.#calls = (this.#calls % 2 ** 30) + 1
    const call = this.#calls
    return (isRunning) => {
      this.#running[1] = callSite
      Atomics.store(this.#running, 0, isRunning ? call : 0)
    }
  }

  #numberOf(contract: string, method: string): number {
    const methods = this.#callSites.get(contract) ?? new Map<string, number>()
    const known = methods.get(method)
    if (known !== undefined) return known
    const number = this.#callSiteCount++
    this.#callSites.set(contract, methods.set(method, number))
    if (!this.#isClosed) this.#thread ??= this.#start()
    this.#thread?.postMessage({ contract, method })
    return number
  }

  /**
   * Starts the thread, and ignores any failure. An error here must not affect a call's outcome, which has to be the
   * same on all replicas.
   */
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
