import type { Contract } from '../engine/contract.ts'
import { measuring } from './contract.ts'
import { measuring11 } from './v1-1/contract.ts'
import { measuring12 } from './v1-2/contract.ts'
import { measuring13 } from './v1-3/contract.ts'
import { measuring14 } from './v1-4/contract.ts'
import { measuring15 } from './v1-5/contract.ts'

/** All versions of the contract, oldest first. */
export const MEASURING_VERSIONS: readonly Contract[] = [
  measuring,
  measuring11,
  measuring12,
  measuring13,
  measuring14,
  measuring15,
]
