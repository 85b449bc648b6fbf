import { closeSync, copyFileSync, fsyncSync, linkSync, openSync, symlinkSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { dirname, relative, sep } from 'node:path'
import { IS_WINDOWS } from './system.js'

/** Makes the name of a new file survive a loss of power. Syncing the file covers only its content. Windows cannot do it. */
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

/** Gives a file a second name, also on another disk. On Windows, a symbolic link would need the rights of an administrator. */
export function linkFile(file: string, link: string): void {
  try {
    if (IS_WINDOWS) linkSync(file, link)
    else symlinkSync(file, link)
  } catch (error) {
    if (!IS_WINDOWS) throw error
    copyFileSync(file, link)
  }
}

/** Returns a relative path with `/` between its names, as URLs and manifests have it on every system. */
export const portablePath = (folder: string, path: string): string => relative(folder, path).replaceAll(sep, '/')
