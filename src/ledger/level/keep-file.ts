import { closeSync, constants, copyFileSync, fsyncSync, linkSync, openSync } from 'node:fs'
import { errorCode } from '../../base/thrown.ts'

/**
 * Gives a file a second name. A hard link reads nothing, so it also keeps what the disk cannot deliver now. Without
 * hard links, the file is copied, which fails unless all of it can be read. Never overwrites a file.
 */
export function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to)
  } catch {
    copyFileSync(from, to, constants.COPYFILE_EXCL)
    const copy = openSync(to, 'r+')
    try {
      fsyncSync(copy)
    } finally {
      closeSync(copy)
    }
  }
}

export const isMissing = (error: unknown): boolean => errorCode(error) === 'ENOENT'
