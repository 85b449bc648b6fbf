import { nativeSuite } from '../base/crypto/native.js'
import { LightClient } from '../client/light-client.js'
import type { NetworkOptions } from './command.js'
import { genesisOf } from './network.js'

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
