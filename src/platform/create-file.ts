import { rmSync } from 'node:fs'
import { errorCode } from '../base/thrown.ts'
import { syncFolderOf } from './files.ts'
import { OWNER_ONLY, writeNewSynced } from './private-files.ts'

/**
 * Errors to ignore when syncing a folder: the folder is writable but not readable, or the file system does not support
 * it.
 */
const CANNOT_SYNC = ['EACCES', 'EPERM', 'EINVAL', 'ENOTSUP']

/**
 * Writes a new file, and syncs it and its folder. After a failure it removes the file, because a leftover file would
 * block a retry.
 * @param mode by default, only the owner can read the file
 */
export function createFile(path: string, content: string | Uint8Array, mode = OWNER_ONLY): void {
  writeNewSynced(path, content, mode)
  try {
    syncFolderIfPossible(path)
  } catch (error) {
    rmSync(path, { force: true })
    throw error
  }
}

/** Like `syncFolderOf`, for a folder that the user chose, which may not allow it. */
export function syncFolderIfPossible(path: string): void {
  try {
    syncFolderOf(path)
  } catch (error) {
    if (!CANNOT_SYNC.includes(errorCode(error) ?? '')) throw error
  }
}
