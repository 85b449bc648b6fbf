import { closeSync, fsyncSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { syncFolderOf } from './replace-file.js'

/** The user may write into the folder but not read it, or its file system does not sync folders. */
const CANNOT_SYNC = ['EACCES', 'EPERM', 'EINVAL', 'ENOTSUP']

/** Writes a new file, and syncs it and its folder. After a failure it removes the file, which would block a retry. */
export function createFile(path: string, text: string, mode?: number): void {
  const file = openSync(path, 'wx', mode)
  try {
    writeFileSync(file, text)
    fsyncSync(file)
    syncFolderIfPossible(path)
  } catch (error) {
    rmSync(path, { force: true })
    throw error
  } finally {
    closeSync(file)
  }
}

function syncFolderIfPossible(path: string): void {
  try {
    syncFolderOf(path)
  } catch (error) {
    if (!CANNOT_SYNC.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
  }
}
