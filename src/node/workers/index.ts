/** Verifies signatures and runs tasks, on worker threads or inline. */

export { inlineVerifier } from './inline-verifier.ts'
export { WorkerPool } from './worker-pool.ts'
