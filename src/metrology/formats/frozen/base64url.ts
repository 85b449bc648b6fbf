import { fromBase64 } from '../../../base/bytes.ts'

/**
 * Decodes unpadded base64url (RFC 7515 appendix C). It is strict, so each byte string has exactly one accepted
 * encoding.
 */
export function fromBase64Url(text: string): Uint8Array | undefined {
  if (!/^[A-Za-z0-9_-]*$/.test(text)) return undefined
  const base64 = text.replaceAll('-', '+').replaceAll('_', '/')
  return fromBase64(base64.padEnd(base64.length + ((4 - (base64.length % 4)) % 4), '='))
}
