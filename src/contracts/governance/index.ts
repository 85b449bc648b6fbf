import { versionsOf } from '../engine/version-table.ts'
import { governance } from './contract.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const GOVERNANCE_VERSIONS = versionsOf(VERSIONS, governance)

/** The newest version, with the types of its methods and queries. */
export const newestGovernance = GOVERNANCE_VERSIONS.at(-1) as unknown as ReturnType<typeof governance>
