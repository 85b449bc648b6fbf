// Loaded with `node --import`: makes OpenSSL behave as it does on another machine. OTHER_OPENSSL selects how.
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'

const { createPublicKey, verify } = crypto
const curveOf = (key) => (key?.key ?? key)?.asymmetricKeyDetails?.namedCurve ?? ''

const BEHAVIOURS = {
  'no-small-curves'() {
    crypto.createPublicKey = (input) => {
      const key = createPublicKey(input)
      if (curveOf(key).includes('192')) throw new Error('unknown group')
      return key
    }
  },
  'forbids-brainpool'() {
    crypto.verify = (hash, data, key, signature) => {
      if (curveOf(key).startsWith('brainpool')) throw new Error('operation not supported')
      return verify(hash, data, key, signature)
    }
  },
  'accepts-all-on-p384'() {
    crypto.verify = (hash, data, key, signature) => curveOf(key) === 'secp384r1' || verify(hash, data, key, signature)
  },
  'rejects-all-on-p521'() {
    crypto.verify = (hash, data, key, signature) => curveOf(key) !== 'secp521r1' && verify(hash, data, key, signature)
  },
  'mixes-up-escaped-keys'() {
    const { parse } = JSON
    JSON.parse = (text, reviver) => parse(String(text).replace('"\\n":', '"\\\\":'), reviver)
  },
  'other-big-integers'() {
    const { toString: text } = BigInt.prototype
    BigInt.prototype.toString = function (radix) {
      return radix === undefined && this === 10_800n ? '10801' : text.call(this, radix)
    }
  },
}

BEHAVIOURS[process.env.OTHER_OPENSSL]()
syncBuiltinESMExports()
