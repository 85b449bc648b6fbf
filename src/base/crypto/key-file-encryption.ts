/** What the commands and the dashboard must agree on to read an encrypted key file. */

export const ENCRYPTED_KEY_FORMAT = 'etalon-encrypted-1'

/** Each passphrase guess takes 128 MiB and about half a second. */
export const KEY_FILE_SCRYPT = { N: 2 ** 17, r: 8, p: 1 } as const
