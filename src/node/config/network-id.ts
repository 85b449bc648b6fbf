import { toHex } from '../../base/bytes.js'
import { nativeSuite } from '../../base/crypto/native.js'
import { networkIdOf } from '../../protocol/codec/genesis.js'
import type { Genesis } from '../../protocol/types/index.js'

/** Returns the id of a network in hexadecimal. */
export const networkOf = (genesis: Genesis): string => toHex(networkIdOf(nativeSuite.sha256, genesis))
