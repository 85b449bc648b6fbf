import { versionsOf } from '../engine/version-table.ts'
import { fuel } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const FUEL_VERSIONS = versionsOf(VERSIONS, fuel, FORMER_TEXTS)
