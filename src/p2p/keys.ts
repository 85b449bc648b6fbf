import { generateKeyPair, privateKeyFromProtobuf, privateKeyFromRaw } from '@libp2p/crypto/keys'
import type { Ed25519PrivateKey, PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { concatBytes } from '../base/bytes.ts'
import { ed25519PublicKey } from '../base/crypto/native-keys.ts'
import { EtalonError } from '../base/errors.ts'

/** Authenticates a replica to its peers when they connect. It signs handshakes only; votes have their own key. */
export type TransportKey = Ed25519PrivateKey

/** Length of a raw Ed25519 seed, in bytes. */
const SEED_BYTES = 32

/** Generates a key from the system's randomness. */
export function generateTransportKey(): Promise<TransportKey> {
  return generateKeyPair('Ed25519')
}

/**
 * Reads a key from a raw seed of 32 bytes or from libp2p's protobuf form.
 *
 * @throws EtalonError `p2p/bad-transport-key` when the bytes are neither, or the key is not Ed25519
 */
export async function decodeTransportKey(bytes: Uint8Array): Promise<TransportKey> {
  let key: PrivateKey
  try {
    // Derive the public key of a seed here. libp2p's own derivation takes 60 ms in a new process, because it runs in
    // JavaScript.
    const isSeed = bytes.length === SEED_BYTES
    key = isSeed ? privateKeyFromRaw(concatBytes(bytes, ed25519PublicKey(bytes))) : privateKeyFromProtobuf(bytes)
  } catch (cause) {
    throw badKey(`expected a 32-byte seed or a libp2p private key, got ${bytes.length} bytes`, cause)
  }
  if (key.type !== 'Ed25519') throw badKey(`expected an Ed25519 key, got ${key.type}`)
  return key
}

/** The peer id of this key, as the view lists it. */
export function peerIdOf(key: TransportKey): string {
  return peerIdFromPrivateKey(key).toString()
}

/** Returns whether a string is the canonical peer id of an Ed25519 key. */
export function isTransportPeerId(text: string): boolean {
  try {
    const peerId = peerIdFromString(text)
    return peerId.type === 'Ed25519' && peerId.toString() === text
  } catch {
    return false
  }
}

function badKey(message: string, cause?: unknown): EtalonError {
  return new EtalonError('p2p/bad-transport-key', `The transport key cannot be read: ${message}.`, { cause })
}
