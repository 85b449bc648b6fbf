import { base64nopad } from '@scure/base'
import { fromHex, fromUtf8 } from '../../../base/bytes.js'
import { fromBase32 } from '../frozen/binary-text.js'
import { recordFileText } from './file-text.js'
import { CONTENT_LENGTH_MIN, type Found, guess, likely } from './found.js'

/**
 * Decodes hexadecimal, base32, base64 or base64url text, and yields the contents. White space may appear anywhere.
 * Padding or an empty line ends a block. If there are several blocks, each is yielded as a separate item, still
 * encoded.
 */
export function* encodedContents(text: string): Found {
  if (/[^\w+/=:\s-]/.test(text)) return
  const blocks = text
    .replaceAll(/[^\S\n]+/g, '')
    .split(/(?<==)\n|\n\n/)
    .filter((block) => block.length >= CONTENT_LENGTH_MIN)
    .flatMap(unwrapped)
  const [first] = blocks
  if (blocks.length > 1) for (const block of blocks) yield* likely(block)
  else if (first !== undefined) yield* guess(recordFileText(bytesOf(first) ?? new Uint8Array()))
}

/** Joins a block's wrapped lines, unless they are separate items such as a title, a key and a record. */
function unwrapped(block: string): readonly string[] {
  const lines = block.trim().split('\n')
  const [joined, width = 0] = [lines.join(''), lines[0]?.length]
  const isWrapped = width <= WRAP_WIDTH && lines.slice(0, -1).every(({ length }) => length === width)
  if (lines.length === 1 || (isWrapped && (lines.at(-1)?.length ?? 0) <= width)) return [joined]
  const bytes = bytesOf(joined)
  return bytes !== undefined && fromUtf8(bytes) !== undefined ? [joined] : lines
}

/** Maximum line width at which text is still considered wrapped. */
const WRAP_WIDTH = 160

function bytesOf(text: string): Uint8Array | undefined {
  const digits = text.replace(/^0x/i, '').replaceAll(/[:-]/g, '')
  if (!/[^\da-f]/i.test(digits)) return fromHex(digits.slice(0, digits.length - (digits.length % 2)).toLowerCase())
  return (/[^A-Z2-7=]/.test(text) ? undefined : fromBase32(text)) ?? fromAnyBase64(text)
}

/** Decodes base64 or base64url. Accepts truncated input, so that the record inside can be reported as damaged. */
function fromAnyBase64(text: string): Uint8Array | undefined {
  const digits = text
    .replace(/={1,2}$/, '')
    .replaceAll('-', '+')
    .replaceAll('_', '/')
  for (const length of [digits.length, digits.length - (digits.length % 4)]) {
    try {
      return base64nopad.decode(digits.slice(0, length))
    } catch {
      // The last group of four characters may be incomplete, so try again without it.
    }
  }
  return undefined
}
