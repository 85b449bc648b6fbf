import { nativeSuite } from '../base/crypto/native.ts'
import { LightClient } from '../client/light-client.ts'
import type { NetworkOptions } from './command.ts'
import { genesisOf } from './network.ts'

/** The context for verifying a file that a network has signed. */
export interface Check {
  readonly light: LightClient
  /**
   * Returns extra fields for the JSON result. Call it after verifying and before printing, because it may reject the
   * file.
   */
  finish(): object
}

export const lightOf = (options: NetworkOptions): LightClient => new LightClient(genesisOf(options), nativeSuite)

export const plainCheck = (options: NetworkOptions): Check => ({ light: lightOf(options), finish: () => ({}) })
