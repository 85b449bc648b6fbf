import { MIB } from '../../base/units.ts'
import { memoryLimitBytes, usableCores } from '../../node/machine/index.ts'

/** Default upper limit on worker threads. A gateway's main thread cannot keep more of them busy. */
export const USUAL_WORKERS = 4
/** Memory reserved for the main thread, including its store and the work of building a closing. */
const MAIN_MEMORY_BYTES = 512 * MIB
/** Memory reserved for each worker: a full key cache, and as much again for its heap. */
const WORKER_MEMORY_BYTES = 192 * MIB

/** Returns the default number of threads that check records. With 0, the main thread checks them. */
export function usualWorkers(cores = usableCores(), memoryBytes = memoryLimitBytes()): number {
  if (cores === 1) return 0
  const fitting = Math.floor((memoryBytes - MAIN_MEMORY_BYTES) / WORKER_MEMORY_BYTES)
  return Math.max(0, Math.min(cores, fitting, USUAL_WORKERS))
}
