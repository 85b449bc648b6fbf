import { constants } from 'node:buffer'
import { closeSync, existsSync, fstatSync, openSync, readSync, writeFileSync } from 'node:fs'
import { EtalonError } from '../base/errors.js'
import { fileText } from '../base/file-text.js'
import { newerText, refuseNewer } from '../base/formats.js'
import { parseGenesis } from '../codec/genesis.js'
import type { Genesis } from '../types/index.js'

const MIB = 1024 * 1024

/** Limits of the files that commands read whole, by their content. */
export const FILE_BYTES_MAX = {
  /** A signed record, a container of records, a key or a signature. */
  record: 16 * MIB,
  /** The longest string of Node, about 512 MiB. Every export or batch that etalon can write is within it. */
  text: constants.MAX_STRING_LENGTH,
  /** Bytes that are only hashed. */
  binary: 2048 * MIB - 1,
} as const

const CHUNK_BYTES = 64 * 1024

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
 * @throws EtalonError `cli/unreadable`
 */
export function readBinaryFile(path: string, bytesMax: number = FILE_BYTES_MAX.binary): Buffer {
  let descriptor: number | undefined
  try {
    descriptor = openSync(path, 'r')
    return readBounded(descriptor, path, bytesMax)
  } catch (error) {
    if (error instanceof EtalonError) throw error
    const { code = '' } = error as NodeJS.ErrnoException
    throw new EtalonError('cli/unreadable', `cannot read ${path}: ${REASONS[code] ?? code}`, { cause: error })
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'the file does not exist',
  ENOTDIR: 'the file does not exist',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
}

function readBounded(descriptor: number, path: string, bytesMax: number): Buffer {
  const { size } = fstatSync(descriptor)
  if (size > bytesMax) throw tooLarge(path, `it has ${size} bytes, more than`, bytesMax)
  const chunks: Buffer[] = []
  for (let total = 0; total <= bytesMax; ) {
    // The extra byte shows whether a file has grown. If it has not, one chunk holds it and nothing is copied.
    const chunk = Buffer.allocUnsafe(Math.max(size + 1 - total, CHUNK_BYTES))
    const length = fill(descriptor, chunk)
    chunks.push(chunk.subarray(0, length))
    total += length
    if (length < chunk.length && total <= bytesMax)
      return chunks.length === 1 ? chunk.subarray(0, length) : Buffer.concat(chunks)
  }
  throw tooLarge(path, 'it is longer than', bytesMax)
}

/** Reads until the chunk is full or the input ends, and returns the number of bytes read. */
function fill(descriptor: number, chunk: Buffer): number {
  let length = 0
  while (length < chunk.length) {
    const read = readSync(descriptor, chunk, length, Math.min(chunk.length - length, MIB), null)
    if (read === 0) break
    length += read
  }
  return length
}

function tooLarge(path: string, excess: string, bytesMax: number): EtalonError {
  const limit = `${bytesMax} bytes (${Math.round(bytesMax / MIB)} MiB)`
  const remedy = 'Check that this is the right file. If it holds many records, split it.'
  return new EtalonError('cli/unreadable', `cannot read ${path}: ${excess} the limit of ${limit}`, { remedy })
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
