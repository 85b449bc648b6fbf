import { createCipheriv, hkdfSync } from 'node:crypto'
import Type from 'typebox'
import { toHex } from '../../base/bytes.ts'
import { generateX25519 } from '../../base/crypto/native-x25519.ts'
import type { ExchangeKey } from '../../base/crypto/suite.ts'
import { REPLY_KEY_BYTES, REPLY_NONCE, replyKeyInfo } from '../../protocol/codec/encrypted-reply.ts'
import { ProblemError } from './problems.ts'
import type { CommandReply } from './responses.ts'

/** The query parameter `recipient`. */
export const Recipient = Type.String({
  pattern: '^[0-9a-f]{64}$',
  description: 'X25519 public key to encrypt the reply to',
})

/** @throws ProblemError `api/invalid-request` */
export function encrypted(reply: Uint8Array, recipient: Buffer): Pick<CommandReply, 'ephemeral' | 'ciphertext'> {
  const ephemeral = generateX25519()
  const info = replyKeyInfo(ephemeral.publicKey, recipient)
  const key = new Uint8Array(hkdfSync('sha256', sharedSecret(ephemeral, recipient), '', info, REPLY_KEY_BYTES))
  const cipher = createCipheriv('chacha20-poly1305', key, REPLY_NONCE)
  const ciphertext = Buffer.concat([cipher.update(reply), cipher.final(), cipher.getAuthTag()])
  return { ephemeral: toHex(ephemeral.publicKey), ciphertext: ciphertext.toString('base64') }
}

function sharedSecret(own: ExchangeKey, recipient: Uint8Array): Uint8Array {
  try {
    return own.sharedSecret(recipient)
  } catch {
    throw new ProblemError('api/invalid-request', '`recipient` is not a usable X25519 public key')
  }
}
