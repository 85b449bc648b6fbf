import { closeSync, copyFileSync, fsyncSync, linkSync, openSync, symlinkSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, relative, sep } from 'node:path'
import { IS_WINDOWS } from './system.ts'

/**
 * Syncs a file's folder, so that a new name survives a power loss. Syncing the file covers only its contents. Does
 * nothing on Windows, where a folder cannot be synced.
 */
export function syncFolderOf(path: string): void {
  if (IS_WINDOWS) return
  const folder = openSync(dirname(path), 'r')
  try {
    fsyncSync(folder)
  } finally {
    closeSync(folder)
  }
}

/** Like `syncFolderOf`, but the main thread does not wait for the disk. */
export async function syncFolderInBackground(path: string): Promise<void> {
  if (IS_WINDOWS) return
  const folder = await open(dirname(path), 'r')
  try {
    await folder.sync()
  } finally {
    await folder.close()
  }
}

/**
 * Links a file under a second name, even on another disk. Windows gets a hard link or a copy, because a symbolic link
 * would require administrator rights.
 */
export function linkFile(file: string, link: string): void {
  try {
    if (IS_WINDOWS) linkSync(file, link)
    else symlinkSync(file, link)
  } catch (error) {
    if (!IS_WINDOWS) throw error
    copyFileSync(file, link)
  }
}

/** Returns a relative path with `/` separators, as URLs and manifests use on every system. */
export const portablePath = (folder: string, path: string): string => relative(folder, path).replaceAll(sep, '/')
