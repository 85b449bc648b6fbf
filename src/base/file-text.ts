/** Decodes the files that people edit. Windows programs add a byte order mark, and some write UTF-16. */

export type FileEncoding = 'utf-8' | 'utf-16le' | 'utf-16be'

/** Returns the encoding that a byte order mark names; UTF-8 without one. */
export function encodingOf([first, second]: Uint8Array): FileEncoding {
  if (first === 0xff && second === 0xfe) return 'utf-16le'
  return first === 0xfe && second === 0xff ? 'utf-16be' : 'utf-8'
}

/** Returns the text of a file without its byte order mark. */
export const fileText = (bytes: Uint8Array): string => new TextDecoder(encodingOf(bytes)).decode(bytes)

/** Removes the byte order mark that `readFile(path, 'utf8')` keeps. */
export const withoutMark = (text: string): string => text.replace(/^\uFEFF/, '')
