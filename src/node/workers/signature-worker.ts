import { parentPort, workerData } from 'node:worker_threads'
import { nativeSuite } from '../../base/crypto/native.js'
import { runJob } from '../../contracts/engine/task.js'
import { tasksOf } from '../../contracts/tasks.js'
import { isValidSignature } from '../../protocol/chain/index.js'
import { unpackJobs } from './signature-frame.js'
import type { WorkerOrder } from './worker-pool.js'

const { modules } = workerData as { readonly modules: readonly string[] }

// Loaded at the start, as in the main thread, because the files may be replaced later.
const tasks = tasksOf(
  modules.length === 0 ? [] : await (await import('../config/contract-modules.js')).loadContracts(modules),
)

parentPort?.on('message', (order: WorkerOrder) => {
  // This ends only the thread, even if a module has started a timer.
  if (order.kind === 'end') process.exit(0)
  if (order.kind === 'signatures') {
    parentPort?.postMessage(unpackJobs(order.packed).map((job) => isValidSignature(nativeSuite, job)))
    return
  }
  const outputs = order.tasks.map((number, i) => {
    const [task, args = '', input = ''] = [tasks[number], order.args[i], order.inputs[i]]
    return task && runJob({ task, args, input }, nativeSuite)
  })
  parentPort?.postMessage(outputs)
})
