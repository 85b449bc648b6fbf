import { renameSync, rmSync } from 'node:fs'
import { syncFolderOf } from './files.ts'
import { OWNER_ONLY, writeNewSynced } from './private-files.ts'

/**
 * Creates or replaces a file atomically, and syncs it.
 * @param mode by default, only the owner can read the file
 * @param suffix the temporary file's suffix. That file is left behind if the process is killed
 */
export function replaceFile(path: string, content: string | Uint8Array, mode = OWNER_ONLY, suffix = '.new'): void {
  rmSync(path + suffix, { force: true })
  writeNewSynced(path + suffix, content, mode)
  renameSync(path + suffix, path)
  syncFolderOf(path)
}
