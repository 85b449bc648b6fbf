import { fromUtf8, toHex } from '../../../base/bytes.js'
import { encodingOf, type FileEncoding, withoutMark } from '../../../base/file-text.js'

/**
 * Returns the text of a file of records or of a key, which is in UTF-8, in UTF-16 with or without a byte order mark, or
 * in Windows-1252. Returns a binary file in hexadecimal.
 */
export function recordFileText(bytes: Uint8Array): string {
  const encoding = unmarkedEncoding(bytes) ?? encodingOf(bytes)
  const strict = encoding === 'utf-8' ? fromUtf8(bytes) : undefined
  if (strict !== undefined) return strict.includes('\0') ? toHex(bytes) : withoutMark(strict)
  const text = new TextDecoder(encoding === 'utf-8' ? 'windows-1252' : encoding).decode(bytes)
  return BINARY.test(text) ? toHex(bytes) : text
}

/** Control characters that no text has. STX and ETX frame records in PCDF, and ESC colours logs. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is searched
const BINARY = /[\0\x01\x04-\x08\x0e-\x19]/

const SAMPLE_BYTES = 256

/** Recognises UTF-16 without a byte order mark. Records are mostly ASCII, so every second byte is zero. */
function unmarkedEncoding(bytes: Uint8Array): FileEncoding | undefined {
  const sample = bytes.subarray(0, SAMPLE_BYTES)
  const isMostlyZero = (parity: number): boolean =>
    sample.filter((byte, at) => byte === 0 && at % 2 === parity).length * 5 > sample.length * 2
  if (bytes.length % 2 !== 0) return undefined
  if (isMostlyZero(1)) return 'utf-16le'
  return isMostlyZero(0) ? 'utf-16be' : undefined
}

/** Files that may have records within them, by their first bytes in hexadecimal. */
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

/** Names a kind of file that is not opened, with the remedy. @param text result of `recordFileText` */
export const wrapperOf = (text: string): string | undefined => WRAPPERS.find(([begin]) => begin.test(text))?.[1]
