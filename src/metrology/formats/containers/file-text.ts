import { fromUtf8, toHex } from '../../../base/bytes.ts'
import { guessEncoding, withoutMark } from '../../../base/file-text.ts'

/**
 * Decodes a record file or key file from UTF-8, UTF-16 (with or without a byte order mark) or Windows-1252. A binary
 * file is returned as hexadecimal. NUL characters after a text are dropped, because C firmware often sends a string's
 * terminator, or its whole buffer.
 */
export const recordFileText = (bytes: Uint8Array): string => textUnlessBinary(bytes) ?? toHex(bytes)

/** Like `recordFileText`, but returns `undefined` for a binary file. */
export function textUnlessBinary(bytes: Uint8Array): string | undefined {
  const utf8 = fromUtf8(bytes)
  const encoding = guessEncoding(bytes, utf8 !== undefined, true)
  const strict = encoding === 'utf-8' ? utf8 : undefined
  if (strict !== undefined && !strict.includes('\0')) return withoutMark(strict)
  const isSingleByte = encoding === 'windows-1252'
  const padded = strict ?? new TextDecoder(encoding).decode(bytes)
  const text = withoutTrailingNuls(padded)
  if (BINARY.test(text)) return undefined
  if (text.length === padded.length) return text
  // Almost any bytes decode as Windows-1252, so a short binary key that ends in zero could pass for text.
  return text === '' || (isSingleByte && !isMostlyAscii(bytes, text.length)) ? undefined : withoutMark(text)
}

function withoutTrailingNuls(text: string): string {
  let end = text.length
  while (text[end - 1] === '\0') end -= 1
  return text.slice(0, end)
}

/** Returns whether at least nine in ten of the first `length` bytes are ASCII. */
function isMostlyAscii(bytes: Uint8Array, length: number): boolean {
  return bytes.reduce((others, byte) => others + (byte >> 7), 0) * 10 <= length
}

/**
 * Control characters that indicate binary data. This excludes STX and ETX, which frame PCDF records, and ESC, which
 * colours logs.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: matching them is the purpose
const BINARY = /[\0\x01\x04-\x08\x0e-\x19]/

/** File types that may have records inside them, identified by their magic bytes in hexadecimal. */
const WRAPPERS: readonly (readonly [RegExp, string])[] = [
  [/^504b0304/, 'a ZIP archive or an office document; unpack it, or save it as text'],
  [/^d0cf11e0a1b11ae1/, 'an old or encrypted office document; save it as text'],
  [/^377abcaf271c|^526172211a07/, 'a 7z or RAR archive; unpack it'],
  [/^1f8b08/, 'compressed with gzip; unpack it'],
  [/^425a683\d314159/, 'compressed with bzip2; unpack it'],
  [/^[\da-f]{514}7573746172/, 'a tar archive; unpack it'],
  [/^255044462d|^%PDF-/, 'a PDF document; save the file that is attached to it'],
  [/^89504e47|^ffd8ff/, 'an image; if it shows a QR code, scan it and save its text'],
  [/^fffe0000|^0000feff/, 'in UTF-32; save it as UTF-8'],
]

/**
 * Describes a file type that cannot be searched directly, with a remedy. Returns `undefined` for other files.
 * @param text the result of `recordFileText`
 */
export const wrapperOf = (text: string): string | undefined => WRAPPERS.find(([begin]) => begin.test(text))?.[1]
