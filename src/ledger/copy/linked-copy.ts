import { accessSync, constants, copyFileSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { linkFile } from '../../platform/files.ts'
import { CHECKPOINTS_FOLDER, tableLink } from '../level/checkpoint.ts'
import { DAMAGED_LOG } from '../level/damaged-logs.ts'
import { openingError, refuseOpenLedger } from '../level/open-database.ts'
import { type Databases, type FolderOptions, reading, storageOf } from '../level/storage.ts'
import { LEVEL_LOCK_FILE, LOCK_FILE } from '../level/store-lock.ts'
import { TORN_FILE } from '../level/torn-bytes.ts'
import { isKeptName, KEPT_FOLDERS } from '../tables/kept-files.ts'
import { CONTENTS_FOLDER } from '../tables/table-list.ts'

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
 * rewrites its folder.
 *
 * Table files are large, so they are linked rather than copied. The lock files are linked too if they are writable, so
 * that no replica starts while the copy is open.
 * @throws EtalonError `ledger/locked`, `ledger/unavailable`
 */
export function linkedCopy(ledger: string, parent = tmpdir()): LinkedCopy {
  refuseOpenLedger(ledger)
  const path = mkdtempSync(join(parent, 'etalon-verify-'))
  const remove = () => rmSync(path, { recursive: true, force: true })
  try {
    linkFolder(ledger, path)
    return { path, remove }
  } catch (cause) {
    remove()
    throw openingError(ledger, cause)
  }
}

/** Opens the databases of a linked copy. Closing them removes the copy. @throws EtalonError as `Storage.open` */
export async function openCopy(
  ledger: string,
  options: Pick<FolderOptions, 'checksAll' | 'isUntrusted' | 'canRefetch'> = {},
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
 * Links a lock file, unless it is read-only, as in an archive. A lock needs a writable file, so the copy then gets its
 * own.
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
    else if (name === LOCK_FILE || name === LEVEL_LOCK_FILE) linkLock(file, join(to, name))
    else if (name === CONTENTS_FOLDER) linkFolder(file, join(to, name))
    else if (KEPT_FOLDERS.includes(name)) linkKept(file, join(to, name))
    else if (name !== CHECKPOINTS_FOLDER && name !== TORN_FILE && !SKIPPED_FILES.test(name))
      copyFileSync(file, join(to, name))
  }
}

/** Links the files that repairs have kept, so that the copy recovers the same blocks as a start would. */
function linkKept(from: string, to: string): void {
  mkdirSync(to)
  const names = readdirSync(from).filter((name) => isKeptName(name) || DAMAGED_LOG.test(name))
  for (const name of names) linkFile(resolve(from, name), join(to, name))
}
