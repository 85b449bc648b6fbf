import { toHex } from '../../base/bytes.ts'
import { nativeSuite } from '../../base/crypto/native.ts'
import { networkIdOf } from '../../protocol/codec/genesis.ts'
import type { Genesis } from '../../protocol/types/index.ts'

/** Returns the id of a network in hexadecimal. */
export const networkOf = (genesis: Genesis): string => toHex(networkIdOf(nativeSuite.sha256, genesis))
