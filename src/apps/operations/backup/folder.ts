import { existsSync, mkdtempSync, readdirSync, renameSync, rmdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { syncFolderIfPossible } from '../../../platform/create-file.ts'
import { createPrivateFolder, writeNewSynced } from '../../../platform/private-files.ts'
import { BACKUP, describeFiles } from './files.ts'

/** Each attempt works in a subfolder with this prefix. It also proves that the folder around it is a backup's. */
const ATTEMPT_PREFIX = 'unfinished-backup-'
const ATTEMPT = new RegExp(`^${ATTEMPT_PREFIX}[A-Za-z0-9]{6}$`)

type Written = Readonly<{ folder: string; files: number; bytes: number }>

/**
 * Creates a backup in a folder that is new, empty, or left by an interrupted backup. The manifest arrives last, so an
 * interrupted backup cannot be mistaken for a complete one. Of two concurrent attempts, the earlier one fails.
 * @param names the files and folders that `copy` creates. Nothing else is ever deleted
 * @param copy copies the data into a folder, and returns the manifest without its file list
 * @throws EtalonError `cli/exists`
 */
export async function writeBackup<Head extends object>(
  folder: string,
  names: readonly string[],
  copy: (to: string) => Promise<Head>,
): Promise<Head & Written> {
  const isNew = !existsSync(folder)
  if (!isNew) clearUnfinished(folder, names)
  createPrivateFolder(folder)
  const attempt = mkdtempSync(join(folder, ATTEMPT_PREFIX))
  const manifest = join(attempt, BACKUP.manifest)
  const moved: string[] = []
  try {
    writeNewSynced(manifest, '')
    const head = await copy(attempt)
    const files = describeFiles(attempt)
    // A later attempt deletes this file before any other, so `r+` fails if the copy may have lost files.
    writeFileSync(manifest, `${JSON.stringify({ ...head, files }, undefined, 2)}\n`, { flag: 'r+', flush: true })
    const created = names.filter((name) => name !== BACKUP.checkpoints || existsSync(join(attempt, name)))
    for (const name of [...created, BACKUP.manifest]) {
      renameSync(join(attempt, name), join(folder, name))
      moved.unshift(name)
      syncFolderIfPossible(join(folder, name))
    }
    rmSync(attempt, { recursive: true })
    return { ...head, folder, files: files.length, bytes: files.reduce((sum, file) => sum + file.bytes, 0) }
  } catch (error) {
    for (const name of moved) rmSync(join(folder, name), { recursive: true, force: true })
    rmSync(attempt, { recursive: true, force: true })
    if (isNew && readdirSync(folder).length === 0) rmdirSync(folder)
    throw error
  }
}

/** Empties the folder of an interrupted backup. @throws EtalonError `cli/exists` if it holds anything else */
function clearUnfinished(folder: string, names: readonly string[]): void {
  if (!statSync(folder).isDirectory()) throw new EtalonError('cli/exists', `${folder} already exists`)
  const found = readdirSync(folder)
  const attempts = found.filter((name) => ATTEMPT.test(name))
  const own = attempts.length === 0 ? [] : [...names, ...attempts]
  const other = found.includes(BACKUP.manifest) ? BACKUP.manifest : found.find((name) => !own.includes(name))
  if (other !== undefined) {
    throw new EtalonError('cli/exists', `${folder} already exists, and contains ${other}`, {
      remedy: 'Choose another folder. A complete backup and other files are never overwritten.',
    })
  }
  for (const name of attempts) rmSync(join(folder, name, BACKUP.manifest), { force: true })
  // An attempt that was still running can no longer finish, but it may just have.
  if (existsSync(join(folder, BACKUP.manifest))) throw new EtalonError('cli/exists', `${folder} already exists`)
  // The attempts go last, so that the folder is still recognized if this one is interrupted too.
  for (const name of own) rmSync(join(folder, name), { recursive: true, force: true })
}
