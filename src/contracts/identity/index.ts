import { versionsOf } from '../engine/version-table.ts'
import { identity } from './contract.ts'
import { FORMER_TEXTS } from './retired/texts.ts'
import { VERSIONS } from './versions.ts'

/** All versions of the contract, oldest first. */
export const IDENTITY_VERSIONS = versionsOf(VERSIONS, identity, FORMER_TEXTS)

/** The newest version, with the types of its methods and queries. */
export const newestIdentity = IDENTITY_VERSIONS.at(-1) as unknown as ReturnType<typeof identity> & {
  readonly version: string
}
