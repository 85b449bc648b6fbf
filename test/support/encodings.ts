import { multikeyOf, type PublicKey } from '../../src/metrology/formats/frozen/public-key.ts'

/** Writes forms that the product only reads. */

export const toBase64Url = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64url')

/** Returns the did:key of a key, or `undefined` for curves without a multicodec number. */
export function didKeyOf(key: Pick<PublicKey, 'curve' | 'compressed'>): string | undefined {
  const multikey = multikeyOf(key)
  return multikey === undefined ? undefined : `did:key:${multikey}`
}
