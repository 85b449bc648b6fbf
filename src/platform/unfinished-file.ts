import { randomBytes } from 'node:crypto'
import { readdirSync, renameSync, rmSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { syncFolderIfPossible } from './create-file.ts'
import { refuseExisting } from './new-file.ts'

const SUFFIX = /\.unfinished-[0-9a-f]{12}$/

/** A new file that takes long to write. It has another name until it is finished, so a kill never blocks a retry. */
export interface UnfinishedFile {
  /** The file to create and write. */
  readonly path: string
  /** Gives the closed file its real name. @throws EtalonError `cli/exists` */
  finish(): void
  /** Deletes the file, unless it is finished. */
  discard(): void
}

/** Begins a new file, and deletes what earlier attempts at it have left. One that is still running then fails. */
export function unfinishedFile(target: string): UnfinishedFile {
  for (const name of siblingsOf(target))
    if (SUFFIX.test(name) && name.replace(SUFFIX, '') === basename(target)) rmSync(join(dirname(target), name))
  const path = `${target}.unfinished-${randomBytes(6).toString('hex')}`
  return {
    path,
    finish() {
      refuseExisting(target)
      renameSync(path, target)
      syncFolderIfPossible(target)
    },
    discard: () => rmSync(path, { force: true }),
  }
}

/** Lists a file's folder. It may be writable without being readable, and creating the file reports other errors. */
function siblingsOf(path: string): readonly string[] {
  try {
    return readdirSync(dirname(path))
  } catch {
    return []
  }
}
