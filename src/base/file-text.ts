/** Decodes the files that people edit. Windows programs add a byte order mark, and some write UTF-16. */

type FileEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** Returns the encoding that a byte order mark names; UTF-8 without one. */
export function encodingOf([first, second]: Uint8Array): FileEncoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8'
}

/**
 * Chooses the encoding of a table or a record, which may have no byte order mark: UTF-16 if its zero bytes show that,
 * else UTF-8 if it is well-formed, else Windows-1252. Stored reports and anchored records depend on the result.
 * @param start the first four bytes of the file or more. With `mayBeBinary`, the whole file.
 * @param isUtf8 whether the whole file is well-formed UTF-8
 * @param mayBeBinary demands more zero bytes, because a binary record can begin like UTF-16
 */
export function guessEncoding(start: Uint8Array, isUtf8: boolean, mayBeBinary = false): FileEncoding | 'windows-1252' {
  const hasZeros = mayBeBinary ? isMostlyZero : beginsWithZeros
  const encoding = hasZeros(start, 1) ? 'utf-16le' : hasZeros(start, 0) ? 'utf-16be' : encodingOf(start)
  return encoding === 'utf-8' && !isUtf8 ? 'windows-1252' : encoding
}

const beginsWithZeros = (bytes: Uint8Array, parity: number): boolean => bytes[parity] === 0 && bytes[parity + 2] === 0

function isMostlyZero(bytes: Uint8Array, parity: number): boolean {
  if (bytes.length % 2 !== 0) return false
  // Leave out trailing zeros, apart from the one that may belong to the last character, since padding is no sign of UTF-16.
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1
  const sample = bytes.subarray(0, Math.min(end + (end % 2), 256))
  return sample.filter((byte, at) => byte === 0 && at % 2 === parity).length * 5 > sample.length * 2
}

/** Returns the text of a file without its byte order mark. */
export const fileText = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes)

/** Removes the byte order mark that `readFile(path, 'utf8')` keeps. */
export const withoutMark = (text: string): string => text.replace(/^\uFEFF/, '')

/** Yields the lines of a text, with any kind of line break. A list of them could take many times the text's size. */
export function* textLines(text: string): Generator<string> {
  const lineBreak = /\r\n?|\n/g
  let start = 0
  for (let match = lineBreak.exec(text); match !== null; match = lineBreak.exec(text)) {
    yield text.slice(start, match.index)
    start = lineBreak.lastIndex
  }
  yield text.slice(start)
}

const CHUNK_LENGTH = 262_144

/**
 * Yields a text in chunks, without the characters that `unwanted` matches. Each chunk but the last has a multiple of
 * eight characters, so that it can be decoded from hexadecimal, base32 or base64 by itself.
 */
export function* packedChunks(text: string, unwanted: RegExp): Generator<string> {
  let rest = ''
  for (let at = 0; at < text.length; at += CHUNK_LENGTH) {
    const packed = rest + text.slice(at, at + CHUNK_LENGTH).replaceAll(unwanted, '')
    const length = packed.length - (packed.length % 8)
    yield packed.slice(0, length)
    rest = packed.slice(length)
  }
  yield rest
}
