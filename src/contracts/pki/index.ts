import type { Contract } from '../engine/contract.ts'
import { pki } from './contract.ts'
import { pki21 } from './v2-1/contract.ts'
import { pki22 } from './v2-2/contract.ts'
import { pki23 } from './v2-3/contract.ts'
import { pki24 } from './v2-4/contract.ts'

/** All versions of the contract, oldest first. */
export const PKI_VERSIONS: readonly Contract[] = [pki, pki21, pki22, pki23, pki24]
