import { chacha20poly1305 } from '@noble/ciphers/chacha.js'
import { x25519 } from '@noble/curves/ed25519.js'
import { hkdf } from '@noble/hashes/hkdf.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { fromBase64, fromHex } from '../../base/bytes.ts'
import type { CryptoSuite, ExchangeKey } from '../../base/crypto/suite.ts'
import { REPLY_KEY_BYTES, REPLY_NONCE, replyKeyInfo } from '../../protocol/codec/encrypted-reply.ts'
import { unproven } from '../reads/state-answer.ts'

/** A key pair for the replies to one request. */
export interface ReplyKeys {
  readonly publicKey: Uint8Array
  /** @throws if the response is malformed, or is not encrypted to these keys */
  decrypt(document: Readonly<Record<string, unknown>>): Uint8Array
}

function generateWithNoble(): ExchangeKey {
  const { secretKey, publicKey } = x25519.keygen()
  return { publicKey, sharedSecret: (other) => x25519.getSharedSecret(secretKey, other) }
}

export function replyKeys(suite: CryptoSuite): ReplyKeys {
  const { publicKey, sharedSecret } = suite.generateX25519?.() ?? generateWithNoble()
  return {
    publicKey,
    decrypt(document) {
      const ephemeral = fromHex(String(document.ephemeral), REPLY_KEY_BYTES)
      const ciphertext = fromBase64(String(document.ciphertext))
      if (ephemeral === undefined || ciphertext === undefined) throw unproven('the response has no encrypted reply')
      const key = hkdf(sha256, sharedSecret(ephemeral), undefined, replyKeyInfo(ephemeral, publicKey), REPLY_KEY_BYTES)
      return chacha20poly1305(key, REPLY_NONCE).decrypt(ciphertext)
    },
  }
}
