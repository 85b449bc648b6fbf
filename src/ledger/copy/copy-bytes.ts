import { closeSync, fsyncSync, openSync, readSync, writeFileSync } from 'node:fs'
import { OWNER_ONLY } from '../../platform/private-files.ts'

const COPY_CHUNK_BYTES = 1024 * 1024

/**
 * Copies the first `bytes` bytes of an open file to a new, owner-only file, and syncs it. Returns the number of bytes
 * copied, which is lower if the source is shorter.
 */
export function copyBytes(from: number, bytes: number, path: string): number {
  const to = openSync(path, 'wx', OWNER_ONLY)
  try {
    const chunk = Buffer.allocUnsafe(Math.min(bytes, COPY_CHUNK_BYTES))
    let copied = 0
    while (copied < bytes) {
      const read = readSync(from, chunk, 0, Math.min(chunk.length, bytes - copied), copied)
      if (read === 0) break
      writeFileSync(to, chunk.subarray(0, read))
      copied += read
    }
    fsyncSync(to)
    return copied
  } finally {
    closeSync(to)
  }
}
