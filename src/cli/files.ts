import { constants } from 'node:buffer'
import { existsSync, writeFileSync } from 'node:fs'
import { EtalonError } from '../base/errors.js'
import { fileText } from '../base/file-text.js'
import { newerText, refuseNewer } from '../base/formats.js'
import { parseGenesis } from '../codec/genesis.js'
import { readBounded, TooLarge, unreadable } from '../node/bounded-file.js'
import type { Genesis } from '../types/index.js'

const MIB = 1024 * 1024

/** Limits of the files that commands read whole, by their content. */
export const FILE_BYTES_MAX = {
  /**
   * File with a record, container, key, signature, trust anchors, revocation list or schema.
   * @limit bytes: `cli/unreadable`
   */
  record: 16 * MIB,
  /** The longest string of Node, about 512 MiB. Every export or batch that etalon can write is within it. */
  text: constants.MAX_STRING_LENGTH,
  /**
   * File that is only hashed. A text file, such as an export, may have about 512 MiB.
   * @limit bytes: `cli/unreadable`
   */
  binary: 2048 * MIB - 1,
} as const

/**
 * Reads a file named on the command line, in UTF-8 or UTF-16.
 * @throws EtalonError `cli/unreadable`, and `release/newer` if it is a file of etalon in a newer format
 */
export function readTextFile(path: string, bytesMax: number = FILE_BYTES_MAX.text): string {
  const text = fileText(readBinaryFile(path, bytesMax))
  refuseNewer(newerText(text, path))
  return text
}

/**
 * Reads a file without decoding it. A file above the limit is refused by its size. A pipe or a device has no size, so
 * it is read until it passes the limit.
 * @param refusal error for a file above the limit, if its kind has one
 * @throws EtalonError `cli/unreadable`
 */
export function readBinaryFile(
  path: string,
  bytesMax: number = FILE_BYTES_MAX.binary,
  refusal?: (path: string) => EtalonError,
): Buffer {
  try {
    return readBounded(path, bytesMax)
  } catch (error) {
    throw error instanceof TooLarge && refusal !== undefined ? refusal(path) : unreadable(path, error)
  }
}

/** Reads standard input, in UTF-8 or UTF-16. @throws EtalonError `cli/unreadable` */
export function readStandardInput(bytesMax: number): string {
  try {
    return fileText(readBounded(0, bytesMax))
  } catch (error) {
    throw unreadable('standard input', error)
  }
}

/** @throws EtalonError `cli/unreadable`, `genesis/invalid` */
export function readGenesisFile(path: string): Genesis {
  return parseGenesis(readTextFile(path))
}

/** Writes a new file. @throws EtalonError `cli/exists` */
export function writeNewFile(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: 'wx' })
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') throw exists(path)
    throw error
  }
}

/** Checks that no output file exists, before the command changes anything. @throws EtalonError `cli/exists` */
export function refuseExisting(...paths: readonly (string | undefined)[]): void {
  const path = paths.find((candidate) => candidate !== undefined && existsSync(candidate))
  if (path !== undefined) throw exists(path)
}

function exists(path: string): EtalonError {
  return new EtalonError('cli/exists', `${path} exists`)
}
