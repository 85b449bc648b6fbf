import { createCipheriv, createDecipheriv, randomBytes, scryptSync } from 'node:crypto'
import Type, { type Static } from 'typebox'
import { Compile } from 'typebox/compile'
import { toHex } from '../../base/bytes.ts'
import { ENCRYPTED_KEY_FORMAT, KEY_FILE_SCRYPT } from '../../base/crypto/key-file-encryption.ts'
import { EtalonError } from '../../base/errors.ts'

/** Key files encrypted with a passphrase: scrypt (RFC 7914) and AES-256-GCM. */

/** Memory that scrypt may use to derive a key from a passphrase. */
const MEMORY_BYTES_MAX = 256 * 1024 * 1024
const TAG_BYTES = 16

const Hex = Type.String({ pattern: '^([0-9a-f]{2})+$' })
const Encrypted = Type.Object(
  { format: Type.Literal(ENCRYPTED_KEY_FORMAT), salt: Hex, nonce: Hex, data: Hex },
  { additionalProperties: false },
)
const check = Compile(Encrypted)
export type EncryptedSecret = Static<typeof Encrypted>

export const isEncrypted = (document: unknown): document is EncryptedSecret => check.Check(document)

/**
 * Cache of derived keys, by salt and passphrase. It lets a running replica rewrite its key file without blocking for
 * half a second.
 */
const derived = new Map<string, Buffer>()

function keyOf(passphrase: string, salt: Buffer): Buffer {
  const id = `${salt.toString('hex')} ${passphrase}`
  const key =
    derived.get(id) ??
    scryptSync(passphrase.normalize('NFC'), salt, 32, { ...KEY_FILE_SCRYPT, maxmem: MEMORY_BYTES_MAX })
  derived.set(id, key)
  return key
}

/**
 * Encrypts a secret with a passphrase.
 * @param salt the salt of the file being replaced, if any, so that its cached key can be reused
 */
export function encryptSecret(text: string, passphrase: string, salt = toHex(randomBytes(16))): EncryptedSecret {
  const nonce = randomBytes(12)
  const cipher = createCipheriv('aes-256-gcm', keyOf(passphrase, Buffer.from(salt, 'hex')), nonce)
  const data = Buffer.concat([cipher.update(text, 'utf8'), cipher.final(), cipher.getAuthTag()])
  return { format: ENCRYPTED_KEY_FORMAT, salt, nonce: toHex(nonce), data: toHex(data) }
}

/** @throws EtalonError `keys/wrong-passphrase` */
export function decryptSecret({ salt, nonce, data }: EncryptedSecret, passphrase: string): string {
  const bytes = Buffer.from(data, 'hex')
  try {
    const key = keyOf(passphrase, Buffer.from(salt, 'hex'))
    const decipher = createDecipheriv('aes-256-gcm', key, Buffer.from(nonce, 'hex'), { authTagLength: TAG_BYTES })
    decipher.setAuthTag(bytes.subarray(-TAG_BYTES))
    return Buffer.concat([decipher.update(bytes.subarray(0, -TAG_BYTES)), decipher.final()]).toString('utf8')
  } catch (cause) {
    throw new EtalonError('keys/wrong-passphrase', 'wrong passphrase for this key file', { cause })
  }
}
