import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolderOf } from '../../platform/files.ts'
import { writeNewSynced } from '../../platform/private-files.ts'

/**
 * Holds what was left of a database's newest torn write. After a crash, damage to the last write looks the same, and
 * these bytes are then all that remains of it. Nothing depends on the file.
 */
export const TORN_FILE = 'TORN'

/** Replaces the kept bytes. @returns the file's path, or `undefined` if the disk does not take them */
export function keepTornBytes(folder: string, bytes: Uint8Array): string | undefined {
  const path = join(folder, TORN_FILE)
  try {
    rmSync(path, { force: true })
    writeNewSynced(path, bytes)
    return path
  } catch {
    // They must not keep a store from starting. The caller logs whether they were kept.
    return undefined
  }
}

/** Deletes the kept bytes, which may contain records that have been erased since. */
export function eraseTornBytes(folder: string): void {
  const path = join(folder, TORN_FILE)
  if (!existsSync(path)) return
  rmSync(path)
  syncFolderOf(path)
}
