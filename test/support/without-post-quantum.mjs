import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

/** Load this with `--import` to make Node act as if its OpenSSL had no post-quantum algorithms. */

function supported(key) {
  if (/^(ml|slh)-dsa/.test(key.asymmetricKeyType)) throw new Error('unsupported')
  return key
}

const { createPublicKey, generateKeyPairSync, X509Certificate } = crypto
const { get } = Object.getOwnPropertyDescriptor(X509Certificate.prototype, 'publicKey')

crypto.createPublicKey = (key) => supported(createPublicKey(key))
crypto.generateKeyPairSync = (type, options) => {
  supported({ asymmetricKeyType: type })
  return generateKeyPairSync(type, options)
}
Object.defineProperty(X509Certificate.prototype, 'publicKey', {
  get() {
    return supported(get.call(this))
  },
})
syncBuiltinESMExports()
