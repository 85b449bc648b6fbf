import { createHash } from 'node:crypto'
import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { EtalonError } from '../../../base/errors.ts'
import { errorCode } from '../../../base/thrown.ts'
import type { CopiedCheckpoint } from '../../../node/services/index.ts'
import { portablePath } from '../../../platform/files.ts'
import { createPrivateFolder, writeNewSynced } from '../../../platform/private-files.ts'
import { readBinaryFile } from '../../../platform/whole-file.ts'
import type { ContractVersion } from '../../../protocol/types/index.ts'

/**
 * The files in a backup. The write-ahead log is never included, so a restored replica has forgotten its votes and must
 * abstain.
 */
export const BACKUP = {
  manifest: 'manifest.json',
  keys: 'keys.json',
  /** The marker file, which records that the key may have voted, so that a restored replica abstains. */
  marker: 'keys.json.used',
  ledger: 'ledger',
  /** The chunks of the stable checkpoints. Absent if there are none. */
  checkpoints: 'checkpoints',
} as const

/** Describes a backup and all its files. */
export interface Manifest {
  readonly format: 'etalon-backup-1'
  readonly network: string
  readonly replica: number
  /** Height of the newest block. */
  readonly height: number
  readonly hash: string
  readonly time: string
  /**
   * The contract versions that the replica had besides the built-in ones that every release includes. Absent in backups
   * from release 0.1.0.
   */
  readonly contracts?: readonly ContractVersion[]
  /** The stable checkpoints that the ledger lists, and whether the backup has each. Absent before release 0.11.0. */
  readonly checkpoints?: readonly CopiedCheckpoint[]
  readonly files: readonly BackupFile[]
}

interface BackupFile {
  /** The file's path, relative to the backup's folder. */
  readonly path: string
  readonly bytes: number
  readonly sha256: string
}

/** Lists all files below a folder by their relative paths, in ascending order. */
export function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => portablePath(folder, join(entry.parentPath, entry.name)))
    .sort()
}

/** Returns the size and hash of every file in a backup, except the manifest. */
export function describeFiles(folder: string): readonly BackupFile[] {
  return filesIn(folder)
    .filter((path) => path !== BACKUP.manifest)
    .map((path) => describeFile(folder, path))
}

function describeFile(folder: string, path: string): BackupFile {
  const content = readBinaryFile(join(folder, path))
  return { path, bytes: content.length, sha256: createHash('sha256').update(content).digest('hex') }
}

/** Returns the files that are missing, changed or not in the manifest. */
export function wrongFiles(
  folder: string,
  files: readonly BackupFile[],
  required: readonly string[],
  within = '',
): readonly string[] {
  const expected = new Map(files.map((file) => [String(file?.path), file]))
  const found = new Set(filesIn(folder).filter((path) => path !== BACKUP.manifest))
  const isIntact = (path: string): boolean => {
    const listed = expected.get(path)
    if (!listed || !found.has(path)) return false
    try {
      const { bytes, sha256 } = describeFile(folder, path)
      return listed.bytes === bytes && listed.sha256 === sha256
    } catch (error) {
      if (errorCode((error as Error).cause) === 'EIO') return false
      throw error
    }
  }
  return [...new Set([...required, ...found, ...expected.keys()])].filter(
    (path) => path.startsWith(within) && !isIntact(path),
  )
}

/** Compares the files of a backup with its manifest. @throws EtalonError `backup/damaged` */
export function checkFiles(folder: string, files: readonly BackupFile[], required: readonly string[]): void {
  const [wrong] = wrongFiles(folder, files, required)
  if (wrong !== undefined) throw new EtalonError('backup/damaged', `${join(folder, wrong)} does not match the manifest`)
}

/** Copies a folder file by file. The copies are synced to disk, and readable only by their owner. */
export function copyFolder(from: string, to: string): void {
  createPrivateFolder(to)
  for (const path of filesIn(from)) copySecret(join(from, path), join(to, path))
}

/** Copies a file so that only its owner can read the copy. Never overwrites a file. */
export function copySecret(from: string, to: string): void {
  createPrivateFolder(dirname(to))
  writeNewSynced(to, readBinaryFile(from))
}
