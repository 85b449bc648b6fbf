import { fromBase64, fromUtf8, toHex } from '../../../base/bytes.ts'
import { fromBase32 } from '../frozen/binary-text.ts'
import { isProblem, type Problem } from '../frozen/problem.ts'
import { type KeyCurve, type PublicKey, parsePublicKey } from '../frozen/public-key.ts'

/**
 * Maximum length of a public key's text, including separators and any text around the key.
 * @limit characters. Beyond the limit: The key is not read.
 */
export const KEY_TEXT_LENGTH_MAX = 16_384

/**
 * Parses a public key as people copy it from a label, a portal or a message. Besides the forms that `parsePublicKey`
 * accepts, it handles hexadecimal with separators or `0x`, a key in quotes or after a label, PEM inside other text,
 * Alfen's base32, and a key text that was encoded again in base64. Never throws.
 * @param curve required for a bare point. If the key also names its curve, the two must match
 */
export function parseKeyText(text: string, curve?: KeyCurve): PublicKey | Problem {
  const exact = parsePublicKey(text, curve)
  if (!isProblem(exact) || text.length > KEY_TEXT_LENGTH_MAX) return exact
  if (text.includes('PRIVATE KEY-----')) return { problem: 'it is a private key; pass its public key' }
  const blocks = text.replaceAll(/\\[rn]/g, '\n').match(PEM) ?? []
  if (blocks.length > 1) return { problem: `it has ${blocks.length} keys; keep only that of the meter` }
  const plain = plainKey(blocks[0] ?? text)
  const key = parsePublicKey(plain, curve)
  const point = isProblem(key) ? alfenPoint(plain) : undefined
  if (point !== undefined) return parsePublicKey(toHex(point), curve ?? 'secp192r1')
  const inner = isProblem(key) ? innerText(plain) : undefined
  return inner === undefined ? key : parsePublicKey(plainKey(inner), curve)
}

const PEM = /-----BEGIN PUBLIC KEY-----[^-]*-----END PUBLIC KEY-----/g
const LABEL = /^(?:[a-z]+[ _-]){0,2}(?:public|pub)?(?:key|schlüssel)\s*[:=]|^pub:|^öffentlicher schlüssel\s*:/i
const QUOTED = /^(["'])(.*)\1$/s

function plainKey(text: string): string {
  const bare = text.trim().replace(LABEL, '').trim().replace(QUOTED, '$2')
  const digits = bare.replaceAll(/\b0x|[\s:,-]/gi, '')
  return /^[\da-f]+$/i.test(digits) ? digits : bare.replaceAll(/[^\S\n]/g, ' ')
}

/** Decodes a key as Alfen prints it: a compressed secp192r1 point in base32, in groups of four characters. */
function alfenPoint(text: string): Uint8Array | undefined {
  const letters = text.replaceAll(/\s/g, '').toUpperCase()
  return /^A[I-P][A-Z2-7]{38}$/.test(letters) ? fromBase32(letters) : undefined
}

/** Decodes base64. Returns `undefined` unless the result is printable text. */
function innerText(encoded: string): string | undefined {
  const bytes = fromBase64(encoded.replaceAll(/\s/g, ''))
  const text = bytes && fromUtf8(bytes)
  return text !== undefined && /^[ -~\s]+$/.test(text) ? text : undefined
}
