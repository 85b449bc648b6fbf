import { ed25519 } from '@noble/curves/ed25519.js'
import { p256 } from '@noble/curves/nist.js'
import { fromHex, toHex } from '../base/bytes.ts'
import { newerText, refuseNewer } from '../base/file-formats.ts'
import { parseFileJson } from '../base/file-json.ts'
import { withoutMark } from '../base/file-text.ts'
import type { KeyType } from '../protocol/types/index.ts'

/** Signs on behalf of one member of an organization. An implementation may delegate to a device or a key store. */
export interface ClientSigner {
  readonly keyType: KeyType
  /** The public key in hexadecimal: 32 bytes (Ed25519) or a 33-byte compressed point (P-256). */
  readonly publicKey: string
  /** Returns a 64-byte signature. For P-256 with SHA-256, that is r || s with high or low s. DER is also accepted. */
  sign(statement: Uint8Array): Uint8Array | Promise<Uint8Array>
}

/**
 * Creates a signer from a 32-byte Ed25519 seed.
 * @example
 * const identity = { organization: 'acme', signer: ed25519Signer(seed) }
 */
export function ed25519Signer(seed: Uint8Array): ClientSigner {
  return {
    keyType: 'ed25519',
    publicKey: toHex(ed25519.getPublicKey(seed)),
    sign: (statement) => ed25519.sign(statement, seed),
  }
}

/**
 * Creates a signer from a 32-byte P-256 secret scalar.
 * @example
 * const identity = { organization: 'acme', signer: p256Signer(secret) }
 */
export function p256Signer(secret: Uint8Array): ClientSigner {
  return {
    keyType: 'p256',
    publicKey: toHex(p256.getPublicKey(secret, true)),
    sign: (statement) => p256.sign(statement, secret, { prehash: true, lowS: true, format: 'compact' }),
  }
}

/** A member key as written by `etalon keys member`. */
export interface MemberKey {
  readonly organization: string
  readonly signer: ClientSigner
}

const softwareSigner = (keyType: KeyType, secret: Uint8Array): ClientSigner =>
  keyType === 'ed25519' ? ed25519Signer(secret) : p256Signer(secret)

/**
 * Parses a member key file. Returns `undefined` if the text is not a member key file.
 * @param signerOf creates the signer, for example one with native cryptography
 * @throws EtalonError `release/newer`
 * @example
 * const identity = readMemberKey(await readFile('alice.key.json', 'utf8'))
 */
export function readMemberKey(text: string, signerOf = softwareSigner): MemberKey | undefined {
  refuseNewer(newerText(text, 'the key file'))
  try {
    const { format, organization, keyType, seed } = parseFileJson(withoutMark(text)) as Record<string, unknown>
    const bytes = typeof seed === 'string' ? fromHex(seed, 32) : undefined
    if (format !== 'etalon-member-key-1' || typeof organization !== 'string' || bytes === undefined) return undefined
    return keyType === 'ed25519' || keyType === 'p256' ? { organization, signer: signerOf(keyType, bytes) } : undefined
  } catch {
    return undefined
  }
}
