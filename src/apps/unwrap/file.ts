import { closeSync, openSync, readSync, statSync } from 'node:fs'
import { wrapperFormatOf } from './unwrap.ts'

/** Returns whether a file starts like a wrapper (a ZIP archive, workbook or PDF), which has a higher size limit. */
export function isWrapperFile(path: string): boolean {
  const head = headOf(path, 64)
  return head !== undefined && wrapperFormatOf(head) !== undefined
}

/**
 * Returns the first bytes of a regular file. Returns `undefined` if the file is unreadable or is not a regular file. In
 * particular, it does not read from a pipe, because that would consume the bytes.
 */
export function headOf(path: string, length: number): Uint8Array | undefined {
  let descriptor: number | undefined
  try {
    if (!statSync(path).isFile()) return undefined
    descriptor = openSync(path, 'r')
    const head = new Uint8Array(length)
    return head.subarray(0, readSync(descriptor, head, 0, length, 0))
  } catch {
    // The caller gets the actual error when it tries to read the whole file.
    return undefined
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}
