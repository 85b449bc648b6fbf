import { versionsOf } from '../engine/version-table.ts'
import { pki } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const PKI_VERSIONS = versionsOf(VERSIONS, pki, FORMER_TEXTS)

/** The methods of the newest version, whose schemas let a program check arguments before it submits them. */
export const PKI_METHODS = PKI_VERSIONS.at(-1)?.methods as ReturnType<typeof pki>['methods']
