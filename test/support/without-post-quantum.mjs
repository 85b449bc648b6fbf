import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

/** Load this with `--import` to make Node act as if its OpenSSL could not import or generate post-quantum keys. */

for (const name of ['createPublicKey', 'generateKeyPairSync']) {
  const original = crypto[name]
  crypto[name] = (...args) => {
    const result = original(...args)
    if (/^(ml|slh)-dsa/.test((result.publicKey ?? result).asymmetricKeyType)) throw new Error('unsupported')
    return result
  }
}
syncBuiltinESMExports()
