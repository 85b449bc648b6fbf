import { base64nopad } from '@scure/base'
import { fromHex, fromUtf8 } from '../../../base/bytes.ts'
import { packedChunks } from '../../../base/file-text.ts'
import { fromBase32 } from '../frozen/binary-text.ts'
import { captureRecords } from './capture.ts'
import { recordFileText } from './file-text.ts'
import { CONTAINER_LENGTH_MAX, CONTENT_LENGTH_MIN, type Found, guess, likely, peek } from './found.ts'

/**
 * Decodes hexadecimal, base32, base64 or base64url text, and yields the contents. White space may appear anywhere.
 * Padding or an empty line ends a block. If there are several blocks, each is yielded as a separate item, still
 * encoded.
 */
export function* encodedContents(text: string): Found {
  if (/[^\w+/=:\s-]/.test(text)) return
  const [[first, second], items] = peek(itemsOf(text), 2)
  if (second !== undefined) for (const item of items) yield* likely(item)
  else if (first !== undefined && first.length > CONTAINER_LENGTH_MAX) yield* guess(largeText(first))
  else if (first !== undefined) yield* guess(recordFileText(bytesOf(first) ?? new Uint8Array()))
}

/** Yields the encoded items. One that is longer than a container keeps its white space. */
function* itemsOf(text: string): Generator<string> {
  const blockEnd = /(?<==)[^\S\n]*\n|\n\s*\n/g
  for (let start = 0; start < text.length;) {
    const match = blockEnd.exec(text)
    const block = text.slice(start, match?.index)
    start = match === null ? text.length : blockEnd.lastIndex
    if (block.length > CONTAINER_LENGTH_MAX) yield* largeItemsOf(block)
    else if (block.length >= CONTENT_LENGTH_MIN) {
      const packed = withoutSpaces(block)
      if (packed.length >= CONTENT_LENGTH_MIN) yield* unwrapped(packed)
    }
  }
}

const withoutSpaces = (text: string): string => text.replaceAll(/[^\S\n]+/g, '')

/** Length of the beginning by which a block that is longer than a container is judged. */
const SAMPLE_LENGTH = 262_144

function sampleOf(block: string): readonly string[] {
  const head = withoutSpaces(block.trimStart().slice(0, SAMPLE_LENGTH))
  return unwrapped(head.includes('\n') ? head.slice(0, head.lastIndexOf('\n')) : head)
}

function* largeItemsOf(block: string): Generator<string> {
  if (sampleOf(block).length === 1) return yield block
  for (const [line] of block.matchAll(/^[^\n]{64}[^\n]*/gm))
    yield line.length > CONTAINER_LENGTH_MAX ? line : withoutSpaces(line)
}

/** Decodes a large block in chunks. Returns an empty text unless its beginning decodes to text or to a capture. */
function largeText(block: string): string {
  const [sample = ''] = sampleOf(block)
  const bytes = bytesOf(sample) ?? new Uint8Array()
  const head = recordFileText(bytes)
  const isText = head.length <= bytes.length && head.replaceAll(/[ -~\s]+/g, '').length * 10 < head.length
  if (!isText && captureRecords(head) === undefined) return ''
  const isHex = !/[^\da-f]/i.test(hexDigits(sample))
  const decode = isHex ? bytesOf : /[^A-Z2-7=]/.test(sample) ? fromAnyBase64 : fromBase32
  const all = new Uint8Array(block.length)
  let length = 0
  for (const chunk of packedChunks(
    isHex ? block.slice(/^\s*0x/i.exec(block)?.[0].length) : block,
    isHex ? /[\s:-]+/g : /\s+/g,
  )) {
    const decoded = decode(chunk)
    if (decoded === undefined) return ''
    all.set(decoded, length)
    length += decoded.length
  }
  return recordFileText(all.subarray(0, length))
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

const hexDigits = (text: string): string => text.replace(/^0x/i, '').replaceAll(/[:-]/g, '')

function bytesOf(text: string): Uint8Array | undefined {
  const digits = hexDigits(text)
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
