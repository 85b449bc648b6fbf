import { accessSync, constants, copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { linkFile } from '../../platform/files.js'
import { CHECKPOINTS_FOLDER, tableLink } from '../level/checkpoint.js'
import { refuseLocked, unavailable } from '../level/open-level.js'
import { type Databases, type FolderOptions, reading, storageOf } from '../level/storage.js'
import { isKeptName, KEPT_FOLDERS } from '../tables/kept-files.js'
import { CONTENTS_FOLDER } from '../tables/table-list.js'

/**
 * Files that are not copied: LevelDB's info logs, which it recreates on every open, and temporary files that a running
 * replica may rename at any time.
 */
const SKIPPED_FILES = /^LOG(\.old)?$|\.new$/

export interface LinkedCopy {
  readonly path: string
  remove(): void
}

/**
 * Creates a temporary copy of a ledger that LevelDB can open without modifying the original. Opening a database
 * rewrites its folder, and deletes a log even if it was only partly readable.
 *
 * Table files are large, so they are linked rather than copied. The lock file is linked too if it is writable, so that
 * the copy cannot be opened while a replica is running.
 * @throws EtalonError `ledger/unavailable`
 */
export function linkedCopy(ledger: string, parent = tmpdir()): LinkedCopy {
  const path = mkdtempSync(join(parent, 'etalon-verify-'))
  const remove = () => rmSync(path, { recursive: true, force: true })
  try {
    linkFolder(ledger, path)
    return { path, remove }
  } catch (cause) {
    remove()
    throw unavailable(ledger, cause)
  }
}

/** Opens the databases of a linked copy. Closing them removes the copy. @throws EtalonError as `Storage.open` */
export async function openCopy(
  ledger: string,
  options: Pick<FolderOptions, 'checksAll' | 'isUntrusted'> = {},
): Promise<Databases> {
  const { path, remove } = linkedCopy(ledger)
  try {
    const databases = await reading(() => storageOf({ path, copyOf: ledger, ...options }).open())
    return { ...databases, close: () => databases.close().finally(remove) }
  } catch (error) {
    remove()
    throw error
  }
}

/**
 * Returns whether another process has a ledger open. Returns false if the lock file is not writable, because the lock
 * cannot be tested then. The check changes nothing in the ledger's folder.
 */
export async function isLedgerOpen(ledger: string): Promise<boolean> {
  const path = mkdtempSync(join(tmpdir(), 'etalon-lock-'))
  try {
    linkLock(resolve(ledger, 'LOCK'), join(path, 'LOCK'))
    return await refuseLocked(path, ledger).then(
      () => false,
      () => true,
    )
  } finally {
    rmSync(path, { recursive: true, force: true })
  }
}

/**
 * Links the lock file, unless it is read-only, as in an archive. LevelDB needs a writable lock file, and creates a new
 * one in the copy if there is no link.
 */
function linkLock(file: string, link: string): void {
  try {
    accessSync(file, constants.W_OK)
  } catch {
    return
  }
  linkFile(file, link)
}

function linkFolder(from: string, to: string): void {
  mkdirSync(to, { recursive: true })
  for (const name of readdirSync(from)) {
    const file = resolve(from, name)
    const table = tableLink(name)
    if (table !== undefined) linkFile(file, join(to, table))
    else if (name === 'LOCK') linkLock(file, join(to, name))
    else if (name === CONTENTS_FOLDER) linkFolder(file, join(to, name))
    else if (KEPT_FOLDERS.includes(name)) linkKept(file, join(to, name))
    else if (name !== CHECKPOINTS_FOLDER && !SKIPPED_FILES.test(name)) copyFileSync(file, join(to, name))
  }
}

/** Links the files that repairs have kept, so that the copy recovers the same blocks as a start would. */
function linkKept(from: string, to: string): void {
  mkdirSync(to)
  for (const name of readdirSync(from).filter(isKeptName)) linkFile(resolve(from, name), join(to, name))
}
