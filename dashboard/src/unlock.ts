/** Decrypts a key file. It does not use WebCrypto, which lacks scrypt and needs HTTPS. */

import { gcm } from '@noble/ciphers/aes.js'
import { scryptAsync } from '@noble/hashes/scrypt.js'
import { fromHex, fromUtf8 } from '../../src/base/bytes.ts'
import { KEY_FILE_SCRYPT } from '../../src/base/crypto/key-file-encryption.ts'
import { t } from './texts.ts'

/** Returns the text of the unencrypted key file. @throws Error that names the cause */
export async function unlock(file: Readonly<Record<string, unknown>>, passphrase: string): Promise<string> {
  const [salt, nonce, data] = [file.salt, file.nonce, file.data].map((it) =>
    typeof it === 'string' ? fromHex(it) : undefined,
  )
  if (!salt || !nonce || !data) throw new Error(t('noKeyFile'))
  const key = await scryptAsync(passphrase.normalize('NFC'), salt, { ...KEY_FILE_SCRYPT, dkLen: 32 })
  try {
    return fromUtf8(gcm(key, nonce).decrypt(data)) ?? ''
  } catch {
    throw new Error(t('wrongPassphrase'))
  }
}
