import { concatBytes, utf8 } from '../../base/bytes.ts'

/**
 * A replica encrypts a command's reply to a key that the signed request names, so a replayed request reveals nothing to
 * whoever replays it. The scheme is X25519 (RFC 7748), HKDF-SHA-256 without salt (RFC 5869) and ChaCha20-Poly1305
 * (RFC 8439).
 */

const TAG = utf8('etalon/reply/1\0')

export const REPLY_KEY_BYTES = 32
/** The nonce can be constant, because the replica generates a key for each response. */
export const REPLY_NONCE = new Uint8Array(12)

/** Returns HKDF's `info` for the public keys of a response and its request. */
export const replyKeyInfo = (ephemeral: Uint8Array, recipient: Uint8Array): Uint8Array =>
  concatBytes(TAG, ephemeral, recipient)
