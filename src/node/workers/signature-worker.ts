import { parentPort, workerData } from 'node:worker_threads'
import { nativeSuite } from '../../base/crypto/native.ts'
import { runForeign } from '../../base/foreign-code.ts'
import { runJob } from '../../contracts/engine/task.ts'
import { tasksOf } from '../../contracts/tasks.ts'
import { isValidSignature } from '../../protocol/chain/index.ts'
import type { TaskJob } from '../../protocol/ports.ts'
import { ContractWatchdog } from '../monitoring/contract-watchdog.ts'
import { unpackJobs } from './signature-frame.ts'
import type { WorkerOrder } from './worker-pool.ts'

const { modules } = workerData as { readonly modules: readonly string[] }

// Load the contracts at startup, like the main thread, because the files may be replaced later.
const contracts =
  modules.length === 0 ? [] : await (await import('../config/contract-modules.ts')).loadContracts(modules)
const tasks = tasksOf(contracts)
const builtIn = tasksOf([])
const watchdog = new ContractWatchdog()

/** Maps each task of a trusted module to a method that uses it, for the watchdog's reports. */
const owners = new Map<unknown, readonly [contract: string, method: string]>()
for (const { name, methods } of contracts) {
  for (const [method, { ahead }] of Object.entries(methods)) {
    if (ahead !== undefined && !builtIn.includes(ahead.task)) owners.set(ahead.task, [name, method])
  }
}

/** Runs a job. Tasks of trusted modules get the same guards as on the main thread. */
function run(job: TaskJob): string | undefined {
  const owner = owners.get(job.task)
  if (owner === undefined) return runJob(job, nativeSuite)
  return runForeign(() => runJob(job, nativeSuite), watchdog.watch(...owner))
}

parentPort?.on('message', (order: WorkerOrder) => {
  // In a worker, `process.exit` ends only this thread. It does so even if a contract module has started a timer.
  if (order.kind === 'end') process.exit(0)
  if (order.kind === 'signatures') {
    parentPort?.postMessage(unpackJobs(order.packed).map((job) => isValidSignature(nativeSuite, job)))
    return
  }
  const outputs = order.tasks.map((number, i) => {
    const [task, args = '', input = ''] = [tasks[number], order.args[i], order.inputs[i]]
    return task && run({ task, args, input })
  })
  parentPort?.postMessage(outputs)
})
