import { parentPort } from 'node:worker_threads'
import type { HistoryResult } from '../history.ts'
import { makePlan, type Plan } from './plan.ts'
import { runSeed } from './run-seed.ts'

export interface Task {
  readonly seed: number
  readonly hours: number
  /** Overrides the plan that would be derived from the seed. */
  readonly plan?: Plan
  /** Whether to run the seed twice, to check that both histories are identical. */
  readonly twice: boolean
}

export interface Done {
  readonly result: HistoryResult
  readonly plan: Plan
  /** Trace hash of the second run. */
  readonly again?: string
}

parentPort?.on('message', async ({ seed, hours, plan = makePlan(seed, hours), twice }: Task) => {
  const { result } = await runSeed(seed, hours, plan)
  const again = twice ? (await runSeed(seed, hours, plan)).result.hash : undefined
  parentPort?.postMessage({ result, plan, ...(again === undefined ? {} : { again }) } satisfies Done)
})
