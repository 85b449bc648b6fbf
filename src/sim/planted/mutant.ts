import type { PlanOptions } from '../search/plan.ts'
import type { Edit } from './anchor.ts'

/** A bug planted into a copy of the sources, to check that the simulator or a test finds it. */
export interface Mutant extends Edit {
  readonly name: string
  /** The rule that the bug breaks: an id from docs/internals/consensus.md, or a guarantee of the surrounding code. */
  readonly rule: string
  /** Description of the bug. */
  readonly about: string
  /** The plan options that reveal the bug: view changes, a particular Byzantine strategy, or a scenario. */
  readonly plans?: Pick<PlanOptions, 'grows' | 'strategy' | 'scenario'>
  /** First seed to try; 1 by default. */
  readonly firstSeed?: number
  /** The test file under test/ that must fail. If omitted, the simulator must find the bug. */
  readonly test?: string
}
