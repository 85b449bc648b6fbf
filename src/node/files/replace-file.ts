import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

/**
 * Creates or replaces a file atomically, and syncs it.
 * @param mode by default, only the owner can read it
 * @param suffix of the temporary file, which a kill leaves behind
 */
export function replaceFile(path: string, content: string | Uint8Array, mode = 0o600, suffix = '.new'): void {
  rmSync(path + suffix, { force: true })
  writeFileSync(path + suffix, content, { mode, flush: true })
  renameSync(path + suffix, path)
  syncFolderOf(path)
}

/** Makes the name of a new file survive a loss of power. Syncing the file covers only its content. */
export function syncFolderOf(path: string): void {
  const folder = openSync(dirname(path), 'r')
  try {
    fsyncSync(folder)
  } finally {
    closeSync(folder)
  }
}
