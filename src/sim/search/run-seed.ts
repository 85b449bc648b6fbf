import { HOUR_MS } from '../../base/units.ts'
import { History, type HistoryResult } from '../history.ts'
import type { Plan } from './plan.ts'
import { shrinkPlan } from './shrink.ts'

export interface SeedRun {
  readonly result: HistoryResult
  readonly transcript: Transcript
}

export interface Transcript {
  /** Faults, starts, final blocks and violations. */
  readonly notable: readonly string[]
  /** The last events, including the messages that were delivered. */
  readonly tail: readonly string[]
}

/** Runs one history with the given plan. */
export async function runSeed(seed: number, hours: number, plan: Plan): Promise<SeedRun> {
  const history = new History(seed, plan)
  const result = await history.run(hours * HOUR_MS)
  const { trace } = history.world
  return { result, transcript: { notable: trace.notables(), tail: trace.tail() } }
}

/** Returns the smallest plan found with which the seed fails in the same way. */
export function shrinkFailure(seed: number, hours: number, plan: Plan, kind: string): Promise<Plan> {
  return shrinkPlan(plan, async (smaller) => {
    const { result } = await runSeed(seed, hours, smaller)
    return result.violations.some((violation) => violation.kind === kind)
  })
}
