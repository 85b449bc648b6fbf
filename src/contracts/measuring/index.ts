import { versionsOf } from '../engine/version-table.ts'
import { measuring } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

export { canRun } from './software/can-run.ts'

/** All versions of the contract, oldest first. */
export const MEASURING_VERSIONS = versionsOf(VERSIONS, measuring, FORMER_TEXTS)
