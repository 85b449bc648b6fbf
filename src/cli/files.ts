import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { EtalonError } from '../base/errors.js'
import { fileText } from '../base/file-text.js'
import { newerText, refuseNewer } from '../base/formats.js'
import { parseGenesis } from '../codec/genesis.js'
import type { Genesis } from '../types/index.js'

/**
 * Reads a file named on the command line, in UTF-8 or UTF-16.
 * @throws EtalonError `cli/unreadable`, and `release/newer` if it is a file of etalon in a newer format
 */
export function readTextFile(path: string): string {
  const text = fileText(readBinaryFile(path))
  refuseNewer(newerText(text, path))
  return text
}

/** Reads a file without decoding it. @throws EtalonError `cli/unreadable` */
export function readBinaryFile(path: string): Buffer {
  try {
    return readFileSync(path)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    const why = code === 'ENOENT' ? 'the file does not exist' : code === 'EISDIR' ? 'it is a folder' : `${code}`
    throw new EtalonError('cli/unreadable', `cannot read ${path}: ${why}`, { cause: error })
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
