import { concatBytes, fromHex, toHex, utf8 } from '../../base/bytes.ts'
import type { KeyType, TimeMs } from '../types/index.ts'

/** A member's signature on a request to read restricted data. */
export interface SignedRead {
  readonly keyType: KeyType
  /** The member's public key in hexadecimal, as the identity contract stores it. */
  readonly publicKey: string
  /** When the signature expires, in network time. */
  readonly validUntilMs: TimeMs
  readonly signature: Uint8Array
}

const TAG = utf8('etalon/read/1\0')
const HEADER =
  /^Etalon +key=(?<publicKey>[0-9a-f]{64,66}), *type=(?<keyType>ed25519|p256), *until=(?<until>[1-9][0-9]{0,14}), *signature=(?<signature>[0-9a-f]{128})$/i

/** A wildcard path. Signing it authorizes reading the receipts of every block, rather than of just one. */
export const ALL_BLOCKS = '/v1/blocks/*/receipts'

/** The bytes that a member signs to read a path of the API: tag, network id (32), time and path. */
export const readStatement = (networkId: Uint8Array, path: string, validUntilMs: TimeMs): Uint8Array =>
  concatBytes(TAG, networkId, utf8(`${validUntilMs} ${path}`))

/** Returns the value of the `authorization` header. */
export const formatSignedRead = ({ keyType, publicKey, validUntilMs, signature }: SignedRead): string =>
  `Etalon key=${publicKey}, type=${keyType}, until=${validUntilMs}, signature=${toHex(signature)}`

/** Parses an `authorization` header. Returns `undefined` if it has another scheme or form. */
export function parseSignedRead(header: string): SignedRead | undefined {
  const { publicKey = '', keyType, until, signature = '' } = HEADER.exec(header)?.groups ?? {}
  const bytes = fromHex(signature.toLowerCase(), 64)
  if (bytes === undefined) return undefined
  return {
    keyType: keyType?.toLowerCase() as KeyType,
    publicKey: publicKey.toLowerCase(),
    validUntilMs: Number(until),
    signature: bytes,
  }
}
