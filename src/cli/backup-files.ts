import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { EtalonError } from '../base/errors.js'
import type { NodeConfig } from '../node/config.js'
import { openConfiguredLedger } from '../node/configured-ledger.js'
import type { ContractVersion, SealedHeader } from '../types/index.js'
import { readBinaryFile } from './files.js'

/** Content of a backup. The write-ahead log is never part of it: a replica that forgets votes must abstain. */
export const BACKUP = {
  manifest: 'manifest.json',
  keys: 'keys.json',
  /** Proves that the key has voted, so that a restored replica abstains. */
  marker: 'keys.json.used',
  ledger: 'ledger',
} as const

/** Describes a backup and all its files. */
export interface Manifest {
  readonly format: 'etalon-backup-1'
  readonly network: string
  readonly replica: number
  /** Newest block. */
  readonly height: number
  readonly hash: string
  readonly time: string
  /** Versions of contracts that the replica had, besides those of every release. Absent in backups of 0.1.0. */
  readonly contracts?: readonly ContractVersion[]
  readonly files: readonly BackupFile[]
}

interface BackupFile {
  /** Relative to the folder of the backup. */
  readonly path: string
  readonly bytes: number
  readonly sha256: string
}

/** Lists all files below a folder by their relative paths, in ascending order. */
export function filesIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))
    .sort()
}

/** Returns size and hash of every file of a backup, except the manifest. */
export function describeFiles(folder: string): readonly BackupFile[] {
  return filesIn(folder)
    .filter((path) => path !== BACKUP.manifest)
    .map((path) => {
      const content = readBinaryFile(join(folder, path))
      return { path, bytes: content.length, sha256: createHash('sha256').update(content).digest('hex') }
    })
}

/** Compares the files of a backup with its manifest. @throws EtalonError `backup/damaged` */
export function checkFiles(folder: string, files: readonly BackupFile[], required: readonly string[]): void {
  const expected = new Map(files.map((file) => [file?.path, file]))
  const found = new Map(describeFiles(folder).map((file) => [file.path, file]))
  const wrong = [...required, ...found.keys(), ...expected.keys()].find((path) => {
    const [a, b] = [expected.get(path), found.get(path)]
    return a === undefined || b === undefined || a.sha256 !== b.sha256 || a.bytes !== b.bytes
  })
  if (wrong === undefined) return
  throw new EtalonError('backup/damaged', `${join(folder, String(wrong))} differs from the manifest`)
}

/** Copies a folder file by file. Only the owner can read the copies, and they are synced. */
export function copyFolder(from: string, to: string): void {
  mkdirSync(to, { recursive: true, mode: 0o700 })
  for (const path of filesIn(from)) copySecret(join(from, path), join(to, path))
}

/** Copies a file so that only its owner can read the copy. Never overwrites a file. */
export function copySecret(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true, mode: 0o700 })
  writeFileSync(to, readBinaryFile(from), { mode: 0o600, flag: 'wx', flush: true })
}

/**
 * Returns the newest block of a stopped replica.
 * @throws EtalonError `ledger/locked` while the replica runs, `cli/no-ledger`
 */
export async function tipOfStopped(config: NodeConfig): Promise<SealedHeader> {
  requireLedger(config)
  const ledger = await openConfiguredLedger(config)
  try {
    return ledger.tip()
  } finally {
    await ledger.close()
  }
}

/** Checks that the data folder contains no data of a replica. @throws EtalonError `ledger/locked` while the replica runs, `cli/exists` */
export async function refuseData(config: NodeConfig): Promise<void> {
  const { data } = config
  if (existsSync(join(data, 'ledger', 'CURRENT'))) await tipOfStopped(config)
  // An old log or counter of starts could let the replica vote although it has forgotten votes.
  const found = ['ledger', 'wal', 'starts'].map((name) => join(data, name)).find((path) => existsSync(path))
  if (found === undefined) return
  throw new EtalonError('cli/exists', `${found} exists`, {
    remedy: `Move ${data} aside. If its disk is intact, start the replica with it instead: no vote is then forgotten.`,
  })
}

/** Call it before a ledger is opened, because LevelDB would create an empty one. @throws EtalonError `cli/no-ledger` */
export function requireLedger({ data }: Pick<NodeConfig, 'data'>): void {
  const path = join(data, 'ledger')
  if (!existsSync(join(path, 'CURRENT'))) throw new EtalonError('cli/no-ledger', `there is no ledger in ${path}`)
}
