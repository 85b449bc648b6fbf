import type { Mutant } from './mutant.js'
import { SIMULATED } from './simulated.js'
import { TESTED } from './tested.js'

/** All planted bugs. Each rule of the protocol has at least one. */
export const MUTANTS: readonly Mutant[] = [...SIMULATED, ...TESTED]
