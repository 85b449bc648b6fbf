import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { EtalonError } from '../base/errors.ts'
import { errorCode, errorMessage } from '../base/thrown.ts'
import { MIB } from '../base/units.ts'

/** Reads user-supplied files with a size limit. Callers wrap failures in their own error code. */

const CHUNK_BYTES = 64 * 1024

/**
 * Maximum size of a config, genesis, key, token or passphrase file.
 * @limit bytes. Beyond the limit: `config/unreadable` or `keys/unreadable`
 */
export const SETUP_FILE_BYTES_MAX = 16 * MIB

export class TooLarge extends Error {
  constructor(excess: string, bytesMax: number) {
    super(`${excess} the limit of ${bytesMax} bytes (${Math.round(bytesMax / MIB)} MiB)`)
  }
}

/**
 * Reads a whole file of at most `bytesMax` bytes. A regular file's size is checked first. Pipes and devices have no
 * size, so they are read until they end or exceed the limit.
 * @param file a path, or a file descriptor, which is left open
 * @throws TooLarge, or a system error
 */
export function readBounded(file: string | number, bytesMax: number): Buffer {
  if (typeof file === 'number') return readOpen(file, bytesMax)
  const descriptor = openSync(file, 'r')
  try {
    return readOpen(descriptor, bytesMax)
  } finally {
    closeSync(descriptor)
  }
}

/** Describes a read error in plain words. */
export function reasonOf(error: unknown): string {
  const code = errorCode(error)
  return code === undefined ? errorMessage(error) : (REASONS[code] ?? code)
}

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: 'the file does not exist',
  ENOTDIR: 'the file does not exist',
  EISDIR: 'it is a folder',
  EACCES: 'permission denied',
}

function readOpen(descriptor: number, bytesMax: number): Buffer {
  const { size } = fstatSync(descriptor)
  if (size > bytesMax) throw new TooLarge(`it has ${size} bytes, more than`, bytesMax)
  const chunks: Buffer[] = []
  for (let total = 0; total <= bytesMax;) {
    // Read one byte more than the expected size, to detect a file that has grown. Normally the file then fits in one
    // chunk, and nothing is copied.
    const chunk = Buffer.allocUnsafe(Math.max(size + 1 - total, CHUNK_BYTES))
    const length = fill(descriptor, chunk)
    chunks.push(chunk.subarray(0, length))
    total += length
    if (length < chunk.length && total <= bytesMax)
      return chunks.length === 1 ? chunk.subarray(0, length) : Buffer.concat(chunks)
  }
  throw new TooLarge('it is longer than', bytesMax)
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

/** Returns the error for a file that cannot be opened or read, or is too large. */
export function unreadable(path: string, cause: unknown): EtalonError {
  const remedy = 'Check that this is the right file. If it holds many records, split it.'
  const options = cause instanceof TooLarge ? { remedy } : { cause }
  return new EtalonError('cli/unreadable', `cannot read ${path}: ${reasonOf(cause)}`, options)
}
