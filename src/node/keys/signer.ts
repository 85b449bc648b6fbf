import { sign } from 'node:crypto'
import { createRequire } from 'node:module'
import type sodiumNative from 'sodium-native'
import { ed25519PrivateKey } from '../../base/crypto/native-keys.ts'
import type { Signer } from '../../protocol/ports.ts'

function loadSodium(): typeof sodiumNative | undefined {
  try {
    return createRequire(import.meta.url)('sodium-native') as typeof sodiumNative
  } catch {
    return undefined
  }
}

const sodium = loadSodium()

/** Signs with an Ed25519 seed (32 bytes): libsodium if it loads, otherwise OpenSSL. Both return the same bytes. */
export function createSigner(seed: Uint8Array): Signer {
  if (sodium === undefined) {
    const key = ed25519PrivateKey(seed)
    return { sign: (statement) => new Uint8Array(sign(null, statement, key)) }
  }
  const native = sodium
  const publicKey = new Uint8Array(32)
  const secretKey = new Uint8Array(64)
  native.crypto_sign_seed_keypair(publicKey, secretKey, seed)
  // Reuse one output buffer. Passing a new array to native code would move it off the JavaScript heap, which costs more
  // than copying the result.
  const signature = new Uint8Array(64)
  return {
    sign(statement) {
      native.crypto_sign_detached(signature, statement, secretKey)
      return signature.slice()
    },
  }
}
