import { base32nopad } from '@scure/base'
import { fromBase64, fromHex } from '../../../base/bytes.ts'

/** Decodes binary data that a record or container holds as hexadecimal or base64. White space is ignored. */
export function fromBinaryText(text: string): Uint8Array | undefined {
  const packed = text.replaceAll(/\s/g, '')
  return packed === '' ? undefined : (fromHex(packed.toLowerCase()) ?? fromBase64(packed))
}

/** Decodes base32 (RFC 4648), with or without padding. */
export function fromBase32(text: string): Uint8Array | undefined {
  const padding = text.indexOf('=')
  const digits = padding === -1 ? text : text.slice(0, padding)
  if (!/^=*$/.test(text.slice(digits.length))) return undefined
  try {
    return base32nopad.decode(digits)
  } catch {
    return undefined
  }
}
