import type { PlanOptions } from '../search/plan.js'
import type { Edit } from './anchor.js'

/** A bug planted into the built program, to check that the simulator or a test finds it. */
export interface Mutant extends Edit {
  readonly name: string
  /** The broken rule: an id of docs/internals/consensus.md, or a promise of the surrounding code. */
  readonly rule: string
  /** Description of the bug. */
  readonly about: string
  /** Plans that reveal it: with changes of the view, a certain Byzantine replica, or a scenario. */
  readonly plans?: Pick<PlanOptions, 'grows' | 'strategy' | 'scenario'>
  /** First seed to try; 1 by default. */
  readonly firstSeed?: number
  /** File under test/ that must fail. Without it, the simulator must find the bug. */
  readonly test?: string
}
