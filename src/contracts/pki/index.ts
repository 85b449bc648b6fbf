import { versionsOf } from '../engine/version-table.ts'
import { pki } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const PKI_VERSIONS = versionsOf(VERSIONS, pki, FORMER_TEXTS)

/** The newest version, with the types of its methods and queries. */
export const newestPki = PKI_VERSIONS.at(-1) as unknown as ReturnType<typeof pki>
