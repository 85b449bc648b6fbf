import { fromBase64 } from '../../../base/bytes.js'

/** Decodes base64url without padding (RFC 7515 appendix C) strictly: each content has exactly one text. */
export function fromBase64Url(text: string): Uint8Array | undefined {
  if (!/^[A-Za-z0-9_-]*$/.test(text)) return undefined
  const base64 = text.replaceAll('-', '+').replaceAll('_', '/')
  return fromBase64(base64.padEnd(base64.length + ((4 - (base64.length % 4)) % 4), '='))
}
