import { closeSync, existsSync, fstatSync, fsyncSync, openSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { syncFolderOf } from '../../platform/files.ts'
import { writeNewSynced } from '../../platform/private-files.ts'
import { namesIn } from '../tables/kept-files.ts'
import { LOG } from './checkpoint.ts'
import { isMissing } from './keep-file.ts'
import { type LevelManifest, readManifest } from './level-manifest.ts'
import { encodeLog, readLog } from './log-records.ts'

/**
 * The mark of a clean stop, which says how long the manifest and the logs were when the database closed (ADR 24). No
 * write within those lengths can be torn.
 *
 * Invariant: a mark counts only for the manifest that it names. LevelDB starts a new manifest whenever it opens a
 * database, so a mark is void once any release has opened it, even one that leaves the file in place.
 */

export const CLEAN_STOP_FILE = 'CLOSED'

/** Lengths in bytes, by file name. */
export type StoppedLengths = ReadonlyMap<string, number>

/** Marks a database that has just closed, and whose writes all succeeded. @throws Error if the disk fails or is full */
export function markCleanStop(folder: string): void {
  const manifest = readManifest(folder)
  const logs = namesIn(folder).filter((name) => LOG.test(name))
  const lengths = Object.fromEntries([manifest.name, ...logs].map((name) => [name, syncedLength(join(folder, name))]))
  // A compaction that failed may have left a part of a record, without any write of ours failing.
  lengths[manifest.name] = manifest.intactLength
  const path = join(folder, CLEAN_STOP_FILE)
  // As a log record it has a checksum, so a torn or damaged mark is no mark.
  writeNewSynced(path, encodeLog([Buffer.from(JSON.stringify(lengths))]))
  syncFolderOf(path)
}

/** The mark must not reach the disk before the bytes that it vouches for, even if writes were not synced. */
function syncedLength(path: string): number {
  const file = openSync(path, 'r+')
  try {
    fsyncSync(file)
    return fstatSync(file).size
  } finally {
    closeSync(file)
  }
}

/** Returns the content of the mark's file, or `undefined` if there is none. */
export function readCleanStop(folder: string): Buffer | undefined {
  try {
    return readFileSync(join(folder, CLEAN_STOP_FILE))
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  }
}

/** Returns the lengths at the last stop. There are none if it was unclean, or if the database has been opened since. */
export function stoppedLengths(folder: string, manifest: LevelManifest): StoppedLengths {
  const [record] = readLog(readCleanStop(folder) ?? Buffer.of()).before
  const lengths = new Map(Object.entries<number>(JSON.parse(record?.toString() ?? '{}')))
  return lengths.has(manifest.name) ? lengths : new Map()
}

export function removeCleanStop(folder: string): void {
  const path = join(folder, CLEAN_STOP_FILE)
  // A running replica opens temporary databases, which have no mark, and must not wait for a sync.
  if (!existsSync(path)) return
  rmSync(path)
  syncFolderOf(path)
}
