import type { Contract } from '../engine/contract.ts'
import { fuel } from './contract.ts'
import { fuel11 } from './v1-1/contract.ts'
import { fuel12 } from './v1-2/contract.ts'
import { fuel13 } from './v1-3/contract.ts'

/** All versions of the contract, oldest first. */
export const FUEL_VERSIONS: readonly Contract[] = [fuel, fuel11, fuel12, fuel13]
