import type { Mutant } from './mutant.ts'
import { SIMULATED } from './simulated.ts'
import { TESTED } from './tested.ts'

/** All planted bugs. Each rule of the protocol has at least one. */
export const MUTANTS: readonly Mutant[] = [...SIMULATED, ...TESTED]
