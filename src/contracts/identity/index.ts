import { versionsOf } from '../engine/version-table.ts'
import { identity } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const IDENTITY_VERSIONS = versionsOf(VERSIONS, identity, FORMER_TEXTS)
