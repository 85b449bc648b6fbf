import { suiteOf } from '../../src/base/crypto/native.ts'

/** The suite of a node on a platform without libsodium. */
export const openSslSuite = suiteOf(undefined)
