import {
  createCipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from 'node:crypto'
import Type from 'typebox'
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
  const { publicKey, privateKey } = generateKeyPairSync('x25519')
  const ephemeral = publicKey.export({ format: 'der', type: 'spki' }).subarray(-REPLY_KEY_BYTES)
  const info = replyKeyInfo(ephemeral, recipient)
  const key = new Uint8Array(hkdfSync('sha256', sharedSecret(privateKey, recipient), '', info, REPLY_KEY_BYTES))
  const cipher = createCipheriv('chacha20-poly1305', key, REPLY_NONCE)
  const ciphertext = Buffer.concat([cipher.update(reply), cipher.final(), cipher.getAuthTag()])
  return { ephemeral: ephemeral.toString('hex'), ciphertext: ciphertext.toString('base64') }
}

function sharedSecret(privateKey: KeyObject, recipient: Buffer): Buffer {
  try {
    const key = { kty: 'OKP', crv: 'X25519', x: recipient.toString('base64url') }
    return diffieHellman({ privateKey, publicKey: createPublicKey({ key, format: 'jwk' }) })
  } catch {
    throw new ProblemError('api/invalid-request', '`recipient` is not a usable X25519 public key')
  }
}
