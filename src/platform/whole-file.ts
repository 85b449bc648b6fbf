import { constants } from 'node:buffer'
import { createHash } from 'node:crypto'
import type { EtalonError } from '../base/errors.ts'
import { newerText, refuseNewer } from '../base/file-formats.ts'
import { fileText } from '../base/file-text.ts'
import { MIB } from '../base/units.ts'
import { readBounded, TooLarge, unreadable } from './bounded-file.ts'

/** Size limits for files that commands read into memory, by kind of content. */
export const FILE_BYTES_MAX = {
  /**
   * Maximum size of a file with a record, container, key, signature, trusted root certificates, revocation list or
   * schema.
   * @limit bytes. Beyond the limit: `cli/unreadable`
   */
  record: 16 * MIB,
  /** Node's maximum string length, about 512 MiB, because a text file is decoded into a single string. */
  text: constants.MAX_STRING_LENGTH,
  /**
   * Maximum size of a file that is only hashed. The limit for a text file, such as an export, is about 512 MiB.
   * @limit bytes. Beyond the limit: `cli/unreadable`
   */
  binary: 2048 * MIB - 1,
} as const

/**
 * Reads a file named on the command line, in UTF-8 or UTF-16.
 * @throws EtalonError `cli/unreadable`, or `release/newer` if it is an etalon file whose format is too new for this
 * release
 */
export function readTextFile(path: string, bytesMax: number = FILE_BYTES_MAX.text): string {
  const text = fileText(readBinaryFile(path, bytesMax))
  refuseNewer(newerText(text, path))
  return text
}

/**
 * Reads a file or stream as bytes, up to a size limit.
 * @param path a path, or 0 for standard input
 * @param refusal creates a more specific error for a file that is too large
 * @throws EtalonError `cli/unreadable`
 */
export function readBinaryFile(
  path: string | 0,
  bytesMax: number = FILE_BYTES_MAX.binary,
  refusal?: (path: string) => EtalonError,
): Buffer {
  try {
    return readBounded(path, bytesMax)
  } catch (error) {
    const name = path === 0 ? 'standard input' : path
    throw error instanceof TooLarge && refusal !== undefined ? refusal(name) : unreadable(name, error)
  }
}

/** Returns the SHA-256 of a file in hexadecimal. */
export const hashOfFile = (path: string): string => createHash('sha256').update(readBinaryFile(path)).digest('hex')
