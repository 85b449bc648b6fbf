import type { Contract } from '../engine/contract.ts'
import { governance } from './contract.ts'
import { governance23 } from './v2-3/contract.ts'
import { governance24 } from './v2-4/contract.ts'
import { governance25 } from './v2-5/contract.ts'

/** All versions of the contract, oldest first. */
export const GOVERNANCE_VERSIONS: readonly Contract[] = [governance, governance23, governance24, governance25]
