import { createPublicKey, diffieHellman, generateKeyPairSync } from 'node:crypto'
import type { ExchangeKey } from './suite.ts'

/** Generates an X25519 key pair in OpenSSL. */
export function generateX25519(): ExchangeKey {
  const { publicKey, privateKey } = generateKeyPairSync('x25519')
  return {
    publicKey: publicKey.export({ format: 'raw-public' }),
    sharedSecret: (key) =>
      diffieHellman({
        privateKey,
        publicKey: createPublicKey({ key, format: 'raw-public', asymmetricKeyType: 'x25519' }),
      }),
  }
}
