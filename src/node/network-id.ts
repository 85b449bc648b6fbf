import { toHex } from '../base/bytes.js'
import { networkIdOf } from '../codec/genesis.js'
import { nativeSuite } from '../crypto/native.js'
import type { Genesis } from '../types/index.js'

/** Returns the id of a network in hexadecimal. */
export const networkOf = (genesis: Genesis): string => toHex(networkIdOf(nativeSuite.sha256, genesis))
